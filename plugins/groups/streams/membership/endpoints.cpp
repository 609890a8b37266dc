// Partitions by endpoint. Pure, any thread.
#include "membership/endpoints.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace muster::streams {
namespace {

std::set<std::string_view> sources_of(const ConfiguredSubtopology& of) {
  std::set<std::string_view> out(of.source_topics.begin(), of.source_topics.end());
  for (const InternalTopic& topic : of.repartition_source_topics) out.insert(topic.name);
  return out;
}

template <class Entry>
std::vector<PartitionsOfTopic> partitions_of(const std::vector<Entry>& tasks,
                                             const ConfiguredTopology& topology,
                                             const PartitionCounts& existing) {
  std::vector<PartitionsOfTopic> out;
  each_subtopology(tasks, [&](std::string_view id, std::span<const Entry> of) {
    const ConfiguredSubtopology* subtopology = topology.find(id);
    if (subtopology == nullptr) return;  // of a topology that has been replaced
    for (const std::string_view topic : sources_of(*subtopology)) {
      PartitionsOfTopic one{std::string(topic), {}};
      const std::int32_t count = existing(topic).value_or(0);
      for (const Entry& task : of) {
        if (task.partition < count) one.partitions.push_back(task.partition);
      }
      if (!one.partitions.empty()) out.push_back(std::move(one));
    }
  });
  return out;
}

}  // namespace

std::vector<PartitionsOfTopic> input_partitions(const Tasks& tasks,
                                                const ConfiguredTopology& topology,
                                                const PartitionCounts& existing) {
  return partitions_of(tasks, topology, existing);
}

std::optional<EndpointPartitions> partitions_at_endpoint(const Member& member,
                                                         const ConfiguredTopology& topology,
                                                         const PartitionCounts& existing) {
  if (!member.metadata || !member.metadata->user_endpoint) return std::nullopt;
  const HeldTasks& held = member.current.assigned;
  Tasks waiting = held.standby;
  waiting.insert(waiting.end(), held.warmup.begin(), held.warmup.end());
  normalise(waiting);
  return EndpointPartitions{*member.metadata->user_endpoint,
                            partitions_of(held.active, topology, existing),
                            partitions_of(waiting, topology, existing)};
}

std::vector<EndpointPartitions> routing_table(std::span<const Member* const> members,
                                              const ConfiguredTopology& topology,
                                              const PartitionCounts& existing) {
  const auto append = [](Tasks& to, const auto& more) {
    to.insert(to.end(), more.begin(), more.end());
  };
  std::map<UserEndpoint, TasksByRole> by_endpoint;
  Tasks served;
  for (const Member* member : members) {
    if (!member->metadata || !member->metadata->user_endpoint || has_left(*member)) continue;
    const HeldTasks& held = member->current.assigned;
    TasksByRole& at = by_endpoint[*member->metadata->user_endpoint];
    append(served, held.active);
    append(at.active, held.active);
    append(at.standby, held.standby);
    append(at.standby, held.warmup);
  }
  if (by_endpoint.empty()) return {};

  normalise(served);
  const UserEndpoint nowhere{"unavailable", 0};  // the client's own name for an unknown host
  for (const ConfiguredSubtopology& of : topology.subtopologies) {
    for (TaskId task{of.id, 0}; task.partition < of.number_of_tasks; ++task.partition) {
      if (!contains(served, task)) by_endpoint[nowhere].active.push_back(task);
    }
  }
  std::vector<EndpointPartitions> out;
  for (auto& [endpoint, tasks] : by_endpoint) {
    normalise(tasks.active);
    normalise(tasks.standby);
    out.push_back({endpoint, partitions_of(tasks.active, topology, existing),
                   partitions_of(tasks.standby, topology, existing)});
  }
  return out;
}

}  // namespace muster::streams
