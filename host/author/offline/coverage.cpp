#include "author/offline/coverage.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace muster::host::offline {
namespace {

std::string_view process_of(const Member& member) {
  return member.process ? *member.process : member.id;
}

// The number of processes that can take each topic or sub-topology, in the order of their names.
// Outside streams groups, each member is a process.
std::vector<std::int64_t> process_counts(const Group& group) {
  using Lists = std::set<const Names*>;  // Null stands for all topics.
  std::unordered_map<std::string_view, Lists> by_process;
  for (const Member& member : group.members) {
    Lists& lists = by_process[process_of(member)];
    lists.insert(member.topics.get());
    if (member.matched) lists.insert(member.matched.get());
  }
  std::map<Lists, std::int64_t> processes;
  for (auto& [process, lists] : by_process) ++processes[std::move(lists)];
  struct Tally {
    std::int64_t count = 0;
    const Lists* last = nullptr;  // A topic can be in several lists of a process.
  };
  std::unordered_map<std::string_view, Tally> tallies;
  std::int64_t of_all = 0;
  for (const auto& [lists, count] : processes) {
    if (lists.contains(nullptr)) {
      of_all += count;
      continue;
    }
    for (const Names* names : lists) {
      for (const std::string& name : *names) {
        Tally& tally = tallies[name];
        if (std::exchange(tally.last, &lists) != &lists) tally.count += count;
      }
    }
  }
  std::vector<std::int64_t> counts;
  for (const auto& [name, topic] : group.topics) {
    const auto tally = tallies.find(name);
    counts.push_back(of_all + (tally == tallies.end() ? 0 : tally->second.count));
  }
  return counts;
}

using ProcessTask = std::pair<std::string_view, TaskOffsets::key_type>;

std::set<ProcessTask> caught_up_tasks(const Group& group) {
  constexpr std::int64_t unknown = INT64_MAX;  // as a client reports it
  std::set<ProcessTask> tasks;
  for (const Member& member : group.members) {
    for (const auto& [task, offset] : member.task_offsets) {
      const auto end = member.task_end_offsets.find(task);
      if (end == member.task_end_offsets.end() || end->second == unknown || offset == unknown) {
        continue;
      }
      const auto lag = static_cast<std::uint64_t>(end->second) - static_cast<std::uint64_t>(offset);
      if (end->second < offset ||
          std::cmp_less_equal(lag, group.settings.acceptable_recovery_lag)) {
        tasks.emplace(process_of(member), task);
      }
    }
  }
  return tasks;
}

}  // namespace

Coverage& Coverage::operator+=(const Coverage& other) {
  assignable += other.assignable;
  left_out += other.left_out;
  standbys += other.standbys;
  standbys_wanted += other.standbys_wanted;
  standbys_possible += other.standbys_possible;
  return *this;
}

Coverage coverage_of(const Group& group, const Effect& effect) {
  Coverage coverage;
  std::int64_t in_view = 0;
  const auto counts = process_counts(group);
  for (auto count = counts.begin(); const auto& [name, topic] : group.topics) {
    const std::int64_t processes = *count++;
    const std::int64_t size = topic.size;
    if (processes > 0 || group.type == GroupType::streams) in_view += size;
    if (processes == 0) continue;
    coverage.assignable += size - std::ssize(topic.unassignable);
    const std::int64_t replicas = topic.stateful ? group.settings.num_standby_replicas : 0;
    coverage.standbys_wanted += size * replicas;
    coverage.standbys_possible += size * std::min(replicas, processes - 1);
  }
  coverage.left_out = effect.unassigned - (in_view - coverage.assignable);
  for (const auto& tasks : effect.placement[1]) coverage.standbys += std::ssize(tasks);
  return coverage;
}

std::optional<std::int32_t> leader_rack_percent(const GroupView& view, const Effect& effect) {
  const Group& group = view.group();
  const auto has_leaders = [](const auto& entry) { return !entry.second.leader_racks.empty(); };
  if (std::ranges::none_of(group.topics, has_leaders)) return std::nullopt;
  const Numbering& numbering = view.numbering();
  std::vector<const std::string*> leaders;  // by number; null if it is unknown
  for (const std::string& name : numbering.names) {
    const Topic& topic = group.topics.at(name);
    const auto& racks = topic.leader_racks;
    for (std::uint32_t p = 0; p < topic.size; ++p) {
      const auto* const rack = racks.empty() ? nullptr : &racks[p % racks.size()];
      leaders.push_back(rack != nullptr && rack->has_value() ? &**rack : nullptr);
    }
  }
  std::int64_t all = 0;
  std::int64_t local = 0;
  bool is_known = false;
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    const std::optional<std::string>& rack = group.members[m].rack;
    for (const std::uint32_t number : effect.placement[0][m]) {
      ++all;
      if (!rack || leaders[number] == nullptr) continue;
      is_known = true;
      if (*leaders[number] == *rack) ++local;
    }
  }
  if (!is_known || all == 0) return std::nullopt;
  return static_cast<std::int32_t>(100 * local / all);
}

std::optional<FirstStep> first_step_of(const GroupView& view, const Effect& effect) {
  const Group& group = view.group();
  if (group.type != GroupType::streams || group.settings.num_warmup_replicas == 0) {
    return std::nullopt;
  }
  const std::set<ProcessTask> caught_up = caught_up_tasks(group);
  std::vector<std::int32_t> counts = effect.after;
  std::int64_t waiting = 0;
  for (const auto [unit, from, to] : effect.moves) {
    const auto [topic, partition] = view.numbering().unit(unit);
    if (from == MUSTER_NONE || to == MUSTER_NONE || !group.topics.at(topic).stateful) continue;
    const Member& owner = group.members[from];
    const std::string_view process = process_of(group.members[to]);
    if (owner.topics && !std::ranges::binary_search(*owner.topics, topic)) continue;
    if (process == process_of(owner)) continue;
    if (caught_up.contains({process, {topic, partition}})) continue;
    ++counts[from];
    --counts[to];
    ++waiting;
  }
  if (waiting == 0) return std::nullopt;
  const auto [fewest, most] = std::ranges::minmax(counts);
  return FirstStep{std::ssize(effect.moves) - waiting, waiting, {fewest, most}};
}

}  // namespace muster::host::offline
