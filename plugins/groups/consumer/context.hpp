// What every decision of a shard reads. Borrowed; good for one slot. [shard]
#pragma once

#include <common/draft_core.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "settings.hpp"
#include "state.hpp"

namespace muster::consumer {

using groups::Cause;
using groups::Offload;
using groups::Timer;
using groups::TimerKey;

struct Context : groups::CallbackContext {
  const State& state;
  const Settings& settings;
};

}  // namespace muster::consumer
