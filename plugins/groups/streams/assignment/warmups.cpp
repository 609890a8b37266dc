// Warm-ups. [shard]
#include "assignment/warmups.hpp"

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "assignment/task_view.hpp"
#include "assignment/warmup_progress.hpp"

namespace muster::streams {
namespace {

using Numbers = std::vector<std::uint32_t>;

// Collects changes to sorted lists of tasks, so that each list is rewritten once.
class ListEdits {
 public:
  void put(Numbers& into, std::uint32_t task) { edits_[&into].added.push_back(task); }
  void take(Numbers& from, std::uint32_t task) {
    if (std::ranges::binary_search(from, task)) edits_[&from].removed.push_back(task);
  }
  void apply() {
    for (auto& [list, edit] : edits_) {
      Numbers& removed = edit.removed;
      std::ranges::sort(removed);
      std::erase_if(*list,
                    [&](std::uint32_t task) { return std::ranges::binary_search(removed, task); });
      list->insert(list->end(), edit.added.begin(), edit.added.end());
      std::ranges::sort(*list);
      list->erase(std::unique(list->begin(), list->end()), list->end());
    }
  }

 private:
  struct Edit {
    Numbers added;
    Numbers removed;
  };
  std::map<Numbers*, Edit> edits_;
};

Numbers to_numbers(sdk::TaskView::Indexes tasks) { return {tasks.begin(), tasks.end()}; }

// The result of one run on its way into targets.
class Refinement {
 public:
  Refinement(Draft& draft, const sdk::TaskAssignment& result, std::span<const std::string_view> ids)
      : draft_(draft), result_(result), view_(result.input()), ids_(ids) {
    draft.notes.warmup_rules = configured_rules(draft);
    most_warmups_ = static_cast<std::size_t>(draft.notes.warmup_rules.most);
    for (std::uint32_t member = 0; member < view_.member_count(); ++member) {
      TaskNumbers& of = out_.emplace_back();
      of.active = to_numbers(result.active(member));
      of.standby = to_numbers(result.standby(member));
      of.warmup = to_numbers(result.warmup(member));
      warmups_ += of.warmup.size();
    }
    out_.resize(ids.size());
  }

  std::vector<TaskNumbers> run() {
    if (most_warmups_ > 0) {
      find_owners();
      find_processes();
      find_moves();
      // What warms up already goes on.
      std::ranges::stable_partition(moves_, [&](const Move& move) {
        return contains(draft_.group.target_of(ids_[move.to]).warmup, move.held);
      });
      for (Move& move : moves_) apply(move);
      edits_.apply();
    }
    HeldBackTasks noted;
    noted.reserve(moves_.size());
    for (Move& move : moves_) noted.push_back(std::move(move.held));
    std::ranges::sort(noted, comes_before);
    draft_.put_held_back(std::move(noted));
    return std::move(out_);
  }

 private:
  struct Move {
    std::uint32_t task;
    std::uint32_t from;
    std::uint32_t to;
    HeldBackTask held;
  };
  // The members of the view that have to do with one task's state.
  struct Copies {
    Numbers present;   // they have a standby or warm-up, or have reported an offset
    Numbers standbys;  // in the result
    Numbers warmups;   // in the result
  };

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
    owners_.assign(view_.task_count(), MUSTER_NONE);
    targeted_ = owners_;
    for (std::uint32_t index = 0; index < ids_.size(); ++index) {
      const Member* of = member(index);
      if (of == nullptr) continue;
      each_number(of->current.assigned.active, [&](std::uint32_t task) { owners_[task] = index; });
      each_number(draft_.group.target_of(ids_[index]).active,
                  [&](std::uint32_t task) { targeted_[task] = index; });
    }
  }

  void find_copies() {
    copies_.resize(view_.task_count());
    for (std::uint32_t index = 0; index < view_.member_count(); ++index) {
      for (const std::uint32_t task : out_[index].standby) copies_[task].standbys.push_back(index);
      for (const std::uint32_t task : out_[index].warmup) copies_[task].warmups.push_back(index);
      const Member* of = member(index);
      if (of == nullptr || has_left(*of)) continue;
      const auto add = [&](std::uint32_t task) {
        if (may_run(index, task)) copies_[task].present.push_back(index);
      };
      each_number(of->current.assigned.standby, add);
      each_number(of->current.assigned.warmup, add);
      each_number(of->offsets.current, add);
    }
  }

  [[nodiscard]] std::uint32_t process_of(std::uint32_t index) const { return processes_[index]; }
  // The processes that the view lacks count as one.
  void find_processes() {
    processes_.assign(view_.member_processes().begin(), view_.member_processes().end());
    const std::span<const muster_str> known = view_.process_ids().raw();
    for (std::uint32_t index = view_.member_count(); index < ids_.size(); ++index) {
      const auto& metadata = member(index)->metadata;
      const auto found =
          metadata ? std::ranges::find(known, metadata->process_id, sdk::to_view) : known.end();
      processes_.push_back(static_cast<std::uint32_t>(found - known.begin()));
    }
  }

  [[nodiscard]] bool is_beside(std::uint32_t one, std::uint32_t other) const {
    return one != MUSTER_NONE && process_of(one) == process_of(other);
  }
  [[nodiscard]] bool may_run(std::uint32_t index, std::uint32_t task) const {
    return index >= view_.member_count() || view_.runs(index, view_.subtopology_of(task));
  }
  [[nodiscard]] bool stands_by(std::uint32_t index, const TaskId& task) const {
    return contains(member(index)->current.assigned.standby, task);
  }

  void find_moves() {
    for (std::uint32_t task = 0; task < view_.task_count(); ++task) {
      const std::uint32_t to = result_.active_member()[task];
      if (to == MUSTER_NONE || is_beside(owners_[task], to) || is_beside(targeted_[task], to) ||
          !view_.is_stateful(view_.subtopology_of(task)) || member(to) == nullptr ||
          member(to)->offsets.reports == Reports::nothing) {
        continue;
      }
      if (copies_.empty()) find_copies();
      Move move{task, MUSTER_NONE, to, held_for(to, id_of(task))};
      if (must_wait(move)) move.from = keeper_of(move);
      if (move.from != MUSTER_NONE) moves_.push_back(std::move(move));
    }
  }

  [[nodiscard]] HeldBackTask held_for(std::uint32_t to, const TaskId& task) const {
    const HeldBackTask* known = find(draft_.held_back(), task);
    if (known != nullptr && known->member_id == ids_[to]) return *known;
    const std::int64_t now_ms = draft_.context.monotonic_ms();
    HeldBackTask held{task, std::string(ids_[to]), now_ms, now_ms};
    if (known != nullptr) held.changelogs = known->changelogs;
    return held;
  }

  // State lies with the process: what any of its members has reported counts.
  [[nodiscard]] bool must_wait(const Move& move) const {
    const auto has_state = [&](std::uint32_t index) {
      return is_beside(index, move.to) && is_near(draft_, member(index)->offsets, move.held);
    };
    return !has_stalled(draft_, move.held) && !has_state(move.to) &&
           std::ranges::none_of(copies_[move.task].present, has_state);
  }

  // A user's assignor may deny a task to a member because of its tags, whatever state that still
  // has on its disk. Its own standbys and warm-ups show where the task may run.
  [[nodiscard]] bool may_stand_in(std::uint32_t index, const Move& move) const {
    const muster_assignor_outcome* outcome = draft_.context.shard.assignor_outcome();
    const Copies& copies = copies_[move.task];
    return outcome == nullptr || outcome->assignor == nullptr || outcome->assignor->build == 0 ||
           stands_by(index, move.held) || std::ranges::count(copies.standbys, index) != 0 ||
           std::ranges::count(copies.warmups, index) != 0 ||
           (std::ranges::equal(view_.member_tag_keys(index), view_.member_tag_keys(move.to)) &&
            std::ranges::equal(view_.member_tag_values(index), view_.member_tag_values(move.to)));
  }

  // Returns the member that runs the task meanwhile, or MUSTER_NONE if none is ahead of its target.
  [[nodiscard]] std::uint32_t keeper_of(const Move& move) const {
    const std::uint32_t owner = owners_[move.task];
    if (owner != MUSTER_NONE && may_run(owner, move.task)) return owner;
    // The task is paused or on its way. A drained member does not get back what it has given up.
    const std::uint32_t targeted = targeted_[move.task];
    if (targeted < view_.member_count() && may_run(targeted, move.task)) return targeted;

    const auto rank = [&](std::uint32_t index) {
      const TaskOffsets& offsets = member(index)->offsets;
      const bool is_standby = stands_by(index, move.held);
      // A standby is taken to be current unless its member has said otherwise.
      const bool is_current = is_near(draft_, offsets, move.held) ||
                              (is_standby && offsets.reports != Reports::offsets);
      return std::tuple(is_current, offset_of(offsets.current, move.held).value_or(0), is_standby,
                        is_beside(index, move.to));
    };
    std::uint32_t best = move.to;
    for (const std::uint32_t index : copies_[move.task].present) {
      if (rank(index) > rank(best) && may_stand_in(index, move)) best = index;
    }
    return is_beside(best, move.to) ? MUSTER_NONE : best;
  }

  void apply(Move& move) {
    const Copies& copies = copies_[move.task];
    std::set<std::uint32_t> occupied{process_of(move.from), process_of(move.to)};
    for (const std::uint32_t index : copies.warmups) {
      if (occupied.insert(process_of(index)).second) continue;
      edits_.take(out_[index].warmup, move.task);
      --warmups_;
    }
    edits_.take(out_[move.to].active, move.task);
    edits_.put(out_[move.from].active, move.task);
    const bool warms_up = warmups_ < most_warmups_;
    if (warms_up) {
      edits_.put(out_[move.to].warmup, move.task);
      ++warmups_;
      has_started_warmup_ = true;
    } else {
      occupied.erase(process_of(move.to));
    }
    // The assignor's own warm-ups may never end, so no task queues behind those alone.
    if (std::exchange(move.held.is_queued, !warms_up && has_started_warmup_)) {
      move.held.progress_ms = draft_.context.monotonic_ms();
    }
    if (!move.held.changelogs) draft_.notes.lookup_due_ms = 0;
    place_standbys(move, occupied);
  }

  // The task has as many standbys as in the result, and first those that it has now.
  void place_standbys(const Move& move, std::set<std::uint32_t>& occupied) {
    const Copies& copies = copies_[move.task];
    std::size_t missing = copies.standbys.size();
    const auto offer = [&](std::uint32_t index) {
      if (missing == 0 || !occupied.insert(process_of(index)).second) return;
      edits_.put(out_[index].standby, move.task);
      --missing;
    };
    for (const std::uint32_t index : copies.present) {
      if (stands_by(index, move.held)) offer(index);
    }
    for (const std::uint32_t index : copies.standbys) {
      edits_.take(out_[index].standby, move.task);
      offer(index);
    }
    offer(move.to);
  }

  Draft& draft_;
  const sdk::TaskAssignment& result_;
  const sdk::TaskView& view_;
  std::span<const std::string_view> ids_;
  std::size_t most_warmups_ = 0;
  std::size_t warmups_ = 0;  // in `out_`
  bool has_started_warmup_ = false;
  // By task, or MUSTER_NONE: who runs it and is not giving it up, and who has it in the old target.
  Numbers owners_;
  Numbers targeted_;
  std::vector<Copies> copies_;  // by task; empty until a task moves
  Numbers processes_;           // by member
  std::vector<Move> moves_;
  std::vector<TaskNumbers> out_;
  ListEdits edits_;  // of `out_`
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
