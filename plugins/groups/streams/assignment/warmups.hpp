// Warm-ups: a task with state that is to move to another process runs where its state is until that
// process has come near it. An assignor says only who shall run what in the end. Reads only; what
// changes goes into the draft. [shard]
#pragma once

#include <base/warmups.hpp>
#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "draft.hpp"

namespace muster::streams {

using TaskNumbers = base::ByRole;  // of one member of an assignor's view

// MUSTER_NONE if the view lacks the task.
std::uint32_t number_in(const sdk::TaskView& view, const TaskId& task);

// What the members of the view have on the way to the result: tasks that have to wait are with
// their state and keep their standbys, and as many of them as the group allows warm up where they
// shall be. Notes them. `ids`: who takes the part of each member of the view; empty: nobody.
// Drained members follow, which keep only the tasks that wait.
std::vector<TaskNumbers> hold_back(Draft& draft, const sdk::TaskAssignment& result,
                                   std::span<const std::string_view> ids);

}  // namespace muster::streams
