// A task assignor's run in flight, and who gets what in tests: the view that it was started with,
// copied as the host copies it. Tests only.
#pragma once

#include <muster/abi/task_assignor.h>
#include <muster/testing/fake_decision.hpp>
#include <muster/testing/task_collector.hpp>

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "runtime/assignors/view_copy.hpp"

namespace muster::streams {

using AssignTasks = std::function<testing::TasksAssigned(const muster_task_assignor_view&)>;

// Sticky and as even as can be, standbys on other processes: what most tests expect of an assignor.
testing::TasksAssigned evenly(const muster_task_assignor_view& view);
// Who gets what is written down: "A0:0 S0:1" by member; who is not named gets nothing.
AssignTasks dealt(std::map<std::string, std::string> tasks_of);

class TaskRun {
 public:
  TaskRun(testing::Offload task, const muster_task_assignor_view& view);
  TaskRun(TaskRun&&) = default;

  testing::Offload task;
  [[nodiscard]] const muster_task_assignor_view& view() const { return view_; }

 private:
  muster_task_assignor_view view_;
  host::ViewCopy copy_;
};

}  // namespace muster::streams
