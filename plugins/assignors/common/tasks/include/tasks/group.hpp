// A streams group as the placing of tasks sees it: everything is an index. Whoever makes it owns
// what the spans show; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include <tasks/order.hpp>

namespace muster::tasks {

inline constexpr std::uint32_t nobody = UINT32_MAX;

// Tasks of each member. Without `first` nobody has any. Tasks that are not there are skipped.
struct TaskLists {
  std::span<const std::uint32_t> first;  // members + 1
  std::span<const std::uint32_t> tasks;

  std::span<const std::uint32_t> of(std::uint32_t member) const {
    if (first.empty()) return {};
    return tasks.subspan(first[member], first[member + 1] - first[member]);
  }
};

// The offsets that members reported, beside the tasks they are of; each task once a member.
struct OffsetLists {
  TaskLists lists;
  std::span<const std::int64_t> offsets;  // as long as lists.tasks

  std::span<const std::int64_t> of(std::uint32_t member) const {
    if (lists.first.empty()) return {};
    return offsets.subspan(lists.first[member], lists.first[member + 1] - lists.first[member]);
  }
};

struct Group {
  // Sub-topologies in id order; partition p of sub-topology s is task subtopology_first[s] + p.
  std::span<const std::uint32_t> subtopology_first;  // sub-topologies + 1; empty: there are none
  std::span<const std::uint8_t> is_stateful;         // by sub-topology

  std::uint32_t process_count = 0;
  std::span<const std::uint32_t> process_of;  // by member

  // While an application rolls to another topology: topology t has sub-topology s where
  // topology_runs[t * sub-topologies + s] is 1. None: all members run all.
  std::uint32_t topology_count = 0;
  std::span<const std::uint32_t> topology_of;  // by member
  std::span<const std::uint8_t> topology_runs;

  TaskLists active;   // what members run now; of two owners of a task the last one counts
  TaskLists standby;  // what they keep a copy of now
  TaskLists warmup;   // what they restore in order to run it
  OffsetLists offsets;

  std::uint32_t standby_replicas = 0;

  // Tells equal loads apart, and the last one of several owners.
  Order order;

  std::uint32_t member_count() const { return static_cast<std::uint32_t>(process_of.size()); }
  std::uint32_t subtopology_count() const { return static_cast<std::uint32_t>(is_stateful.size()); }
  std::uint32_t task_count() const {
    return subtopology_first.empty() ? 0 : subtopology_first.back();
  }
  bool runs(std::uint32_t member, std::uint32_t subtopology) const {
    if (topology_count == 0) return true;
    return topology_runs[topology_of[member] * subtopology_count() + subtopology] != 0;
  }
};

}  // namespace muster::tasks
