#include "assignment/warmup_progress.hpp"

#include <algorithm>
#include <utility>

namespace muster::streams {

std::optional<std::int64_t> offset_of(const std::vector<TaskOffset>& offsets, const TaskId& task) {
  const TaskOffset* found = find(offsets, task);
  if (found == nullptr || found->offset < 0 || found->offset == INT64_MAX) return std::nullopt;
  return found->offset;
}

// The client's own end offset comes first, because it is as old as the position beside it.
std::optional<std::int64_t> lag_of(const TaskOffsets& offsets, const HeldBackTask& task) {
  const auto reached = offset_of(offsets.current, task);
  const auto end = offset_of(offsets.end, task);
  if (reached && end) return std::max<std::int64_t>(*end - *reached, 0);
  if (!task.changelogs) return std::nullopt;
  return std::clamp<std::int64_t>(task.changelogs->end - reached.value_or(0), 0,
                                  task.changelogs->records);
}

bool is_near(const Draft& draft, const TaskOffsets& offsets, const HeldBackTask& task) {
  const auto lag = lag_of(offsets, task);
  const bool has_position = task.changelogs && offset_of(offsets.current, task);
  return lag && *lag <= std::max(draft.notes.warmup_rules.acceptable_lag,
                                 has_position ? task.changelogs->unreachable : 0);
}

bool has_stalled(const Draft& draft, const HeldBackTask& task) {
  constexpr std::int64_t patient_intervals = 3;
  const Context& context = draft.context;
  return !task.is_queued &&
         context.monotonic_ms() - task.progress_ms >
             patient_intervals * context.settings.task_offset_interval_ms(draft.group_id);
}

WarmupRules configured_rules(const Draft& draft) {
  return draft.context.settings.warmup_rules(draft.group_id);
}

void recall_held_back(Draft& draft) {
  if (std::exchange(draft.notes.knows_held_back, true)) return;
  draft.notes.warmup_rules = configured_rules(draft);
  const std::int64_t now_ms = draft.context.monotonic_ms();
  HeldBackTasks tasks;
  for (const auto& [id, target] : draft.group.targets()) {
    for (const TaskId& task : target.warmup) tasks.push_back({task, id, now_ms, now_ms});
  }
  normalise(tasks);
  draft.put_held_back(std::move(tasks));
}

void inherit_held_back(Draft& draft, std::string_view from, std::string_view to) {
  if (draft.held_back().empty()) return;
  for (HeldBackTask& one : draft.edit_held_back()) {
    if (one.member_id != from) continue;
    one.member_id = to;
    one.least_lag = INT64_MAX;
    one.least_backlog = {};
  }
}

bool take_new_warmup_rules(Draft& draft) {
  const WarmupRules rules = configured_rules(draft);
  return std::exchange(draft.notes.warmup_rules, rules) != rules &&
         !(draft.held_back().empty() && draft.context.settings.imitates_kafka());
}

namespace {

Backlog backlog_of(const TaskOffsets& offsets, std::int64_t acceptable_lag) {
  Backlog backlog{0, 0};
  for (const TaskOffset& task : offsets.current) {
    const auto end = offset_of(offsets.end, task);
    if (!end) {
      ++backlog.unstarted;
    } else if (task.offset >= 0 && *end - task.offset > acceptable_lag) {
      backlog.lag += static_cast<std::uint64_t>(*end - task.offset - acceptable_lag);
    }
  }
  return backlog;
}

// A warm-up may also wait for its turn behind the member's standby and active tasks.
void follow_backlog(Draft& draft, std::size_t index, const TaskOffsets& offsets) {
  const Backlog least = draft.held_back()[index].least_backlog;
  const Backlog now = backlog_of(offsets, draft.notes.warmup_rules.acceptable_lag);
  if (now.unstarted == least.unstarted && now.lag >= least.lag) return;
  HeldBackTask& task = draft.edit_held_back()[index];
  task.least_backlog = now;
  if (now < least) task.progress_ms = draft.context.monotonic_ms();
}

}  // namespace

bool follow_warmup(Draft& draft, std::size_t index, const TaskOffsets& offsets) {
  if (!draft.held_back()[index].is_queued) follow_backlog(draft, index, offsets);
  const HeldBackTask* task = &draft.held_back()[index];
  if (const auto lag = lag_of(offsets, *task); !task->is_queued && lag && *lag < task->least_lag) {
    HeldBackTasks& all = draft.edit_held_back();
    all[index].least_lag = *lag;
    task = &all[index];
    // A client may restore one changelog after another, so its other tasks wait for their turn.
    for (HeldBackTask& one : all) {
      if (one.member_id == task->member_id) one.progress_ms = draft.context.monotonic_ms();
    }
  }
  if (draft.assignment_epoch() < draft.epoch()) return false;  // one is on its way
  if (offsets.reports == Reports::nothing || is_near(draft, offsets, *task)) return true;
  if (!has_stalled(draft, *task)) return false;
  draft.context.host.warn(
      "group ", draft.group_id, ": task ", task->subtopology, '_', task->partition,
      " moves before member ", task->member_id, " has caught up, because its lag ",
      task->least_lag == INT64_MAX ? "is unknown"
                                   : sdk::text("does not fall below ", task->least_lag));
  return true;
}

bool follow_warmups(Draft& draft, std::string_view member_id, const TaskOffsets& offsets) {
  bool is_due = false;
  for (std::size_t i = 0; i < draft.held_back().size(); ++i) {
    if (draft.held_back()[i].member_id == member_id) is_due |= follow_warmup(draft, i, offsets);
  }
  return is_due;
}

}  // namespace muster::streams
