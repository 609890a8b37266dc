// The group's target assignment. [shard]
#include "assignment/target.hpp"

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <common/comparison.hpp>
#include <common/metadata_hash.hpp>
#include <common/scheduler.hpp>
#include <set>
#include <vector>

#include "assignment/changelogs.hpp"
#include "assignment/warmups.hpp"
#include "topology/metadata_hash.hpp"

namespace muster::streams {
namespace {

Tasks tasks_at(const sdk::TaskView& view, sdk::TaskView::Indexes numbers) {
  Tasks out;
  out.reserve(numbers.size());
  const sdk::TaskView::Indexes first = view.task_first();
  auto after = first.begin();
  for (const std::uint32_t number : numbers) {
    after = std::upper_bound(after, first.end(), number);
    const auto subtopology = static_cast<std::size_t>(after - first.begin()) - 1;
    out.push_back({std::string(view.subtopology_ids()[subtopology]),
                   static_cast<std::int32_t>(number - first[subtopology])});
    --after;
  }
  return out;
}

bool has_tasks_of(const ConfiguredTopology& configured, const sdk::TaskView& view) {
  if (view.subtopology_count() == 0) return configured.subtopologies.empty();
  std::vector<std::uint32_t> first{0};
  for (const ConfiguredSubtopology& of : configured.subtopologies) {
    first.push_back(first.back() + static_cast<std::uint32_t>(of.number_of_tasks));
  }
  return std::ranges::equal(first, view.task_first());
}

}  // namespace

void assign_nothing(Draft& draft, const Subject* subject) {
  const Group& group = draft.group;
  std::set<std::string_view> ids;
  for (const auto& [id, member] : group.members()) ids.insert(id);
  if (subject != nullptr) {
    if (subject->replaces != nullptr) ids.erase(*subject->replaces);
    ids.insert(subject->id);
  }
  for (const std::string_view id : ids) {
    const bool is_moved = subject != nullptr && id == subject->id;
    const auto known = group.targets().find(is_moved ? subject->target_holder() : id);
    if (known == group.targets().end() || !known->second.empty()) draft.records.target(id, {});
  }
  draft.records.target_metadata(draft.epoch(), draft.context.now_ms());
  draft.put_held_back({});
}

Target next_target(Draft& draft, const Subject& subject, const ConfiguredTopology& configured) {
  const Group& group = draft.group;
  if (draft.notes.is_delayed) {
    return {group.assignment_epoch, {}, delayed_by_initial_rebalance(), false};
  }
  Target target{group.assignment_epoch, group.target_of(subject.target_holder()), {}, false};
  if (group.assignment_epoch >= draft.epoch()) return target;
  if (!groups::Scheduler(draft).is_due()) {
    target.delayed = delayed_by_assignment_interval();
  } else if (!configured.is_ready() || draft.notes.switches_to) {
    assign_nothing(draft, &subject);
    return {draft.epoch(), {}, std::nullopt, false};
  } else if (groups::Scheduler(draft).request()) {
    target.is_asked_for = true;
  } else {
    target.delayed = delayed_by_assignment_interval();
  }
  return target;
}

void assign_after_delay(Draft& draft, const ConfiguredTopology& configured) {
  const Group& group = draft.group;
  if (!groups::Scheduler(draft).is_due()) return;
  // As the last heartbeat found it: topics that have come since are the next one's to see.
  if (configured.is_ready() && group.metadata.validated_topology_epoch == configured.epoch) {
    groups::Scheduler(draft).request();
  } else {
    assign_nothing(draft, nullptr);
  }
}

std::string_view Draft::wanted_assignor() const {
  return context.settings.wanted_assignor(group_id);
}

bool Draft::is_assignable() const {
  return !group.members().empty() && !notes.is_delayed && group.topology &&
         group.topology->epoch == metadata.validated_topology_epoch;
}

bool Draft::fits(std::int32_t run_epoch, const sdk::TaskResult& result) const {
  const sdk::TaskView view = result.tasks().input();
  const SubtopologyIndex known = group.topology ? index_by_id(*group.topology) : SubtopologyIndex{};
  for (const std::string_view id : view.subtopology_ids()) {
    if (!known.contains(id)) return false;
  }
  // A restarted thread that the view lacks would lose the target that it has inherited.
  const auto has_inherited = [&](std::string_view id) {
    return !group.target_of(id).empty() &&
           !std::ranges::binary_search(view.member_ids().raw(), id, {}, sdk::to_view);
  };
  for (std::uint32_t member = 0; run_epoch < epoch() && member < view.member_count(); ++member) {
    if (recipient(view, member).empty() &&
        std::ranges::any_of(group.members_of(view.process_ids()[view.member_processes()[member]]),
                            has_inherited))
      return false;
  }
  return true;
}

void Draft::check_metadata_hash(const sdk::TaskResult& result) {
  if (!group.topology) return;
  const sdk::Metadata topics = context.metadata();
  const auto& now = context.configured.of(group_id, group.topology, topics);
  const bool is_current =
      !notes.refresh_wanted || metadata_hash(*group.topology, topics) == metadata.metadata_hash;
  if (is_current && now && has_tasks_of(*now, result.tasks().input())) return;
  metadata.metadata_hash = groups::stale_metadata_hash;
  records.group_metadata(metadata);
  notes.refresh_wanted = true;
}

groups::FirstStep Draft::first_step(const sdk::TaskResult& result) const {
  const sdk::TaskAssignment tasks = result.tasks();
  std::vector<std::string_view> ids(tasks.input().member_count());
  for (std::uint32_t member = 0; member < ids.size(); ++member) {
    ids[member] = recipient(tasks.input(), member);
  }
  Draft discarded(context, group_id, group);
  groups::FirstStep step;
  for (const TaskNumbers& of : hold_back(discarded, tasks, ids)) {
    const std::size_t member = step.active.size();
    step.active.push_back(static_cast<std::int32_t>(of.active.size()));
    step.warmups += static_cast<std::int32_t>(of.warmup.size());
    for (const std::uint32_t task : of.active) {
      if (tasks.active_member()[task] != member) step.waiting.push_back(task);
    }
  }
  step.held_back = static_cast<std::int32_t>(step.waiting.size());
  return step;
}

void Draft::write_targets(const sdk::TaskResult& result) {
  const sdk::TaskAssignment tasks = result.tasks();
  const sdk::TaskView& view = tasks.input();
  std::vector<std::string_view> ids(view.member_count());
  for (std::uint32_t member = 0; member < ids.size(); ++member) {
    ids[member] = recipient(view, member);
  }
  for (const std::string_view drained : left_out_of(view)) ids.push_back(drained);
  const std::vector<TaskNumbers> refined = hold_back(*this, tasks, ids);
  for (std::uint32_t member = 0; member < ids.size(); ++member) {
    const TaskNumbers& of = refined[member];
    set_target(ids[member],
               {tasks_at(view, of.active), tasks_at(view, of.standby), tasks_at(view, of.warmup)});
  }
  measure_changelogs(*this);
}

// The assignor's result has a move in every run, until the task's warm-up and hand-over have ended.
void Draft::correct_moves(const sdk::TaskResult& result, groups::Comparison& comparison) const {
  const sdk::TaskView view = result.tasks().input();
  groups::Holdings changed;
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    const auto add = [&](const Tasks& tasks, std::vector<base::Holding>& to) {
      for (const TaskId& task : tasks) {
        if (const auto number = number_in(view, task); number != MUSTER_NONE)
          to.emplace_back(number, member);
      }
    };
    const std::string_view id = recipient(view, member);
    if (&target_of(id) == &group.target_of(id)) continue;
    add(group.target_of(id).active, changed.before);
    add(target_of(id).active, changed.after);
  }
  std::ranges::sort(changed.before);
  std::ranges::sort(changed.after);
  comparison.moves = changed.moves();
}

}  // namespace muster::streams
