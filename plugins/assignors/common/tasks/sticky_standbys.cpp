// Standbys with previous owners first, as Kafka's StickyTaskAssignor places them. Any thread.
#include <tasks/sticky_standbys.hpp>

#include <algorithm>
#include <numeric>
#include <ranges>
#include <vector>

namespace muster::tasks {
namespace {

// Who had the task or a part of it and may take a standby of it, or nobody.
std::uint32_t previous_owner(const Group& group, const Placement& placement, std::uint32_t task) {
  const std::uint32_t active = placement.previous_active(task);
  if (active != nobody && !placement.holds(group.process_of[active], task) &&
      placement.is_below_quota(active)) {
    return active;
  }
  const std::uint32_t candidate = placement.pick_for_standby(task);
  return candidate != nobody && placement.is_below_quota(candidate) ? candidate : nobody;
}

using Missing = std::vector<std::uint32_t>;  // standbys, by task

// To those that had the task or a part of it. Says how many are left.
Missing keep_previous(const Group& group, Placement& placement) {
  Missing missing(group.task_count());
  for (std::uint32_t s = 0; s < group.subtopology_count(); ++s) {
    if (group.is_stateful[s] == 0) continue;
    std::fill(missing.begin() + group.subtopology_first[s],
              missing.begin() + group.subtopology_first[s + 1], group.standby_replicas);
  }
  for (const std::uint32_t task : std::views::reverse(placement.by_partition())) {
    for (std::uint32_t& left = missing[task]; left > 0; --left) {
      const std::uint32_t member = previous_owner(group, placement, task);
      if (member == nobody) break;
      placement.add_standby(task, member);
    }
  }
  return missing;
}

}  // namespace

void place_sticky_standbys(const Group& group, Placement& placement) {
  if (group.standby_replicas == 0) return;
  Missing missing = keep_previous(group, placement);
  std::vector<std::uint32_t> subtopologies(group.subtopology_count());
  std::iota(subtopologies.rbegin(), subtopologies.rend(), 0u);
  placement.rolling().put_scarce_first(subtopologies);
  for (const std::uint32_t s : subtopologies) {
    for (std::uint32_t task = group.subtopology_first[s + 1];
         task-- > group.subtopology_first[s];) {
      while (missing[task] > 0 && placement.give_standby(task)) --missing[task];
    }
  }
}

}  // namespace muster::tasks
