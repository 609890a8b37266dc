// Follows the tasks that are held back, and decides when each may move. See
// docs/decisions/warm-ups.md. [shard]
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "draft.hpp"

namespace muster::streams {

// While tasks are held back, members report their offsets and changelogs are measured this often.
inline constexpr std::int32_t warmup_interval_ms = 1000;

// Nothing if the client has not reported it or does not know it.
std::optional<std::int64_t> offset_of(const std::vector<TaskOffset>& offsets, const TaskId& task);

// How many records the member that reported `offsets` has yet to restore, if that is known.
std::optional<std::int64_t> lag_of(const TaskOffsets& offsets, const HeldBackTask& task);
bool is_near(const Draft& draft, const TaskOffsets& offsets, const HeldBackTask& task);
// Whether the task's lag has stopped falling.
bool has_stalled(const Draft& draft, const HeldBackTask& task);

WarmupRules configured_rules(const Draft& draft);

// After a load the warm-ups of the target stand for the tasks that were held back.
void recall_held_back(Draft& draft);

// A static member's replacement waits for its tasks, and may have to restore them from the start.
void inherit_held_back(Draft& draft, std::string_view from, std::string_view to);

// Whether the rules have changed since the last assignment. Notes the new ones.
bool take_new_warmup_rules(Draft& draft);

// Notes the progress of draft.held_back()[index], given the offsets of the member that is to run
// it. Returns whether a new assignment is due to move it.
bool follow_warmup(Draft& draft, std::size_t index, const TaskOffsets& offsets);
// The same for all tasks that one member waits for.
bool follow_warmups(Draft& draft, std::string_view member_id, const TaskOffsets& offsets);

}  // namespace muster::streams
