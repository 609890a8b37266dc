// The group's target assignment: when one is due, which assignor makes it, and taking a result in.
// Reads only; what changes goes into the draft. [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "draft.hpp"
#include "membership/group_update.hpp"

namespace muster::streams {

// What a member moves towards in this heartbeat.
struct Target {
  std::int32_t epoch = 0;
  TasksByRole tasks;
  std::optional<Status> delayed;  // why it is not that of the group's epoch
  bool is_asked_for = false;      // the heartbeat asked an assignor for the next one
};

// The target for the member, and the next one if that is due: at once where there is nothing to
// give out, else an assignor is asked.
Target next_target(Draft& draft, const Subject& subject, const ConfiguredTopology& configured);

// Empties every target, as long as topics are missing or the group switches its topology.
void assign_nothing(Draft& draft, const Subject* subject);

// As next_target when the first assignment has waited long enough, for all members that have come.
void assign_after_delay(Draft& draft, const ConfiguredTopology& configured);

}  // namespace muster::streams
