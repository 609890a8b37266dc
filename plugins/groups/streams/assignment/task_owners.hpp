// Which processes have which tasks of one group, assigned or still to be revoked: one that runs a
// task, any number that stand by or warm up. By process, not by member, as Kafka keeps it: the
// state directory is the process's. Owner: the group's state; written by replay only. [shard]
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "assignment/tasks.hpp"

namespace muster::streams {

class TaskOwners {
 public:
  // NULL: nobody runs it.
  [[nodiscard]] const std::string* runs(const TaskId& task) const;
  [[nodiscard]] bool runs(const TaskId& task, std::string_view process_id) const;
  [[nodiscard]] bool stands_by(const TaskId& task, std::string_view process_id) const;
  [[nodiscard]] bool warms_up(const TaskId& task, std::string_view process_id) const;

  // The last one to run a task is the one that counts.
  void add(const HeldTasks& tasks, const std::string& process_id);
  // Of what another process runs by now nothing is taken away.
  void remove(const HeldTasks& tasks, std::string_view process_id);

 private:
  using Processes = std::vector<std::string>;
  struct Owners {
    std::optional<std::string> active;
    Processes standby;
    Processes warmup;

    [[nodiscard]] bool empty() const { return !active && standby.empty() && warmup.empty(); }
  };

  void add_to(const Tasks& tasks, Processes Owners::* role, const std::string& process_id);
  void remove_from(const Tasks& tasks, Processes Owners::* role, std::string_view process_id);
  void drop_if_empty(std::map<TaskId, Owners>::iterator at);
  [[nodiscard]] bool has(const TaskId& task, Processes Owners::* role,
                         std::string_view process_id) const;

  std::map<TaskId, Owners> owners_;
};

}  // namespace muster::streams
