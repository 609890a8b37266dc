// What every decision of a shard reads. Borrowed; good for one slot. [shard]
#pragma once

#include <common/draft_core.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "settings.hpp"
#include "state.hpp"
#include "topology/configured_topologies.hpp"

namespace muster::streams {

using groups::Cause;
using groups::Offload;
using groups::Timer;
using groups::TimerKey;

// What a shard keeps between callbacks that is no state of its groups.
struct ShardMemory {
  using Offsets = std::map<std::pair<std::string, std::int32_t>, std::int64_t>;

  // A ListOffsets call for a group's changelogs: first for their starts, then for their ends.
  struct Lookup {
    std::string group;
    std::optional<Offsets> starts;
  };
  struct Gauge {
    sdk::OwnedMetric metric;
    double value = 0;
  };

  std::map<std::uint64_t, Lookup> lookups;            // by token
  std::uint64_t next_token = std::uint64_t{1} << 58;  // above request ids, below the Steerer's
  std::map<std::string, Gauge> waiting_gauges;        // by group
};

struct Context : groups::CallbackContext {
  const State& state;
  const Settings& settings;
  ConfiguredTopologies& configured;
  ShardMemory& memory;
};

}  // namespace muster::streams
