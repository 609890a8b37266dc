// Which processes have which tasks. [shard]
#include "assignment/task_owners.hpp"

#include <algorithm>

namespace muster::streams {

const std::string* TaskOwners::runs(const TaskId& task) const {
  const auto found = owners_.find(task);
  if (found == owners_.end() || !found->second.active) return nullptr;
  return &*found->second.active;
}

bool TaskOwners::runs(const TaskId& task, std::string_view process_id) const {
  const std::string* owner = runs(task);
  return owner != nullptr && *owner == process_id;
}

bool TaskOwners::stands_by(const TaskId& task, std::string_view process_id) const {
  return has(task, &Owners::standby, process_id);
}

bool TaskOwners::warms_up(const TaskId& task, std::string_view process_id) const {
  return has(task, &Owners::warmup, process_id);
}

bool TaskOwners::has(const TaskId& task, Processes Owners::* role,
                     std::string_view process_id) const {
  const auto found = owners_.find(task);
  if (found == owners_.end()) return false;
  const Processes& processes = found->second.*role;
  return std::ranges::find(processes, process_id) != processes.end();
}

void TaskOwners::add(const HeldTasks& tasks, const std::string& process_id) {
  for (const ActiveTask& task : tasks.active) owners_[task].active = process_id;
  add_to(tasks.standby, &Owners::standby, process_id);
  add_to(tasks.warmup, &Owners::warmup, process_id);
}

void TaskOwners::add_to(const Tasks& tasks, Processes Owners::* role,
                        const std::string& process_id) {
  for (const TaskId& task : tasks) {
    Processes& processes = owners_[task].*role;
    if (std::ranges::find(processes, process_id) == processes.end()) {
      processes.push_back(process_id);
    }
  }
}

void TaskOwners::remove(const HeldTasks& tasks, std::string_view process_id) {
  for (const ActiveTask& task : tasks.active) {
    const auto found = owners_.find(task);
    if (found == owners_.end() || found->second.active != process_id) continue;
    found->second.active.reset();
    drop_if_empty(found);
  }
  remove_from(tasks.standby, &Owners::standby, process_id);
  remove_from(tasks.warmup, &Owners::warmup, process_id);
}

void TaskOwners::remove_from(const Tasks& tasks, Processes Owners::* role,
                             std::string_view process_id) {
  for (const TaskId& task : tasks) {
    const auto found = owners_.find(task);
    if (found == owners_.end()) continue;
    std::erase(found->second.*role, process_id);
    drop_if_empty(found);
  }
}

void TaskOwners::drop_if_empty(std::map<TaskId, Owners>::iterator at) {
  if (at->second.empty()) owners_.erase(at);
}

}  // namespace muster::streams
