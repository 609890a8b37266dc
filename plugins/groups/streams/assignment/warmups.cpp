// Tells the rule in base/warmups.hpp who has which state, and notes the moves that wait. [shard]
#include "assignment/warmups.hpp"

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "assignment/task_view.hpp"
#include "assignment/warmup_progress.hpp"

namespace muster::streams {
namespace {

using Numbers = std::vector<std::uint32_t>;

Numbers to_numbers(sdk::TaskView::Indexes tasks) { return {tasks.begin(), tasks.end()}; }

// The result of one run on its way into targets.
class Refinement {
 public:
  Refinement(Draft& draft, const sdk::TaskAssignment& result, std::span<const std::string_view> ids)
      : draft_(draft), result_(result), view_(result.input()), ids_(ids) {
    draft.notes.warmup_rules = configured_rules(draft);
    input_.most_warmups = static_cast<std::size_t>(draft.notes.warmup_rules.most);
    input_.state_of = [this](std::uint32_t task, std::uint32_t to) { return state_of(task, to); };
  }

  std::vector<TaskNumbers> run() {
    std::vector<TaskNumbers> out(ids_.size());
    for (std::uint32_t index = 0; index < view_.member_count(); ++index) {
      out[index] = {to_numbers(result_.active(index)), to_numbers(result_.standby(index)),
                    to_numbers(result_.warmup(index))};
    }
    if (input_.most_warmups > 0) {
      find_owners();
      find_processes();
    }
    HeldBackTasks noted;
    for (const base::HeldBackMove& move : base::WarmupRule::hold_back(input_, out)) {
      HeldBackTask& held = noted.emplace_back(held_for(move.to, id_of(move.task)));
      if (std::exchange(held.is_queued, move.is_queued)) {
        held.progress_ms = draft_.context.monotonic_ms();
      }
      if (!held.changelogs) draft_.notes.lookup_due_ms = 0;
    }
    std::ranges::sort(noted, comes_before);
    draft_.put_held_back(std::move(noted));
    return out;
  }

 private:
  [[nodiscard]] const Member* member(std::uint32_t index) const {
    return ids_[index].empty() ? nullptr : draft_.group.find_member(ids_[index]);
  }
  [[nodiscard]] TaskId id_of(std::uint32_t task) const {
    const std::uint32_t subtopology = view_.subtopology_of(task);
    return {std::string(view_.subtopology_ids()[subtopology]),
            static_cast<std::int32_t>(task - view_.task_first()[subtopology])};
  }
  template <class Entry>
  void each_number(const std::vector<Entry>& tasks, const auto& visit) const {
    for (const TaskId& task : tasks) {
      if (const std::uint32_t number = number_in(view_, task); number != MUSTER_NONE) visit(number);
    }
  }

  void find_owners() {
    input_.owners.assign(view_.task_count(), MUSTER_NONE);
    input_.targeted = input_.owners;
    for (std::uint32_t index = 0; index < ids_.size(); ++index) {
      const Member* of = member(index);
      if (of == nullptr) continue;
      each_number(of->current.assigned.active,
                  [&](std::uint32_t task) { input_.owners[task] = index; });
      each_number(draft_.group.target_of(ids_[index]).active,
                  [&](std::uint32_t task) { input_.targeted[task] = index; });
    }
  }

  void find_copies() {
    copies_.resize(view_.task_count());
    for (std::uint32_t index = 0; index < view_.member_count(); ++index) {
      const Member* of = member(index);
      if (of == nullptr || has_left(*of)) continue;
      const auto add = [&](std::uint32_t task) {
        if (may_run(index, task)) copies_[task].push_back(index);
      };
      each_number(of->current.assigned.standby, add);
      each_number(of->current.assigned.warmup, add);
      each_number(of->offsets.current, add);
    }
  }

  // The processes that the view lacks count as one.
  void find_processes() {
    input_.processes.assign(view_.member_processes().begin(), view_.member_processes().end());
    const std::span<const muster_str> known = view_.process_ids().raw();
    for (std::uint32_t index = view_.member_count(); index < ids_.size(); ++index) {
      const auto& metadata = member(index)->metadata;
      const auto found =
          metadata ? std::ranges::find(known, metadata->process_id, sdk::to_view) : known.end();
      input_.processes.push_back(static_cast<std::uint32_t>(found - known.begin()));
    }
  }

  [[nodiscard]] bool may_run(std::uint32_t index, std::uint32_t task) const {
    return index >= view_.member_count() || view_.runs(index, view_.subtopology_of(task));
  }

  [[nodiscard]] HeldBackTask held_for(std::uint32_t to, const TaskId& task) const {
    const HeldBackTask* known = find(draft_.held_back(), task);
    if (known != nullptr && known->member_id == ids_[to]) return *known;
    const std::int64_t now_ms = draft_.context.monotonic_ms();
    HeldBackTask held{task, std::string(ids_[to]), now_ms, now_ms};
    if (known != nullptr) held.changelogs = known->changelogs;
    return held;
  }

  std::optional<base::TaskState> state_of(std::uint32_t task, std::uint32_t to) {
    if (!view_.is_stateful(view_.subtopology_of(task)) || member(to) == nullptr ||
        member(to)->offsets.reports == Reports::nothing) {
      return std::nullopt;
    }
    const HeldBackTask held = held_for(to, id_of(task));
    if (has_stalled(draft_, held)) return std::nullopt;
    base::TaskState state{copy_of(to, held, to),
                          contains(draft_.group.target_of(ids_[to]).warmup, held), keeper_of(task)};
    if (copies_.empty()) find_copies();
    for (const std::uint32_t index : copies_[task])
      state.copies.push_back(copy_of(index, held, to));
    return state;
  }

  [[nodiscard]] std::uint32_t keeper_of(std::uint32_t task) const {
    const std::uint32_t owner = input_.owners[task];
    if (owner != MUSTER_NONE && may_run(owner, task)) return owner;
    // The task is paused or on its way. A drained member does not get back what it has given up.
    const std::uint32_t targeted = input_.targeted[task];
    return targeted < view_.member_count() && may_run(targeted, task) ? targeted : MUSTER_NONE;
  }

  [[nodiscard]] base::TaskCopy copy_of(std::uint32_t index, const HeldBackTask& task,
                                       std::uint32_t to) const {
    const Member& of = *member(index);
    base::TaskCopy copy{index, is_near(draft_, of.offsets, task)};
    copy.offset = offset_of(of.offsets.current, task).value_or(0);
    copy.is_standby = contains(of.current.assigned.standby, task);
    // A standby is taken to be current unless its member has said otherwise.
    copy.is_current = copy.is_near || (copy.is_standby && of.offsets.reports != Reports::offsets);
    // A user's assignor may deny a task to a member because of its tags, whatever state that still
    // has on its disk.
    const muster_assignor_outcome* outcome = draft_.context.shard.assignor_outcome();
    copy.is_acceptable =
        outcome == nullptr || outcome->assignor == nullptr || outcome->assignor->build == 0 ||
        (std::ranges::equal(view_.member_tag_keys(index), view_.member_tag_keys(to)) &&
         std::ranges::equal(view_.member_tag_values(index), view_.member_tag_values(to)));
    return copy;
  }

  Draft& draft_;
  const sdk::TaskAssignment& result_;
  const sdk::TaskView& view_;
  std::span<const std::string_view> ids_;
  base::WarmupInput input_;
  // By task: the members that have a standby or warm-up, or have reported an offset. It is empty
  // until a task moves.
  std::vector<Numbers> copies_;
};

}  // namespace

std::uint32_t number_in(const sdk::TaskView& view, const TaskId& task) {
  return task_number(view.subtopology_ids().raw(), view.task_first(), task);
}

std::vector<TaskNumbers> hold_back(Draft& draft, const sdk::TaskAssignment& result,
                                   std::span<const std::string_view> ids) {
  recall_held_back(draft);
  return Refinement(draft, result, ids).run();
}

}  // namespace muster::streams
