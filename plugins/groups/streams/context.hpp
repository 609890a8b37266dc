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

  // The calls for a group's changelogs, in this order. `added` stands alone.
  struct Lookup {
    enum class Step : std::uint8_t { starts, ends, committed, added };

    std::string group;
    Step step = Step::starts;
    Offsets starts = {};
    Offsets ends = {};
    std::string fingerprint = {};  // of the topology that adds changelogs
  };
  struct Gauge {
    sdk::OwnedMetric metric;
    double value = 0;
  };

  std::map<std::uint64_t, Lookup> lookups;            // by token
  std::uint64_t next_token = std::uint64_t{1} << 58;  // above request ids, below the Steerer's
  std::map<std::string, Gauge> waiting_gauges;        // by group
  std::int64_t sessions_restarted_ms = INT64_MIN;     // by the load
};

struct Context : groups::CallbackContext {
  const State& state;
  const Settings& settings;
  ConfiguredTopologies& configured;
  ShardMemory& memory;
};

}  // namespace muster::streams
