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

// The same when the first assignment has waited long enough, for all members that have come.
void assign_after_delay(Draft& draft, const ConfiguredTopology& configured);

// Whether the run was asked for by a group of the same name that was deleted since: whoever leaves
// bumps the epoch, so at the group's own epoch nobody can be missing but who was replaced.
bool is_of_former_group(const Group& group, std::int32_t epoch, const sdk::TaskAssignment& result);

// Whether it gives out tasks of sub-topologies that are gone.
bool is_of_former_topology(const Group& group, const sdk::TaskAssignment& result);

// New targets by member id; members that keep theirs are not in it. Views into the result's input
// and the group.
using NewTargets = std::unordered_map<std::string_view, TasksByRole>;

// Writes the targets that differ and the new assignment epoch. Members that have left are skipped;
// a static member that was replaced meanwhile passes its part on.
NewTargets apply_assignment(Draft& draft, std::int32_t epoch, const sdk::TaskAssignment& result);

}  // namespace muster::streams
