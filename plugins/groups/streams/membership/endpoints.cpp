// Partitions by endpoint.
#include "membership/endpoints.hpp"

#include <common/member_order.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "membership/group.hpp"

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

// The client's own name for an unknown host.
UserEndpoint unavailable_endpoint() { return {"unavailable", 0}; }

EndpointTable::Entry to_table_entry(EndpointPartitions partitions) {
  using Response = protocol::StreamsGroupHeartbeatResponse;
  Response::EndpointToPartitions message;
  message.user_endpoint = {partitions.endpoint.host, partitions.endpoint.port};
  for (const PartitionsOfTopic& of : partitions.active) {
    message.active_partitions.push_back({of.topic, of.partitions});
  }
  for (const PartitionsOfTopic& of : partitions.standby) {
    message.standby_partitions.push_back({of.topic, of.partitions});
  }
  protocol::Buffer encoded;
  {
    static_assert(Response::max_version == 1, "check that all versions encode an entry alike");
    protocol::Writer out(encoded);
    message.write(out, Response::max_version);
  }
  encoded.shrink_to_fit();
  return {std::move(partitions), std::move(encoded)};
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

void EndpointTable::outdate(std::string_view member_id) {
  // Members can come and go while nobody reads the table.
  constexpr std::size_t most_outdated = 10'000;
  if (outdated_.size() == most_outdated) *this = {};
  if (topology_serial_ != 0) outdated_.emplace(member_id);
}

void EndpointTable::follow(const Group& group, const ConfiguredTopology& topology) {
  if (topology.serial != 0 && topology.serial == topology_serial_) {
    for (const std::string& id : outdated_) put(id, group.find_member(id), topology);
    outdated_.clear();
    return;
  }
  *this = {};
  instances_.try_emplace(unavailable_endpoint());
  for (const ConfiguredSubtopology& of : topology.subtopologies) {
    servers_.emplace_back(static_cast<std::size_t>(std::max(of.number_of_tasks, 0)));
  }
  for (const auto& [id, member] : group.members()) put(id, &member, topology);
  topology_serial_ = topology.serial;
}

void EndpointTable::suppose(std::string_view member_id, const Member* member,
                            const ConfiguredTopology& topology) {
  outdated_.emplace(member_id);
  put(member_id, member, topology);
}

void EndpointTable::put(std::string_view member_id, const Member* member,
                        const ConfiguredTopology& topology) {
  const bool has_endpoint =
      member != nullptr && member->metadata && member->metadata->user_endpoint;
  auto known = threads_.find(member_id);
  if (known != threads_.end()) {
    const Member& before = known->second.member;
    if (has_endpoint && before.metadata->user_endpoint == member->metadata->user_endpoint &&
        has_left(before) == has_left(*member) &&
        before.current.assigned == member->current.assigned) {
      return;
    }
    count(before, -1, topology);
  }
  if (has_endpoint != (known != threads_.end())) kafka_order_.clear();
  if (!has_endpoint) {
    if (known != threads_.end()) threads_.erase(known);
    return;
  }
  if (known == threads_.end()) known = threads_.try_emplace(std::string(member_id)).first;
  known->second.entry.reset();
  Member& kept = known->second.member;
  kept.metadata.emplace().user_endpoint = member->metadata->user_endpoint;
  kept.current.epoch = member->current.epoch;
  kept.current.assigned = member->current.assigned;
  count(kept, 1, topology);
}

void EndpointTable::count(const Member& thread, std::int32_t by,
                          const ConfiguredTopology& topology) {
  if (has_left(thread)) return;
  const UserEndpoint& endpoint = *thread.metadata->user_endpoint;
  Instance& instance = instances_[endpoint];
  instance.entry.reset();
  if (by > 0) instance.threads.insert(&thread);
  if (by < 0) instance.threads.erase(&thread);
  if (instance.threads.empty() && endpoint != unavailable_endpoint()) instances_.erase(endpoint);
  instances_.at(unavailable_endpoint()).entry.reset();
  for (const TaskId& task : thread.current.assigned.active) {
    const ConfiguredSubtopology* of = topology.find(task.subtopology);
    if (of == nullptr || task.partition < 0 || task.partition >= of->number_of_tasks) continue;
    const auto position = static_cast<std::size_t>(of - topology.subtopologies.data());
    servers_[position][static_cast<std::size_t>(task.partition)] += by;
  }
}

Tasks EndpointTable::unserved(const ConfiguredTopology& topology) const {
  Tasks out;
  for (std::size_t at = 0; at < servers_.size(); ++at) {
    for (std::size_t partition = 0; partition < servers_[at].size(); ++partition) {
      if (servers_[at][partition] != 0) continue;
      out.push_back({topology.subtopologies[at].id, static_cast<std::int32_t>(partition)});
    }
  }
  return out;
}

EndpointTable::Entries EndpointTable::by_endpoint(const ConfiguredTopology& topology,
                                                  const PartitionCounts& existing) {
  const Instance& nowhere = instances_.at(unavailable_endpoint());
  if (instances_.size() == 1 && nowhere.threads.empty()) return {};
  const auto append = [](Tasks& to, const auto& more) {
    to.insert(to.end(), more.begin(), more.end());
  };
  Entries out;
  out.reserve(instances_.size());
  for (auto& [endpoint, instance] : instances_) {
    if (!instance.entry) {
      Tasks active = &instance == &nowhere ? unserved(topology) : Tasks();
      if (active.empty() && instance.threads.empty()) continue;
      Tasks standby;
      for (const Member* thread : instance.threads) {
        append(active, thread->current.assigned.active);
        append(standby, thread->current.assigned.standby);
        append(standby, thread->current.assigned.warmup);
      }
      if (!instance.threads.empty()) normalise(active);
      normalise(standby);
      instance.entry = to_table_entry({endpoint, partitions_of(active, topology, existing),
                                       partitions_of(standby, topology, existing)});
    }
    out.push_back(&*instance.entry);
  }
  return out;
}

EndpointTable::Entries EndpointTable::by_member(std::string_view last, std::size_t group_size,
                                                const ConfiguredTopology& topology,
                                                const PartitionCounts& existing) {
  if (kafka_order_.empty() || ordered_size_ != group_size) {
    kafka_order_ = groups::in_kafka_order(threads_, group_size);
    ordered_size_ = group_size;
  }
  Entries out;
  out.reserve(threads_.size());
  const auto add = [&](const Thread& thread) {
    if (!thread.entry) {
      thread.entry =
          to_table_entry(partitions_at_endpoint(thread.member, topology, existing).value());
    }
    out.push_back(&*thread.entry);
  };
  for (const auto* thread : kafka_order_) {
    if (thread->first != last) add(thread->second);
  }
  if (const auto own = threads_.find(last); own != threads_.end()) add(own->second);
  return out;
}

protocol::Buffer encode_list(const EndpointTable::Entries& entries) {
  protocol::Buffer list;
  {
    protocol::Writer out(list);
    out.write_uvarint(static_cast<std::uint32_t>(entries.size() + 1));
  }
  std::size_t size = list.size();
  for (const EndpointTable::Entry* entry : entries) size += entry->encoded.size();
  list.reserve(size);
  for (const EndpointTable::Entry* entry : entries) {
    list.insert(list.end(), entry->encoded.begin(), entry->encoded.end());
  }
  return list;
}

}  // namespace muster::streams
