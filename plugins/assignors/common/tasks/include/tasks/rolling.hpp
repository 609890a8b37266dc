// Which members can run which tasks while an application rolls from one topology to another; all
// of them can otherwise. One run of an assignor owns it; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <tasks/group.hpp>

namespace muster::tasks {

class Rolling {
 public:
  explicit Rolling(const Group& group);

  bool can_run(std::uint32_t member, std::uint32_t task) const {
    return subtopology_of_.empty() || group_.runs(member, subtopology_of_[task]);
  }
  // Equal for tasks that the same topologies run.
  std::uint32_t kind(std::uint32_t task) const {
    return subtopology_of_.empty() ? 0 : kind_of_[subtopology_of_[task]];
  }

  // What the fewest can run comes first, so that others are there for the rest. Leaves the order
  // alone where all can run all.
  void put_scarce_first(std::span<std::uint32_t> subtopologies) const;

 private:
  const Group& group_;
  std::vector<std::uint32_t> subtopology_of_;  // by task; empty: all run all
  std::vector<std::uint32_t> kind_of_;         // by sub-topology
  std::vector<std::uint32_t> runner_count_;    // by sub-topology
};

}  // namespace muster::tasks
