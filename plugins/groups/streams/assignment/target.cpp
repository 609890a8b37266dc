// The group's target assignment. [shard]
#include "assignment/target.hpp"

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <common/run_lost.hpp>
#include <set>
#include <vector>

#include "assignment/warmups.hpp"

namespace muster::streams {
namespace {

bool is_running(const Draft& draft) {
  return draft.notes.asked_epoch != 0 &&
         !groups::run_is_lost(draft.notes.asked_at_ms, draft.context.monotonic_ms());
}

std::size_t assignor_of(const Draft& draft) {
  const Settings& settings = draft.context.settings;
  const auto chosen = settings.chosen_assignor(draft.group_id);
  if (chosen) return *chosen;
  if (settings.wanted_assignor(draft.group_id) != settings.assignor_name(0)) {
    draft.context.host.warn("group ", draft.group_id, ": unknown assignor '",
                            settings.wanted_assignor(draft.group_id), "'; '",
                            settings.assignor_name(0), "' is used instead");
  }
  return 0;
}

// False: one is running, and its result starts the next interval. Only a group without one wants
// another right after it.
bool ask_for_assignment(Draft& draft) {
  const Settings& settings = draft.context.settings;
  if (is_running(draft)) {
    const bool at_once = settings.assignment_interval_ms(draft.group_id) == 0;
    if (!at_once || draft.notes.asked_epoch >= draft.epoch()) return false;
  }
  draft.notes.asked_epoch = draft.epoch();
  draft.notes.asked_at_ms = draft.context.monotonic_ms();
  const std::string& assignor = settings.assignors()[assignor_of(draft)];
  draft.offload(Offload::assign, sdk::text(MUSTER_IFACE_TASK_ASSIGNOR, ' ', assignor));
  const std::string_view shadow = settings.shadow_assignor(draft.group_id);
  if (!shadow.empty() && shadow != assignor) {
    draft.offload(Offload::shadow, sdk::text(MUSTER_IFACE_TASK_ASSIGNOR, ' ', shadow));
  }
  return true;
}

// While topics are missing nobody is given anything.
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
  draft.notes.held_back.clear();
}

// Who takes the part of a member of the view: itself, or who replaced it. Empty: nobody.
std::string_view heir_of(const Group& group, const sdk::TaskView& view, std::uint32_t member) {
  const std::string_view id = view.member_ids()[member];
  if (group.find_member(id) != nullptr) return id;
  const auto instance = view.instance_id(member);
  const std::string* heir = instance ? group.static_member(*instance) : nullptr;
  if (heir == nullptr) return {};
  const std::span<const muster_str> ids = view.member_ids().raw();
  const bool has_own_part =
      std::ranges::binary_search(ids, std::string_view(*heir), {}, sdk::to_view);
  return has_own_part ? std::string_view() : std::string_view(*heir);
}

Tasks to_tasks(const sdk::TaskView& view, sdk::TaskView::Indexes numbers) {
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

}  // namespace

Target next_target(Draft& draft, const Subject& subject, const ConfiguredTopology& configured) {
  const Group& group = draft.group;
  if (draft.notes.is_delayed) {
    return {group.assignment_epoch, {}, delayed_by_initial_rebalance(), false};
  }
  Target target{group.assignment_epoch, group.target_of(subject.target_holder()), {}, false};
  if (group.assignment_epoch >= draft.epoch()) return target;
  if (!groups::assignment_interval_has_passed(draft)) {
    target.delayed = delayed_by_assignment_interval();
  } else if (!configured.is_ready()) {
    assign_nothing(draft, &subject);
    return {draft.epoch(), {}, std::nullopt, false};
  } else if (ask_for_assignment(draft)) {
    target.is_asked_for = true;
  } else {
    target.delayed = delayed_by_assignment_interval();
  }
  return target;
}

void assign_after_delay(Draft& draft, const ConfiguredTopology& configured) {
  const Group& group = draft.group;
  if (group.assignment_epoch >= draft.epoch() || !groups::assignment_interval_has_passed(draft))
    return;
  // As the last heartbeat found it: topics that have come since are the next one's to see.
  if (configured.is_ready() && group.metadata.validated_topology_epoch == configured.epoch) {
    ask_for_assignment(draft);
  } else {
    assign_nothing(draft, nullptr);
  }
}

bool is_of_former_group(const Group& group, std::int32_t epoch, const sdk::TaskAssignment& result) {
  if (epoch < group.metadata.epoch) return false;
  const sdk::TaskView& view = result.input();
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    if (group.find_member(view.member_ids()[member]) != nullptr) continue;
    const auto instance = view.instance_id(member);
    if (!instance || group.static_member(*instance) == nullptr) return true;
  }
  return false;
}

bool is_of_former_topology(const Group& group, const sdk::TaskAssignment& result) {
  const sdk::Strings ids = result.input().subtopology_ids();
  const SubtopologyIndex known = group.topology ? index_by_id(*group.topology) : SubtopologyIndex{};
  return std::any_of(ids.begin(), ids.end(),
                     [&](std::string_view id) { return !known.contains(id); });
}

NewTargets apply_assignment(Draft& draft, std::int32_t epoch, const sdk::TaskAssignment& result) {
  const Group& group = draft.group;
  const sdk::TaskView& view = result.input();
  NewTargets changed;
  std::vector<std::string_view> ids;
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    ids.push_back(heir_of(group, view, member));
  }
  const std::vector<TaskNumbers> refined = hold_back(draft, result, ids);
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    const std::string_view id = ids[member];
    if (id.empty()) continue;
    const TaskNumbers& of = refined[member];
    TasksByRole target{to_tasks(view, of.active), to_tasks(view, of.standby),
                       to_tasks(view, of.warmup)};
    const auto before = group.targets().find(id);
    if (before != group.targets().end() && before->second == target) continue;
    draft.records.target(id, target);
    changed.emplace(id, std::move(target));
  }
  draft.records.target_metadata(epoch, draft.context.now_ms());
  return changed;
}

}  // namespace muster::streams
