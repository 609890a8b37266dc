// The host's sink for a task assignor: keeps who got what, and the first broken promise. Tests
// only; one thread.
#pragma once

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::testing {

// What one run gave. `problem` is empty exactly if a host would take it.
struct TasksAssigned {
  muster_code code = MUSTER_OK;
  std::string error;                             // what the assignor said when it failed
  std::vector<std::uint32_t> active;             // by task: member index, or MUSTER_NONE
  std::vector<std::set<std::uint32_t>> standby;  // by task: members
  std::vector<std::set<std::uint32_t>> warmup;   // by task: members
  std::string problem;

  // The active tasks of a member, ascending.
  std::vector<std::uint32_t> active_of(std::uint32_t member) const {
    return where([&](std::size_t task) { return active[task] == member; });
  }
  std::vector<std::uint32_t> standby_of(std::uint32_t member) const {
    return where([&](std::size_t task) { return standby[task].count(member) != 0; });
  }
  std::vector<std::uint32_t> warmup_of(std::uint32_t member) const {
    return where([&](std::size_t task) { return warmup[task].count(member) != 0; });
  }

  bool operator==(const TasksAssigned&) const = default;

 private:
  template <class Is>
  std::vector<std::uint32_t> where(const Is& is) const {
    std::vector<std::uint32_t> out;
    for (std::uint32_t task = 0; task < active.size(); ++task) {
      if (is(task)) out.push_back(task);
    }
    return out;
  }
};

class TaskCollector {
 public:
  TaskCollector(const muster_task_assignor_view& view, TasksAssigned* out)
      : view_(view), out_(out) {
    const std::uint32_t tasks =
        view.subtopology_count == 0 ? 0 : view.task_first[view.subtopology_count];
    out_->active.assign(tasks, MUSTER_NONE);
    out_->standby.resize(tasks);
    out_->warmup.resize(tasks);
  }
  TaskCollector(const TaskCollector&) = delete;
  TaskCollector& operator=(const TaskCollector&) = delete;

  const muster_task_sink* table() const { return &table_; }

  // After the run: what can be said only of the whole.
  void check() {
    std::size_t warmups = 0;
    for (std::uint32_t s = 0; s < view_.subtopology_count; ++s) {
      bool runnable = false;
      for (std::uint32_t m = 0; m < view_.member_count; ++m) runnable |= runs(m, s);
      for (std::uint32_t task = view_.task_first[s]; task < view_.task_first[s + 1]; ++task) {
        if (runnable && out_->active[task] == MUSTER_NONE) {
          complain(name(task), "has no active member");
        }
        check(task, s);
        warmups += out_->warmup[task].size();
      }
    }
    if (warmups > view_.num_warmup_replicas && out_->problem.empty()) {
      out_->problem = "there are " + std::to_string(warmups) + " warm-ups";
    }
  }

 private:
  static TaskCollector& of(void* self) { return *static_cast<TaskCollector*>(self); }

  template <class Take>
  void each(std::uint32_t first, std::uint32_t count, const std::uint32_t* members,
            const Take& take) {
    for (std::uint32_t i = 0; i < count; ++i) {
      const std::uint64_t task = std::uint64_t{first} + i;
      const std::uint32_t member = members[i];
      if (member == MUSTER_NONE) continue;
      if (task >= out_->active.size()) {
        complain("task " + std::to_string(task), "does not exist");
      } else if (member >= view_.member_count) {
        complain(name(static_cast<std::uint32_t>(task)), "is assigned to an unknown member");
      } else {
        take(static_cast<std::uint32_t>(task), member);
      }
    }
  }
  static void active(void* self, std::uint32_t first, std::uint32_t count,
                     const std::uint32_t* members) {
    TaskCollector& sink = of(self);
    sink.each(first, count, members, [&](std::uint32_t task, std::uint32_t member) {
      if (std::exchange(sink.out_->active[task], member) == MUSTER_NONE) return;
      sink.complain(sink.name(task), "has two active members");
    });
  }
  static void standby(void* self, std::uint32_t first, std::uint32_t count,
                      const std::uint32_t* members) {
    TaskCollector& sink = of(self);
    sink.each(first, count, members, [&](std::uint32_t task, std::uint32_t member) {
      sink.replica(task, member, sink.out_->standby[task]);
    });
  }
  static void warmup(void* self, std::uint32_t first, std::uint32_t count,
                     const std::uint32_t* members) {
    TaskCollector& sink = of(self);
    sink.each(first, count, members, [&](std::uint32_t task, std::uint32_t member) {
      sink.replica(task, member, sink.out_->warmup[task]);
    });
  }
  void replica(std::uint32_t task, std::uint32_t member, std::set<std::uint32_t>& to) {
    if (!to.insert(member).second) complain(name(task), "is on one process twice");
  }

  bool runs(std::uint32_t member, std::uint32_t subtopology) const {
    const std::size_t row = view_.member_topology[member];
    return view_.topology_runs[row * view_.subtopology_count + subtopology] != 0;
  }
  void check(std::uint32_t task, std::uint32_t subtopology) {
    std::vector<std::uint32_t> members(out_->standby[task].begin(), out_->standby[task].end());
    members.insert(members.end(), out_->warmup[task].begin(), out_->warmup[task].end());
    if (!members.empty() && view_.stateful[subtopology] == 0) {
      complain(name(task), "is stateless and has a replica");
    }
    if (out_->active[task] != MUSTER_NONE) members.push_back(out_->active[task]);
    std::set<std::uint32_t> processes;
    for (const std::uint32_t member : members) {
      if (!runs(member, subtopology))
        complain(name(task), "is assigned to a member that cannot run it");
      if (!processes.insert(view_.member_processes[member]).second) {
        complain(name(task), "is on one process twice");
      }
    }
  }

  std::string name(std::uint32_t task) const {
    const std::uint32_t* first = view_.task_first;
    const auto* at = std::upper_bound(first, first + view_.subtopology_count + 1, task) - 1;
    const muster_str id = view_.subtopology_ids[at - first];
    return "task " + std::string{id.data, id.size} + "_" + std::to_string(task - *at);
  }
  void complain(const std::string& who, std::string_view what) {
    if (out_->problem.empty()) out_->problem = who + " " + std::string{what};
  }

  const muster_task_assignor_view& view_;
  TasksAssigned* out_;
  muster_task_sink table_{sizeof table_, this, &active, &standby, &warmup};
};

}  // namespace muster::testing
