// What every decision of a shard reads. Borrowed; good for one slot. [shard]
#pragma once

#include <common/timing.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "settings.hpp"
#include "state.hpp"
#include "topology/configured_topologies.hpp"

namespace muster::streams {

struct Context {
  const State& state;
  const Settings& settings;
  const sdk::Host& host;
  const sdk::ShardHost& shard;
  ConfiguredTopologies& configured;
  const sdk::Metric& rebalances;
  groups::CallbackTime time{};

  // Wall time, for timestamps only. Durations use monotonic_ms().
  [[nodiscard]] std::int64_t now_ms() const { return shard.now_ms(); }
  [[nodiscard]] std::int64_t monotonic_ms() const { return time.monotonic_ms(host); }
  [[nodiscard]] sdk::Metadata metadata() const { return shard.metadata(); }
};

}  // namespace muster::streams
