#include "author/offline/group_size.hpp"

#include "author/offline/group_file.hpp"

#include <base/topic_balance.hpp>

#include <algorithm>
#include <format>

namespace muster::host::offline {
namespace group_size {
namespace {

constexpr std::int64_t mib = 1 << 20;
// The estimated memory of an entry of a map, with its part of the view.
constexpr std::int64_t entry_bytes = 200;

// The members of the group, and those that join it later.
std::vector<const Member*> all_members(const Group& group) {
  std::vector<const Member*> all;
  all.reserve(group.members.size());
  for (const Member& member : group.members) all.push_back(&member);
  for (const Step& step : group.steps) {
    if (step.change == Change::join) all.push_back(&step.member);
  }
  for (const TimedEvent& event : group.events) {
    if (event.kind == TimedEvent::Kind::join) all.push_back(&event.member);
  }
  return all;
}

std::int64_t bytes_of(const Names& names) {
  std::int64_t bytes = 0;
  for (const std::string& name : names) bytes += std::ssize(name);
  return bytes;
}

// It leaves out the holdings, which count as placements, and the subscription, which is shared.
std::int64_t bytes_of(const Member& member) {
  std::size_t bytes = sizeof member + member.id.size() + member.user_data.size();
  for (const auto* text : {&member.instance_id, &member.rack, &member.client_id,
                           &member.client_host, &member.process}) {
    if (*text) bytes += (*text)->size();
  }
  for (const auto& [key, value] : member.tags) bytes += entry_bytes + key.size() + value.size();
  for (const TaskOffsets* offsets : {&member.task_offsets, &member.task_end_offsets}) {
    for (const auto& [task, offset] : *offsets) bytes += entry_bytes + task.first.size();
  }
  return static_cast<std::int64_t>(bytes);
}

// Members that share partitions, and differ in their topics, each get a partition of each topic.
// Returns the number of these placements, and the bytes of their topics' names.
std::pair<std::int64_t, std::int64_t> shared_placements(const Group& group,
                                                        const std::vector<const Member*>& members) {
  std::map<const Names*, std::int64_t> subscribers;
  for (const Member* member : members) {
    // A list of all topics is the same as none.
    const bool has_all = !member->topics || member->topics->size() == group.topics.size();
    ++subscribers[has_all ? nullptr : member->topics.get()];
  }
  if (group.type != GroupType::share || subscribers.size() < 2) return {};
  Names all;
  for (const auto& [name, topic] : group.topics) all.push_back(name);
  std::pair<std::int64_t, std::int64_t> sums;
  for (const auto& [names, count] : subscribers) {
    const Names& topics = names == nullptr ? all : *names;
    sums.first += count * std::ssize(topics);
    sums.second += count * bytes_of(topics);
  }
  return sums;
}

}  // namespace
}  // namespace group_size

void FileSize::add_group(const Group& group) {
  using group_size::bytes_of;
  using group_size::entry_bytes;
  const auto members = group_size::all_members(group);
  const std::int64_t standbys =
      std::clamp<std::int64_t>(std::ssize(members) - 1, 0, group.settings.num_standby_replicas);
  auto [placements, names] = group_size::shared_placements(group, members);
  std::int64_t racks = 0;
  std::int64_t longest_topic = 0;
  input_bytes_ = std::ssize(group.memo) + std::ssize(group.id);
  for (const auto& [name, topic] : group.topics) {
    const std::int64_t copies = topic.size * (1 + (topic.stateful ? standbys : 0));
    placements += copies;
    names += copies * std::ssize(name);
    longest_topic = std::max<std::int64_t>(longest_topic, std::ssize(name));
    for (std::uint32_t p = 0; p < topic.size && !topic.racks.empty(); ++p) {
      const Names& its = topic.racks[p % topic.racks.size()];
      racks += std::ssize(its);
      names += bytes_of(its);
    }
    input_bytes_ +=
        entry_bytes * (4 + std::ssize(topic.source_topics)) + bytes_of(topic.source_topics);
  }
  for (const Names* list : subscribed_lists(group.members))
    input_bytes_ += std::ssize(*list) * std::int64_t{sizeof(std::uint32_t)};
  input_bytes_ += entry_bytes * (placements + racks / 4) + names;
  std::int64_t longest_id = 0;
  for (const Member* member : members) {
    longest_id = std::max<std::int64_t>(longest_id, std::ssize(member->id));
    input_bytes_ += bytes_of(*member);
  }
  placements_ += placements;
  replica_racks_ += racks;
  name_bytes_ += names + placements * longest_id;
  const auto listed = std::min(group.topics.size(), std::size_t{base::TopicBalances::max_listed});
  run_name_bytes_ = static_cast<std::int64_t>(listed) * longest_topic;
}

void FileSize::add_run(const Event& event) {
  ++runs_;
  name_bytes_ += run_name_bytes_ + std::ssize(event.member);
  if (keeps_inputs_) kept_bytes_ += input_bytes_;
}

std::string FileSize::excess() const {
  if (runs_ > max_runs) return std::format("the steps need more than {} runs", max_runs);
  if (placements_ > max_placements) {
    return std::format(
        "a file has at most {} partitions or tasks, counting standbys and each member that shares "
        "a partition, but this one has {}",
        max_placements, placements_);
  }
  if (replica_racks_ > max_replica_racks) {
    return std::format("all partitions together have at most {} racks, but these have {}",
                       max_replica_racks, replica_racks_);
  }
  if (name_bytes_ > max_expanded_name_mib * group_size::mib) {
    return std::format(
        "the names of topics, members and racks take more than {} MiB when they are repeated for "
        "each partition and run; shorten them",
        max_expanded_name_mib);
  }
  if (kept_bytes_ > max_kept_input_mib * group_size::mib) {
    return std::format(
        "--repeat keeps the input of every run, and these take more than {} MiB; use fewer steps "
        "or a smaller group",
        max_kept_input_mib);
  }
  return {};
}

}  // namespace muster::host::offline
