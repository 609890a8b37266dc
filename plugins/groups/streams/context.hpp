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

struct Context : groups::CallbackContext {
  const State& state;
  const Settings& settings;
  ConfiguredTopologies& configured;
};

}  // namespace muster::streams
