#include "runtime/assignors/task_placement.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "runtime/bytes.hpp"

namespace muster::host {

TaskPlacement::TaskPlacement(const muster_task_assignor_view& view)
    : view_(view),
      sink_{sizeof sink_, this, &TaskPlacement::take_active, &TaskPlacement::take_standby,
            &TaskPlacement::take_warmup},
      active_(view.task_first[view.subtopology_count], MUSTER_NONE) {}

bool TaskPlacement::in_range(std::uint32_t first, std::uint32_t count) {
  if (first <= active_.size() && count <= active_.size() - first) return true;
  if (!spoiled_) spoiled_ = "the assignment contains a task that does not exist";
  return false;
}

bool TaskPlacement::exists(std::uint32_t task, std::uint32_t member) {
  if (member < view_.member_count) return true;
  if (!spoiled_) {
    spoiled_ = name(task) + " was assigned to member " + std::to_string(member) + " of " +
               std::to_string(view_.member_count);
  }
  return false;
}

void TaskPlacement::take_active(void* self, std::uint32_t first, std::uint32_t count,
                                const std::uint32_t* members) {
  auto& placement = *static_cast<TaskPlacement*>(self);
  if (!placement.in_range(first, count)) return;
  for (std::uint32_t i = 0; i < count; ++i) {
    if (members[i] == MUSTER_NONE || !placement.exists(first + i, members[i])) continue;
    std::uint32_t& member = placement.active_[first + i];
    if (member != MUSTER_NONE && !placement.spoiled_) {
      placement.spoiled_ = placement.name(first + i) + " was assigned as active to two members";
    }
    member = members[i];
  }
}

void TaskPlacement::take_replicas(std::vector<Replica>& to, std::uint32_t first,
                                  std::span<const std::uint32_t> members) {
  if (!in_range(first, static_cast<std::uint32_t>(members.size()))) return;
  for (std::uint32_t task = first; const std::uint32_t member : members) {
    if (member != MUSTER_NONE && exists(task, member)) to.push_back({task, member});
    ++task;
  }
}

void TaskPlacement::take_standby(void* self, std::uint32_t first, std::uint32_t count,
                                 const std::uint32_t* members) {
  auto& placement = *static_cast<TaskPlacement*>(self);
  placement.take_replicas(placement.standbys_, first, {members, count});
}

void TaskPlacement::take_warmup(void* self, std::uint32_t first, std::uint32_t count,
                                const std::uint32_t* members) {
  auto& placement = *static_cast<TaskPlacement*>(self);
  placement.take_replicas(placement.warmups_, first, {members, count});
}

std::vector<Replica> TaskPlacement::active_replicas() const {
  std::vector<Replica> out;
  out.reserve(active_.size());
  for (std::uint32_t task = 0; task < active_.size(); ++task) {
    if (active_[task] != MUSTER_NONE) out.push_back({task, active_[task]});
  }
  return out;
}

std::optional<std::string> TaskPlacement::check() {
  if (spoiled_) return spoiled_;
  if (warmups_.size() > view_.num_warmup_replicas) {
    return "the assignment has " + std::to_string(warmups_.size()) +
           " warm-up tasks, but at most " + std::to_string(view_.num_warmup_replicas) +
           " are allowed";
  }
  // Assignors that go through the tasks once leave them sorted.
  for (std::vector<Replica>* replicas : {&standbys_, &warmups_}) {
    if (!std::ranges::is_sorted(*replicas)) std::ranges::sort(*replicas);
  }
  last_task_.assign(view_.process_count, MUSTER_NONE);
  next_standby_ = next_warmup_ = 0;
  for (std::uint32_t s = 0; s < view_.subtopology_count; ++s) {
    if (auto wrong = check_subtopology(s)) return wrong;
  }
  return std::nullopt;
}

std::optional<std::string> TaskPlacement::check_subtopology(std::uint32_t subtopology) {
  const bool runnable = is_runnable(subtopology);
  const bool stateful = view_.stateful[subtopology] != 0;
  const std::uint32_t end = view_.task_first[subtopology + 1];
  for (std::uint32_t task = view_.task_first[subtopology]; task < end; ++task) {
    const std::uint32_t member = active_[task];
    if (member != MUSTER_NONE) {
      if (auto wrong = check_holder(subtopology, {task, member})) return wrong;
    } else if (runnable) {
      return name(task) + " has no active member";
    }
    const auto check_replicas = [&](const std::vector<Replica>& replicas, std::size_t& next) {
      std::optional<std::string> wrong;
      for (; !wrong && next < replicas.size() && replicas[next].task == task; ++next) {
        wrong = stateful ? check_holder(subtopology, replicas[next])
                         : name(task) + " is stateless but was assigned to more than one member";
      }
      return wrong;
    };
    if (auto wrong = check_replicas(standbys_, next_standby_)) return wrong;
    if (auto wrong = check_replicas(warmups_, next_warmup_)) return wrong;
  }
  return std::nullopt;
}

std::optional<std::string> TaskPlacement::check_holder(std::uint32_t subtopology,
                                                       const Replica& holder) {
  if (!runs(holder.member, subtopology)) {
    return name(holder.task) + " was assigned to '" +
           std::string(from_abi(view_.member_ids[holder.member])) + "', which cannot run it";
  }
  const std::uint32_t process = view_.member_processes[holder.member];
  if (last_task_[process] == holder.task) {
    return name(holder.task) + " was assigned to process '" +
           std::string(from_abi(view_.process_ids[process])) + "' twice";
  }
  last_task_[process] = holder.task;
  return std::nullopt;
}

bool TaskPlacement::runs(std::uint32_t member, std::uint32_t subtopology) const {
  const std::size_t row = view_.member_topology[member];
  return view_.topology_runs[row * view_.subtopology_count + subtopology] != 0;
}

bool TaskPlacement::is_runnable(std::uint32_t subtopology) const {
  for (std::uint32_t member = 0; member < view_.member_count; ++member) {
    if (runs(member, subtopology)) return true;
  }
  return false;
}

std::uint32_t TaskPlacement::subtopology_of(std::uint32_t task) const {
  const std::span ends(view_.task_first + 1, view_.subtopology_count);
  return static_cast<std::uint32_t>(std::ranges::upper_bound(ends, task) - ends.begin());
}

std::vector<Replica> TaskPlacement::runnable(const muster_member_tasks& held) const {
  std::vector<Replica> replicas;
  for (std::uint32_t member = 0; member < view_.member_count; ++member) {
    for (std::uint32_t i = held.first[member]; i < held.first[member + 1]; ++i) {
      if (runs(member, subtopology_of(held.tasks[i]))) replicas.push_back({held.tasks[i], member});
    }
  }
  return replicas;
}

void TaskPlacement::keep_owners() {
  std::vector<Replica> candidates = runnable(view_.standby);
  candidates.insert(candidates.end(), standbys_.begin(), standbys_.end());
  // Where an owner has prevailed, the assignor's choice can still be a standby.
  for (const Replica& chosen : active_replicas()) candidates.push_back(chosen);
  for (const auto& [task, member] : runnable(view_.active)) active_[task] = member;

  std::set<std::pair<std::uint32_t, std::uint32_t>> taken;  // task and process
  for (const auto& [task, member] : active_replicas()) {
    taken.emplace(task, view_.member_processes[member]);
  }
  std::vector<std::uint32_t> counts(active_.size());
  standbys_.clear();
  warmups_.clear();
  for (const auto& [task, member] : runnable(view_.warmup)) {
    if (view_.stateful[subtopology_of(task)] != 0 && warmups_.size() < view_.num_warmup_replicas &&
        taken.emplace(task, view_.member_processes[member]).second) {
      warmups_.push_back({task, member});
    }
  }
  std::ranges::sort(warmups_);
  for (const auto& [task, member] : candidates) {
    if (view_.stateful[subtopology_of(task)] != 0 && counts[task] < view_.num_standby_replicas &&
        taken.emplace(task, view_.member_processes[member]).second) {
      ++counts[task];
      standbys_.push_back({task, member});
    }
  }
  std::ranges::sort(standbys_);
}

std::string TaskPlacement::name(std::uint32_t task) const {
  const std::uint32_t subtopology = subtopology_of(task);
  return "task " + std::string(from_abi(view_.subtopology_ids[subtopology])) + "_" +
         std::to_string(task - view_.task_first[subtopology]);
}

}  // namespace muster::host
