// Warm-ups. [shard]
#include "assignment/warmups.hpp"

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <utility>

namespace muster::streams {
namespace {

using Numbers = std::vector<std::uint32_t>;

// In the place of an offset: the client does not know it.
constexpr std::int64_t unknown_offset = std::numeric_limits<std::int64_t>::max();
// Whoever reports nothing for so many intervals is taken not to report at all.
constexpr std::int64_t patient_intervals = 3;

std::optional<std::int64_t> offset_of(const std::vector<TaskOffset>& offsets, const TaskId& task) {
  const TaskOffset* found = find(offsets, task);
  if (found == nullptr || found->offset == unknown_offset) return std::nullopt;
  return found->offset;
}

// Whether the reported state of the task is near enough to its end.
bool is_near(const TaskOffsets& offsets, const TaskId& task, std::int64_t acceptable_lag) {
  const auto current = offset_of(offsets.current, task);
  const auto end = offset_of(offsets.end, task);
  return current && end && *end - *current <= acceptable_lag;
}

// A classic member reports no end offsets, so the furthest offset that any member has reported
// takes their place. Without one the lag is unknown, and waiting would not reveal it.
bool is_caught_up(const Group& group, const Member* member, const TaskOffsets& offsets,
                  const TaskId& task, std::int64_t acceptable_lag) {
  if (member == nullptr || classic_of(*member) == nullptr)
    return is_near(offsets, task, acceptable_lag);
  const std::int64_t reached = offset_of(offsets.current, task).value_or(0);
  return std::ranges::none_of(group.members(), [&](const auto& entry) {
    const TaskOffsets& other = entry.second.offsets;
    const std::int64_t end = std::max(offset_of(other.current, task).value_or(0),
                                      offset_of(other.end, task).value_or(0));
    return end - reached > acceptable_lag;
  });
}

std::int64_t patience_ms(const Draft& draft) {
  return patient_intervals *
         std::int64_t{draft.context.settings.task_offset_interval_ms(draft.group_id)};
}

bool is_recent(const Draft& draft, std::int64_t at_ms) {
  return at_ms != 0 && draft.context.monotonic_ms() - at_ms <= patience_ms(draft);
}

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

WarmupRules configured_rules(const Draft& draft) {
  const Settings& settings = draft.context.settings;
  return {settings.num_warmup_replicas(draft.group_id),
          settings.acceptable_recovery_lag(draft.group_id)};
}

// The result of one run on its way into targets.
class Refinement {
 public:
  Refinement(Draft& draft, const sdk::TaskAssignment& result, std::span<const std::string_view> ids)
      : draft_(draft), result_(result), view_(result.input()), ids_(ids) {
    draft.notes.warmup_rules = configured_rules(draft);
    most_warmups_ = static_cast<std::size_t>(draft.notes.warmup_rules.most);
    acceptable_lag_ = draft.notes.warmup_rules.acceptable_lag;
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
      std::ranges::stable_partition(moves_, [&](const Move& move) { return has_warm(move); });
      for (const Move& move : moves_) apply(move);
      edits_.apply();
    }
    note_held_back();
    return std::move(out_);
  }

 private:
  struct Move {
    std::uint32_t task;
    std::uint32_t from;
    std::uint32_t to;
  };

  [[nodiscard]] const Member* member(std::uint32_t index) const {
    return ids_[index].empty() ? nullptr : draft_.group.find_member(ids_[index]);
  }
  [[nodiscard]] TaskId id_of(std::uint32_t task) const {
    const std::uint32_t subtopology = view_.subtopology_of(task);
    return {std::string(view_.subtopology_ids()[subtopology]),
            static_cast<std::int32_t>(task - view_.task_first()[subtopology])};
  }
  // By task: who runs it now, or MUSTER_NONE. Not who is giving it up.
  void find_owners() {
    owners_.assign(view_.task_count(), MUSTER_NONE);
    for (std::uint32_t index = 0; index < ids_.size(); ++index) {
      const Member* of = member(index);
      if (of == nullptr) continue;
      for (const ActiveTask& task : of->current.assigned.active) {
        const std::uint32_t number = number_of(task);
        if (number != MUSTER_NONE) owners_[number] = index;
      }
    }
  }
  [[nodiscard]] std::uint32_t number_of(const TaskId& task) const {
    const std::span<const muster_str> ids = view_.subtopology_ids().raw();
    const auto found =
        std::ranges::lower_bound(ids, std::string_view(task.subtopology), {}, sdk::to_view);
    if (found == ids.end() || sdk::to_view(*found) != task.subtopology) return MUSTER_NONE;
    const auto at = static_cast<std::size_t>(found - ids.begin());
    const std::uint32_t first = view_.task_first()[at];
    const auto partition = static_cast<std::uint32_t>(task.partition);
    return partition < view_.task_first()[at + 1] - first ? first + partition : MUSTER_NONE;
  }

  [[nodiscard]] std::uint32_t process_of(std::uint32_t index) const { return processes_[index]; }
  // By process: its members. The processes that the view lacks count as one.
  void find_processes() {
    processes_.assign(view_.member_processes().begin(), view_.member_processes().end());
    const std::span<const muster_str> known = view_.process_ids().raw();
    for (std::uint32_t index = view_.member_count(); index < ids_.size(); ++index) {
      const auto& metadata = member(index)->metadata;
      const auto found =
          metadata ? std::ranges::find(known, metadata->process_id, sdk::to_view) : known.end();
      processes_.push_back(static_cast<std::uint32_t>(found - known.begin()));
    }
    members_of_.resize(view_.process_count() + 1);
    for (std::uint32_t index = 0; index < ids_.size(); ++index) {
      members_of_[process_of(index)].push_back(index);
    }
  }
  void find_moves() {
    for (std::uint32_t task = 0; task < view_.task_count(); ++task) {
      const std::uint32_t to = result_.active_member()[task];
      const std::uint32_t from = owners_[task];
      if (to == MUSTER_NONE || from == MUSTER_NONE || process_of(to) == process_of(from)) continue;
      const std::uint32_t subtopology = view_.subtopology_of(task);
      const bool runs = from >= view_.member_count() || view_.runs(from, subtopology);
      if (!view_.is_stateful(subtopology) || !runs) continue;
      if (must_wait({task, from, to})) moves_.push_back({task, from, to});
    }
  }
  // State lies with the process: what any of its members has reported counts.
  [[nodiscard]] bool must_wait(const Move& move) const {
    if (member(move.to) == nullptr || !reports(move)) return false;
    const TaskId task = id_of(move.task);
    for (const std::uint32_t index : members_of_[process_of(move.to)]) {
      const Member* of = member(index);
      if (of != nullptr && is_caught_up(draft_.group, of, of->offsets, task, acceptable_lag_))
        return false;
    }
    return true;
  }
  [[nodiscard]] bool reports(const Move& move) const {
    if (classic_of(*member(move.to)) != nullptr) return true;  // it can be asked to rejoin
    if (is_recent(draft_, member(move.to)->offsets.reported_at_ms)) return true;
    const HeldBackTask* held = held_back(move);
    return held != nullptr && is_recent(draft_, held->since_ms);
  }
  [[nodiscard]] const HeldBackTask* held_back(const Move& move) const {
    const TaskId task = id_of(move.task);
    const auto found = std::ranges::find_if(draft_.notes.held_back, [&](const HeldBackTask& one) {
      return is_same_task(one, task) && one.member_id == ids_[move.to];
    });
    return found == draft_.notes.held_back.end() ? nullptr : &*found;
  }
  [[nodiscard]] bool has_warm(const Move& move) const {
    return contains(member(move.to)->current.assigned.warmup, id_of(move.task));
  }

  // The owner goes on, in whatever role its process was to have the task.
  void apply(const Move& move) {
    for (const std::uint32_t index : members_of_[process_of(move.from)]) {
      edits_.take(out_[index].standby, move.task);
      if (std::ranges::binary_search(out_[index].warmup, move.task)) --warmups_;
      edits_.take(out_[index].warmup, move.task);
    }
    edits_.take(out_[move.to].active, move.task);
    edits_.put(out_[move.from].active, move.task);
    if (warmups_ < most_warmups_) {
      edits_.put(out_[move.to].warmup, move.task);
      ++warmups_;
      warming_.push_back(move);
    } else if (contains(member(move.to)->current.assigned.standby, id_of(move.task))) {
      edits_.put(out_[move.to].standby, move.task);
    }
  }

  void note_held_back() {
    std::vector<HeldBackTask> noted;
    for (const Move& move : warming_) {
      const HeldBackTask* known = held_back(move);
      HeldBackTask one{id_of(move.task), std::string(ids_[move.to]),
                       known != nullptr ? known->since_ms : draft_.context.monotonic_ms()};
      noted.push_back(std::move(one));
    }
    std::ranges::sort(noted, comes_before);
    draft_.notes.held_back = std::move(noted);
    draft_.notes.knows_held_back = true;
  }

  Draft& draft_;
  const sdk::TaskAssignment& result_;
  const sdk::TaskView& view_;
  std::span<const std::string_view> ids_;
  std::size_t most_warmups_ = 0;
  std::int64_t acceptable_lag_ = 0;
  std::size_t warmups_ = 0;  // in `out_`
  Numbers owners_;
  Numbers processes_;  // by member
  std::vector<Numbers> members_of_;
  std::vector<Move> moves_;
  std::vector<Move> warming_;
  std::vector<TaskNumbers> out_;
  ListEdits edits_;  // of `out_`
};

}  // namespace

std::vector<TaskNumbers> hold_back(Draft& draft, const sdk::TaskAssignment& result,
                                   std::span<const std::string_view> ids) {
  recall_held_back(draft);
  return Refinement(draft, result, ids).run();
}

void recall_held_back(Draft& draft) {
  GroupNotes& notes = draft.notes;
  if (notes.knows_held_back) return;
  notes.knows_held_back = true;
  notes.warmup_rules = configured_rules(draft);
  for (const auto& [id, target] : draft.group.targets()) {
    for (const TaskId& task : target.warmup) {
      notes.held_back.push_back({task, id, draft.context.monotonic_ms()});
    }
  }
  std::ranges::sort(notes.held_back, comes_before);
}

void inherit_held_back(Draft& draft, std::string_view from, std::string_view to) {
  for (HeldBackTask& one : draft.notes.held_back) {
    if (one.member_id == from) one.member_id = to;
  }
}

bool take_new_warmup_rules(Draft& draft) {
  if (draft.notes.held_back.empty()) return false;
  const WarmupRules rules = configured_rules(draft);
  if (draft.notes.warmup_rules == rules) return false;
  draft.notes.warmup_rules = rules;
  return true;
}

bool may_promote(const Draft& draft, std::string_view member_id, const TaskOffsets& offsets) {
  if (draft.notes.held_back.empty() || state_of(draft.group) != GroupState::stable) return false;
  const std::int64_t acceptable_lag =
      draft.context.settings.acceptable_recovery_lag(draft.group_id);
  return std::ranges::any_of(draft.notes.held_back, [&](const HeldBackTask& one) {
    if (one.member_id != member_id) return false;
    const std::int64_t heard_ms = std::max(one.since_ms, offsets.reported_at_ms);
    return is_caught_up(draft.group, draft.group.find_member(member_id), offsets, one,
                        acceptable_lag) ||
           !is_recent(draft, heard_ms);
  });
}

}  // namespace muster::streams
