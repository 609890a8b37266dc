// The rule for warm-ups, which the streams plugin and `muster simulate` both follow. [pure]
//
// Suppose an assignor moves a stateful task from member a to member b, whose process lacks the
// state. The move is held back: a keeps the task, and b gets it as a warm-up, or queues if the
// group has no warm-up to spare. Once b has caught up, the assignor runs again and the move goes
// through. The caller only says who has which state. Members and tasks are indexes.
#pragma once

#include <muster/abi/types.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

namespace muster::base {

// The tasks of one member in ascending order, or the members of one task.
struct ByRole {
  std::vector<std::uint32_t> active;
  std::vector<std::uint32_t> standby;
  std::vector<std::uint32_t> warmup;
};

// What one member has of a task's state.
struct TaskCopy {
  std::uint32_t member = 0;
  bool is_near = false;     // It is known to have caught up.
  bool is_current = false;  // It is near, or taken to be.
  std::int64_t offset = 0;
  bool is_standby = false;
  bool is_acceptable = true;  // The assignor cannot have meant to deny the task to this member.
};

// Who has the state of a task that is to change its process.
struct TaskState {
  TaskCopy next;                       // of the member that the assignor has chosen
  bool is_warming_up = false;          // That member's target has it as a warm-up already.
  std::uint32_t keeper = MUSTER_NONE;  // who runs the task or is about to, and may go on
  std::vector<TaskCopy> copies{};      // of the members that may run it
};

struct WarmupInput {
  std::size_t most_warmups = 0;
  std::vector<std::uint32_t> processes{};  // by member
  // By task, or MUSTER_NONE: who runs it and is not giving it up, and who has it in the old target.
  std::vector<std::uint32_t> owners{};
  std::vector<std::uint32_t> targeted{};
  // Returns nothing if the task has no state, or if waiting for member `to` is of no use.
  std::function<std::optional<TaskState>(std::uint32_t task, std::uint32_t to)> state_of{};
};

struct HeldBackMove {
  std::uint32_t task = 0;
  std::uint32_t to = 0;
  bool is_queued = false;  // It waits for the warm-up of another move to end.
};

class WarmupRule {
 public:
  // Turns an assignor's result, by member, into the next targets. Returns the moves that wait.
  static std::vector<HeldBackMove> hold_back(const WarmupInput& input,
                                             std::vector<ByRole>& result) {
    if (input.most_warmups == 0) return {};
    WarmupRule rule(input);
    const std::map<std::uint32_t, TaskState> moves = rule.find_moves(result);
    for (const ByRole& tasks : result) rule.warmups_ += tasks.warmup.size();
    std::vector<HeldBackMove> held;
    for (const bool is_warming_up : {true, false}) {  // What warms up already goes on.
      for (const auto& [task, state] : moves) {
        if (state.is_warming_up == is_warming_up) held.push_back(rule.apply(task, state));
      }
    }
    if (!held.empty()) result = transposed(rule.holders_, result.size());
    return held;
  }

 private:
  explicit WarmupRule(const WarmupInput& input) : input_(input) {}

  static std::vector<ByRole> transposed(const std::vector<ByRole>& rows, std::size_t count) {
    std::vector<ByRole> columns(count);
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
      for (const auto role : {&ByRole::active, &ByRole::standby, &ByRole::warmup}) {
        for (const std::uint32_t column : rows[row].*role) (columns[column].*role).push_back(row);
      }
    }
    return columns;
  }

  [[nodiscard]] bool is_beside(std::uint32_t one, std::uint32_t other) const {
    return one != MUSTER_NONE && input_.processes[one] == input_.processes[other];
  }

  // Returns the tasks that must wait. Each has a keeper.
  std::map<std::uint32_t, TaskState> find_moves(const std::vector<ByRole>& result) {
    std::map<std::uint32_t, TaskState> moves;
    for (std::uint32_t to = 0; to < result.size(); ++to) {
      // State lies with the process, so what any of its members has counts.
      const auto has_state = [&](const TaskCopy& copy) {
        return copy.is_near && is_beside(copy.member, to);
      };
      for (const std::uint32_t task : result[to].active) {
        if (is_beside(input_.owners[task], to) || is_beside(input_.targeted[task], to)) continue;
        auto state = input_.state_of(task, to);
        if (!state || state->next.is_near || std::ranges::any_of(state->copies, has_state))
          continue;
        if (holders_.empty()) holders_ = transposed(result, input_.owners.size());
        if (state->keeper == MUSTER_NONE) state->keeper = best_copy(*state, holders_[task]);
        if (state->keeper != MUSTER_NONE) moves.emplace(task, std::move(*state));
      }
    }
    return moves;
  }

  // Returns who runs a task without a keeper, or MUSTER_NONE if nobody is ahead of its next owner.
  // The assignor's own standbys and warm-ups show where the task may run.
  [[nodiscard]] std::uint32_t best_copy(const TaskState& state, const ByRole& holders) const {
    const std::uint32_t to = state.next.member;
    const auto rank = [&](const TaskCopy& copy) {
      return std::tuple(copy.is_current, copy.offset, copy.is_standby, is_beside(copy.member, to));
    };
    const TaskCopy* best = &state.next;
    for (const TaskCopy& copy : state.copies) {
      const bool may_run = copy.is_acceptable || copy.is_standby ||
                           std::ranges::binary_search(holders.standby, copy.member) ||
                           std::ranges::binary_search(holders.warmup, copy.member);
      if (may_run && rank(copy) > rank(*best)) best = &copy;
    }
    return is_beside(best->member, to) ? MUSTER_NONE : best->member;
  }

  HeldBackMove apply(std::uint32_t task, const TaskState& state) {
    const std::uint32_t to = state.next.member;
    ByRole& holders = holders_[task];
    holders.active = {state.keeper};
    // A process has a task in one role at most.
    std::set occupied{input_.processes[state.keeper], input_.processes[to]};
    const auto occupy = [&](std::uint32_t member) {
      return occupied.insert(input_.processes[member]).second;
    };
    warmups_ -= std::erase_if(holders.warmup, [&](std::uint32_t one) { return !occupy(one); });
    const bool warms_up = warmups_ < input_.most_warmups;
    if (warms_up) {
      holders.warmup.push_back(to);
      ++warmups_;
      has_started_warmup_ = true;
    } else {
      occupied.erase(input_.processes[to]);
    }
    // The task has as many standbys as in the result, and first those that it has now.
    const std::vector<std::uint32_t> wanted = std::exchange(holders.standby, {});
    const auto offer = [&](std::uint32_t one) {
      if (holders.standby.size() < wanted.size() && occupy(one)) holders.standby.push_back(one);
    };
    for (const TaskCopy& copy : state.copies) {
      if (copy.is_standby) offer(copy.member);
    }
    std::ranges::for_each(wanted, offer);
    offer(to);
    // The assignor's own warm-ups may never end, so no task queues behind those alone.
    return {task, to, !warms_up && has_started_warmup_};
  }

  const WarmupInput& input_;
  std::vector<ByRole> holders_;  // by task; empty until a task may have to wait
  std::size_t warmups_ = 0;      // in `holders_`
  bool has_started_warmup_ = false;
};

}  // namespace muster::base
