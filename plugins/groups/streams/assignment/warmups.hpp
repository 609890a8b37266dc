// Warm-ups: a task with state that is to move to another process stays where it runs until that
// process has come near its state, by the offsets that its members report. An assignor says only
// who shall run what in the end. Reads only; what changes goes into the draft. [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "draft.hpp"

namespace muster::streams {

// Of one member of an assignor's view; ascending.
struct TaskNumbers {
  std::vector<std::uint32_t> active;
  std::vector<std::uint32_t> standby;
  std::vector<std::uint32_t> warmup;
};

// What the members of the view have on the way to the result: tasks that have to wait are with
// their owners still, and as many of them as the group allows warm up where they shall be. Notes
// them. `ids`: who takes the part of each member of the view; empty: nobody. Drained members
// follow, which keep only the tasks that wait.
std::vector<TaskNumbers> hold_back(Draft& draft, const sdk::TaskAssignment& result,
                                   std::span<const std::string_view> ids);

// After a load the warm-ups of the target stand for the tasks that were held back.
void recall_held_back(Draft& draft);

// Who takes a static member's place waits for its tasks.
void inherit_held_back(Draft& draft, std::string_view from, std::string_view to);

// Whether other rules than those by which tasks are held back are configured by now, so that it is
// to be decided anew. Notes them.
bool take_new_warmup_rules(Draft& draft);

// Whether a task may move now that the member has reported these offsets, or because it has not
// reported for long. Only in a group that has settled, since each move is an assignment of its own.
bool may_promote(const Draft& draft, std::string_view member_id, const TaskOffsets& offsets);

}  // namespace muster::streams
