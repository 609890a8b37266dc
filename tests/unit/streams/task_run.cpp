// A task assignor's run in flight.
#include "task_run.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "notation.hpp"

namespace muster::streams {
namespace {

class Sharing {
 public:
  explicit Sharing(const muster_task_assignor_view& view) : view_(view), load_(view.member_count) {
    const std::uint32_t tasks =
        view.subtopology_count == 0 ? 0 : view.task_first[view.subtopology_count];
    out_.active.assign(tasks, MUSTER_NONE);
    out_.standby.resize(tasks);
    out_.warmup.resize(tasks);
    quota_ = view.member_count == 0 ? 0 : (tasks + view.member_count - 1) / view.member_count;
  }

  testing::TasksAssigned run() {
    for (std::uint32_t member = 0; member < view_.member_count; ++member) {
      for (std::uint32_t i = view_.active.first[member]; i < view_.active.first[member + 1]; ++i) {
        const std::uint32_t task = view_.active.tasks[i];
        const bool is_free = out_.active[task] == MUSTER_NONE;
        if (is_free && load_[member] < quota_ && can_run(member, task)) give(task, member);
      }
    }
    for (std::uint32_t task = 0; task < out_.active.size(); ++task) {
      if (out_.active[task] == MUSTER_NONE) give(task, least_loaded(task));
    }
    for (std::uint32_t replica = 0; replica < view_.num_standby_replicas; ++replica) {
      for (std::uint32_t task = 0; task < out_.active.size(); ++task) add_standby(task);
    }
    return out_;
  }

 private:
  std::uint32_t subtopology_of(std::uint32_t task) const {
    std::uint32_t s = 0;
    while (view_.task_first[s + 1] <= task) ++s;
    return s;
  }
  bool can_run(std::uint32_t member, std::uint32_t task) const {
    return view_.topology_runs[view_.member_topology[member] * view_.subtopology_count +
                               subtopology_of(task)] != 0;
  }
  void give(std::uint32_t task, std::uint32_t member) {
    if (member == MUSTER_NONE) return;
    out_.active[task] = member;
    ++load_[member];
  }
  bool has_at_process(std::uint32_t task, std::uint32_t member) const {
    const auto is_there = [&](std::uint32_t other) {
      return other != MUSTER_NONE &&
             view_.member_processes[other] == view_.member_processes[member];
    };
    return is_there(out_.active[task]) || std::ranges::any_of(out_.standby[task], is_there);
  }
  std::uint32_t least_loaded(std::uint32_t task) const {
    std::uint32_t best = MUSTER_NONE;
    for (std::uint32_t member = 0; member < view_.member_count; ++member) {
      if (!can_run(member, task) || has_at_process(task, member)) continue;
      if (best == MUSTER_NONE || load_[member] < load_[best]) best = member;
    }
    return best;
  }
  void add_standby(std::uint32_t task) {
    if (view_.stateful[subtopology_of(task)] == 0) return;
    const std::uint32_t member = least_loaded(task);
    if (member != MUSTER_NONE) out_.standby[task].insert(member);
  }

  const muster_task_assignor_view& view_;
  std::vector<std::uint32_t> load_;
  std::uint32_t quota_ = 0;
  testing::TasksAssigned out_;
};

}  // namespace

testing::TasksAssigned evenly(const muster_task_assignor_view& view) { return Sharing(view).run(); }

AssignTasks dealt(std::map<std::string, std::string> tasks_of) {
  return [tasks_of = std::move(tasks_of)](const muster_task_assignor_view& view) {
    const auto number_of = [&](const TaskId& task) {
      std::uint32_t s = 0;
      while (testing::copy_of(view.subtopology_ids[s]) != task.subtopology) ++s;
      return view.task_first[s] + static_cast<std::uint32_t>(task.partition);
    };
    testing::TasksAssigned out;
    const std::uint32_t count = view.task_first[view.subtopology_count];
    out.active.assign(count, MUSTER_NONE);
    out.standby.resize(count);
    out.warmup.resize(count);
    for (std::uint32_t member = 0; member < view.member_count; ++member) {
      const auto found = tasks_of.find(testing::copy_of(view.member_ids[member]));
      if (found == tasks_of.end()) continue;
      const TasksByRole of = tasks(found->second);
      for (const TaskId& task : of.active) out.active[number_of(task)] = member;
      for (const TaskId& task : of.standby) out.standby[number_of(task)].insert(member);
      for (const TaskId& task : of.warmup) out.warmup[number_of(task)].insert(member);
    }
    return out;
  };
}

TaskRun::TaskRun(testing::Offload of, const muster_task_assignor_view& view)
    : task(std::move(of)),
      view_(view),
      copy_([this](auto& visit) { host::each_array(view_, visit); }) {}

}  // namespace muster::streams
