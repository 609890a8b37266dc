// The reconciliation of one member. Pure functions, any thread.
#include "assignment/reconcile.hpp"

#include <algorithm>
#include <utility>

namespace muster::streams {
namespace {

// Whether the member may still own one of `revoked`: a member that does not say might.
bool owns_any(const ReconcileInput& input, const HeldTasks& revoked) {
  return input.owned == nullptr || intersects(*input.owned, revoked);
}

struct Step {
  HeldTasks keep;
  HeldTasks revoke;
  HeldTasks gain;
  bool waits = false;  // somebody else holds a task that it is meant to have
};

// A process must not have a task twice, since it has one state directory. What the member itself
// has in another role does not count: it changes roles in place.
class Comparison {
 public:
  explicit Comparison(const ReconcileInput& input) : in_(input), held_(input.current.assigned) {}

  Step make() {
    compare_active();
    compare(held_.standby, in_.target.standby, &HeldTasks::standby, &Comparison::standby_is_taken);
    compare(held_.warmup, in_.target.warmup, &HeldTasks::warmup, &Comparison::warmup_is_taken);
    return std::move(step_);
  }

 private:
  using IsTaken = bool (Comparison::*)(const TaskId&) const;

  [[nodiscard]] bool another_stands_by(const TaskId& task) const {
    return in_.owners.stands_by(task, in_.process_id) && !contains(held_.standby, task);
  }
  [[nodiscard]] bool another_warms_up(const TaskId& task) const {
    return in_.owners.warms_up(task, in_.process_id) && !contains(held_.warmup, task);
  }
  [[nodiscard]] bool another_runs(const TaskId& task) const {
    return in_.owners.runs(task, in_.process_id) && !contains(held_.active, task);
  }

  [[nodiscard]] bool active_is_taken(const TaskId& task) const {
    return in_.owners.runs(task) != nullptr || another_stands_by(task) || another_warms_up(task);
  }
  [[nodiscard]] bool standby_is_taken(const TaskId& task) const {
    return another_runs(task) || in_.owners.stands_by(task, in_.process_id) ||
           another_warms_up(task);
  }
  [[nodiscard]] bool warmup_is_taken(const TaskId& task) const {
    return in_.owners.runs(task, in_.process_id) || another_stands_by(task) ||
           in_.owners.warms_up(task, in_.process_id);
  }

  void compare_active() {
    for (const ActiveTask& task : held_.active) {
      (contains(in_.target.active, task) ? step_.keep : step_.revoke).active.push_back(task);
    }
    for (const TaskId& task : in_.target.active) {
      if (contains(held_.active, task)) continue;
      if (active_is_taken(task)) {
        step_.waits = true;
      } else {
        step_.gain.active.push_back({task, in_.target_epoch});
      }
    }
  }

  void compare(const Tasks& held, const Tasks& target, Tasks HeldTasks::* role, IsTaken is_taken) {
    for (const TaskId& task : held) {
      ((contains(target, task) ? step_.keep : step_.revoke).*role).push_back(task);
    }
    for (const TaskId& task : target) {
      if (contains(held, task)) continue;
      if ((this->*is_taken)(task)) {
        step_.waits = true;
      } else {
        (step_.gain.*role).push_back(task);
      }
    }
  }

  const ReconcileInput& in_;
  const HeldTasks& held_;
  Step step_;
};

template <class Entries>
void merge(Entries& into, Entries&& more) {
  if (more.empty()) return;
  into.insert(into.end(), more.begin(), more.end());
  normalise(into);
}

// From running a task to standing by for it: at once, while the other is still being revoked.
void demote(const HeldTasks& held, Step& step) {
  merge(step.keep.standby, extract(step.gain.standby, held.active));
}

// Between standing by and warming up nothing changes for the client's state: no revocation.
void convert(const Tasks& held, Tasks HeldTasks::* from, Tasks HeldTasks::* to, Step& step) {
  Tasks converted = extract(step.gain.*to, held);
  extract(step.revoke.*from, converted);
  merge(step.keep.*to, std::move(converted));
}

// Towards running a task the other role is kept until the task is handed out, and goes with that.
void promote(const ReconcileInput& input, Step& step) {
  const HeldTasks& held = input.current.assigned;
  for (const auto role : {&HeldTasks::standby, &HeldTasks::warmup}) {
    extract(step.revoke.*role, input.target.active);
  }
  const bool is_held_up = !step.revoke.empty() && owns_any(input, step.revoke);
  for (const auto role : {&HeldTasks::standby, &HeldTasks::warmup}) {
    Tasks kept;
    for (const TaskId& task : held.*role) {
      if (!contains(input.target.active, task)) continue;
      if (is_held_up || !contains(step.gain.active, task)) kept.push_back(task);
    }
    merge(step.keep.*role, std::move(kept));
  }
}

CurrentAssignment next_assignment(const ReconcileInput& input, std::int32_t base_epoch) {
  const HeldTasks& held = input.current.assigned;
  Step step = Comparison(input).make();
  demote(held, step);
  convert(held.standby, &HeldTasks::standby, &HeldTasks::warmup, step);
  convert(held.warmup, &HeldTasks::warmup, &HeldTasks::standby, step);
  promote(input, step);
  CurrentAssignment next = input.current;
  next.assigned = std::move(step.keep);
  if (!step.revoke.empty() && owns_any(input, step.revoke)) {
    next.state = MemberState::unrevoked_tasks;
    next.move_to_epoch(base_epoch);
    next.pending_revocation = std::move(step.revoke);
    return next;
  }
  next.state = step.waits ? MemberState::unreleased_tasks : MemberState::stable;
  next.move_to_epoch(input.target_epoch);
  merge(next.assigned.active, std::move(step.gain.active));
  merge(next.assigned.standby, std::move(step.gain.standby));
  merge(next.assigned.warmup, std::move(step.gain.warmup));
  next.pending_revocation = {};
  return next;
}

}  // namespace

std::optional<CurrentAssignment> reconcile(const ReconcileInput& input) {
  const CurrentAssignment& current = input.current;
  switch (current.state) {
    case MemberState::stable:
      if (current.epoch == input.target_epoch) return current;
      return next_assignment(input, current.epoch);
    case MemberState::unrevoked_tasks:
      if (!input.has_revoked && owns_any(input, current.pending_revocation)) return current;
      return next_assignment(input, current.epoch + 1);
    case MemberState::unreleased_tasks: return next_assignment(input, current.epoch);
    case MemberState::unknown:
      if (input.owned == nullptr || !input.owned->empty()) return std::nullopt;
      return next_assignment(input, input.target_epoch);
  }
  return current;
}

}  // namespace muster::streams
