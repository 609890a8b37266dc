// Where a group's threads, tasks and state are at the start of a run.
#pragma once

#include <muster/sdk/task_assignor.hpp>

#include <tasks/candidates.hpp>
#include <tasks/group.hpp>

#include <cstdint>
#include <ranges>
#include <span>
#include <vector>

namespace muster::task_balance {

using Indexes = std::vector<std::uint32_t>;
using tasks::nobody;

struct Layout {
  // The view has members and tasks, and every member can run every task.
  explicit Layout(const sdk::TaskView& of);

  [[nodiscard]] std::uint32_t process_of(std::uint32_t member) const {
    return member == nobody ? nobody : group.process_of[member];
  }
  [[nodiscard]] std::span<const std::uint32_t> threads(std::uint32_t process) const {
    return std::span(group.order.seats)
        .subspan(first_thread[process], first_thread[process + 1] - first_thread[process]);
  }
  [[nodiscard]] auto tasks_of(std::uint32_t subtopology) const {
    return std::views::iota(group.subtopology_first[subtopology],
                            group.subtopology_first[subtopology + 1]);
  }
  // The first member with the task's state that `accept` takes, or nobody. Its owner comes first,
  // then its standbys and warm-ups, and then those that have only reported an offset.
  [[nodiscard]] std::uint32_t find_holder(std::uint32_t task, const auto& accept) const {
    if (owners[task] != nobody && accept(owners[task])) return owners[task];
    for (const std::uint32_t member : copies.of(task)) {
      if (accept(member)) return member;
    }
    return nobody;
  }
  [[nodiscard]] std::uint32_t holder_in(std::uint32_t process, std::uint32_t task) const {
    return find_holder(task, [&](std::uint32_t member) { return process_of(member) == process; });
  }

  // Takes a process or nobody for each task, once or several times over, and returns members in
  // their place. The threads of a process get equal numbers, and keep their tasks if that allows.
  [[nodiscard]] Indexes choose_threads(const Indexes& processes) const;

  const sdk::TaskView& view;
  tasks::Group group;
  tasks::Candidates copies;
  Indexes first_thread;  // by process, and one more
  Indexes owners;        // by task: the member that runs it, or nobody
  // By task: the member that warms it up, or else its owner. A run counts moves from there, so that
  // it continues those of the last run.
  Indexes homes;
};

}  // namespace muster::task_balance
