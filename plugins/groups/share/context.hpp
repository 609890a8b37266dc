// What every decision of a shard reads. Borrowed; good for one slot. [shard]
#pragma once

#include <common/draft_core.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "settings.hpp"
#include "state.hpp"
#include "state/state_context.hpp"

namespace muster::share {

using groups::Cause;
using groups::Offload;
using groups::Timer;
using groups::TimerKey;

class Shard;

struct Context : groups::CallbackContext {
  const State& state;
  const Settings& settings;
  const Shard& owner;
  [[nodiscard]] StateContext stored() const {
    return {state.stored(), host, metadata(), {settings.updates_per_snapshot(), now_ms()}};
  }
};

}  // namespace muster::share
