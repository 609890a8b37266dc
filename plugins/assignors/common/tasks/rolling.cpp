// Sub-topologies by the topologies that have them. Any thread.
#include <tasks/rolling.hpp>

#include <algorithm>
#include <map>

namespace muster::tasks {

Rolling::Rolling(const Group& group) : group_(group) {
  if (group.topology_count == 0) return;
  const std::uint32_t subtopologies = group.subtopology_count();
  subtopology_of_.reserve(group.task_count());
  std::map<std::vector<std::uint8_t>, std::uint32_t> kinds;
  for (std::uint32_t s = 0; s < subtopologies; ++s) {
    subtopology_of_.resize(group.subtopology_first[s + 1], s);
    std::vector<std::uint8_t> running;
    for (std::uint32_t t = 0; t < group.topology_count; ++t) {
      running.push_back(group.topology_runs[t * subtopologies + s]);
    }
    const auto next = static_cast<std::uint32_t>(kinds.size());
    kind_of_.push_back(kinds.emplace(std::move(running), next).first->second);
  }
  runner_count_.resize(subtopologies);
  for (std::uint32_t m = 0; m < group.member_count(); ++m) {
    for (std::uint32_t s = 0; s < subtopologies; ++s) runner_count_[s] += group.runs(m, s) ? 1 : 0;
  }
}

void Rolling::put_scarce_first(std::span<std::uint32_t> subtopologies) const {
  if (runner_count_.empty()) return;
  std::ranges::stable_sort(subtopologies, {}, [&](std::uint32_t s) { return runner_count_[s]; });
}

}  // namespace muster::tasks
