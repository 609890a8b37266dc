#include "author/offline/coverage.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host::offline {
namespace {

std::string_view process_of(const Member& member) {
  return member.process ? *member.process : member.id;
}

// The number of processes that can take each topic or sub-topology. Outside streams groups, each
// member is a process.
std::map<std::string_view, std::int64_t> process_counts(const Group& group) {
  std::set<std::string_view> of_all;
  for (const Member& member : group.members) {
    if (!member.topics) of_all.insert(process_of(member));
  }
  std::map<std::string_view, std::set<std::string_view>> others;
  for (const Member& member : group.members) {
    if (of_all.contains(process_of(member))) continue;
    for (const std::optional<Names>* names : {&member.topics, &member.matched}) {
      if (!*names) continue;
      for (const std::string& name : **names) others[name].insert(process_of(member));
    }
  }
  std::map<std::string_view, std::int64_t> counts;
  for (const auto& [name, topic] : group.topics) {
    counts[name] = std::ssize(of_all) + std::ssize(others[name]);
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
  for (const auto& [name, topic] : group.topics) {
    const std::int64_t processes = counts.at(name);
    const std::int64_t size = topic.size;
    if (processes > 0 || group.type == GroupType::streams) in_view += size;
    if (processes == 0) continue;
    coverage.assignable += size - std::ssize(topic.unassignable);
    const std::int64_t replicas = topic.stateful ? group.settings.num_standby_replicas : 0;
    coverage.standbys_wanted += size * replicas;
    coverage.standbys_possible += size * std::min(replicas, processes - 1);
  }
  coverage.left_out = effect.unassigned - (in_view - coverage.assignable);
  for (const Holdings& holdings : effect.holdings) {
    for (const auto& [name, tasks] : holdings.standby) coverage.standbys += std::ssize(tasks);
  }
  return coverage;
}

std::optional<std::int32_t> leader_rack_percent(const Group& group, const Effect& effect) {
  std::int64_t all = 0;
  std::int64_t local = 0;
  bool is_known = false;
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    const std::optional<std::string>& rack = group.members[m].rack;
    for (const auto& [name, partitions] : effect.holdings[m].assigned) {
      all += std::ssize(partitions);
      const auto& leaders = group.topics.at(name).leader_racks;
      if (!rack || leaders.empty()) continue;
      for (const std::int32_t partition : partitions) {
        const auto& leader = leaders[static_cast<std::size_t>(partition) % leaders.size()];
        is_known = is_known || leader.has_value();
        if (leader == rack) ++local;
      }
    }
  }
  if (!is_known || all == 0) return std::nullopt;
  return static_cast<std::int32_t>(100 * local / all);
}

std::optional<FirstStep> first_step_of(const Group& group, const Effect& effect) {
  if (group.type != GroupType::streams || group.settings.num_warmup_replicas == 0) {
    return std::nullopt;
  }
  const auto index_of = [&](const std::string& id) {
    const auto at = std::ranges::lower_bound(group.members, id, {}, &Member::id);
    return static_cast<std::size_t>(at - group.members.begin());
  };
  const std::set<ProcessTask> caught_up = caught_up_tasks(group);
  std::vector<std::int32_t> counts = effect.after;
  std::int64_t waiting = 0;
  for (const Move& move : effect.moves) {
    if (move.from.empty() || move.to.empty() || !group.topics.at(move.topic).stateful) continue;
    const std::size_t from = index_of(move.from);
    const std::size_t to = index_of(move.to);
    const Member& owner = group.members[from];
    const std::string_view process = process_of(group.members[to]);
    if (owner.topics && !std::ranges::binary_search(*owner.topics, move.topic)) continue;
    if (process == process_of(owner)) continue;
    if (caught_up.contains({process, {move.topic, move.partition}})) continue;
    ++counts[from];
    --counts[to];
    ++waiting;
  }
  if (waiting == 0) return std::nullopt;
  const auto [fewest, most] = std::ranges::minmax(counts);
  return FirstStep{std::ssize(effect.moves) - waiting, waiting, {fewest, most}};
}

}  // namespace muster::host::offline
