// In which places the standbys of each task are: where they have the fewest tag values in common
// with what runs and copies the task already, then where they were, then where load is least. One
// run of an assignor owns it; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <tasks/placement.hpp>

#include <tasks/places.hpp>

namespace muster::rack_aware {

// By place: tasks to copy there, each as often as it has standbys there.
using TasksByPlace = std::vector<std::vector<std::uint32_t>>;

class Spread {
 public:
  // Active tasks are placed already.
  Spread(const tasks::Group& group, const Places& places, const tasks::Placement& placement);

  TasksByPlace choose();

 private:
  void choose(std::uint32_t task);
  void find_previous(std::uint32_t task);
  void find_open(std::uint32_t task);
  void take(std::uint32_t place);
  // Of the places that cost least. count() if no place can take the task.
  std::uint32_t pick();
  double load(std::uint32_t place) const { return load_[place] / member_count_[place]; }

  const tasks::Group& group_;
  const Places& places_;
  const tasks::Placement& placement_;

  std::vector<double> load_;          // by place: tasks
  std::vector<double> member_count_;  // by place
  double share_;                      // tasks a member, rounded up

  // Of the task at hand, by place: processes that could still take it, and what it has in common
  // with those that have the task.
  std::vector<std::uint32_t> open_;
  std::vector<std::uint64_t> cost_;
  std::vector<std::uint32_t> previous_;  // places, by rank
  std::uint32_t open_kind_ = UINT32_MAX;
  std::vector<std::uint32_t> able_;  // by place: processes that can run the tasks of that kind
  TasksByPlace tasks_;
};

}  // namespace muster::rack_aware
