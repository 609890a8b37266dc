#include "classic/translation.hpp"

#include <common/embedded_protocol.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <common/assignment_info.hpp>
#include <common/subscription_info.hpp>
#include "membership/endpoints.hpp"

namespace muster::streams {
namespace {

using TaskPartitions = std::map<ClassicTask, PartitionsByTopic>;

template <class... Parts>
std::unexpected<std::string> misfit(const Parts&... parts) {
  return std::unexpected(sdk::text(parts...));
}

// The classic protocol numbers subtopologies. The streams protocol sends that number as text.
std::optional<std::int32_t> subtopology_number(std::string_view id) {
  std::int32_t number = -1;
  std::from_chars(id.data(), id.data() + id.size(), number);
  if (number < 0 || std::to_string(number) != id) return std::nullopt;
  return number;
}

TaskId to_task_id(const ClassicTask& task) {
  return {std::to_string(task.subtopology), task.partition};
}

// A client drops an assignment that has a topic it does not subscribe to, and rejoins forever.
std::optional<std::string> check_sources(const std::vector<std::string_view>& topics,
                                         const Group& group) {
  const std::set<std::string_view> subscribed(topics.begin(), topics.end());
  for (const std::string_view topic : subscribed) {
    if (group.readers.contains(topic)) continue;
    return sdk::text("it subscribes to topic '", topic, "', which the topology does not read");
  }
  for (const auto& [topic, reader] : group.readers) {
    if (subscribed.contains(topic)) continue;
    return sdk::text("it does not subscribe to topic '", topic, "', which the topology reads");
  }
  for (const Subtopology& of : group.topology->subtopologies) {
    if (subtopology_number(of.id)) continue;
    return sdk::text("the classic protocol cannot express the subtopology id '", of.id, "'");
  }
  return std::nullopt;
}

void add_partitions(const std::vector<PartitionsOfTopic>& topics, PartitionsByTopic& into) {
  for (const PartitionsOfTopic& of : topics) {
    into[of.topic].insert(of.partitions.begin(), of.partitions.end());
  }
}

// Every endpoint gets an entry, even without partitions: a client that does not find its own
// rejoins at once. The threads of an instance share an entry.
void add_host_maps(const Group& group, const ConfiguredTopology& topology,
                   const PartitionCounts& existing, AssignmentInfo& info) {
  group.endpoint_table.follow(group, topology);
  for (const EndpointTable::Entry* entry : group.endpoint_table.by_endpoint(topology, existing)) {
    const EndpointPartitions& at = entry->partitions;
    const HostInfo host{at.endpoint.host, at.endpoint.port};
    add_partitions(at.active, info.partitions_by_host[host]);
    add_partitions(at.standby, info.standby_partitions_by_host[host]);
  }
}

protocol::Buffer enclose(const AssignmentInfo& info, const PartitionsByTopic& partitions,
                         protocol::Bytes subscription) {
  protocol::ConsumerProtocolAssignment assignment;
  for (const auto& [topic, numbers] : partitions) {
    assignment.assigned_partitions.push_back({topic, {numbers.begin(), numbers.end()}});
  }
  const protocol::Buffer user_data = info.encode();
  assignment.user_data = protocol::Bytes(user_data);
  return groups::encode_assignment(assignment, subscription);
}

}  // namespace

std::expected<Subscribed, std::string> read_subscribed(groups::ClassicMemberMetadata classic,
                                                       const Group& group) {
  if (classic.first_protocol().name != stream_protocol) {
    return misfit("it is not a Kafka Streams client");
  }
  Subscribed out;
  MemberMetadata& metadata = out.metadata;
  const auto subscription = groups::read_subscription(
      metadata.classic.emplace(std::move(classic)).first_protocol().metadata);
  if (!subscription || !subscription->user_data) return misfit("its subscription is malformed");
  const auto info = SubscriptionInfo::decode(*subscription->user_data);
  if (!info) return misfit(info.error().reason);
  if (auto why = check_sources(subscription->topics, group)) return misfit(*why);

  if (!info->endpoint.empty()) {
    const auto host = HostInfo::parse(info->endpoint);
    if (!host) return misfit("its application.server is not of the form host:port");
    metadata.user_endpoint = UserEndpoint{host->host, static_cast<std::uint16_t>(host->port)};
  }
  if (subscription->rack_id && !subscription->rack_id->empty()) {
    metadata.rack_id = std::string(*subscription->rack_id);
  }
  metadata.topology_epoch = group.topology->epoch;
  metadata.process_id = info->process_id_text();
  metadata.client_tags.insert(info->client_tags.begin(), info->client_tags.end());
  out.requests_shutdown = info->error == AssignorError::shutdown_requested;

  out.owned_generation = subscription->generation_id;
  for (const auto& owned : subscription->owned_partitions) {
    const auto reader = group.readers.find(owned.topic);
    if (reader == group.readers.end()) {
      return misfit("it owns partitions of topic '", owned.topic,
                    "', which the topology does not read");
    }
    for (const std::int32_t partition : owned.partitions) {
      out.owned.push_back({reader->second->id, partition});
    }
  }
  normalise(out.owned);
  for (const auto& [task, sum] : info->task_offset_sums) {
    // A negative sum stands for a running task or an unknown position.
    if (sum >= 0) out.offsets.push_back({to_task_id(task), sum});
  }
  normalise(out.offsets);
  return out;
}

std::expected<TasksByRole, std::string> read_assigned(protocol::Bytes assignment,
                                                      const Group& group) {
  TasksByRole out;
  if (assignment.empty()) return out;
  const auto outer = groups::read_assignment(assignment);
  if (!outer || !outer->user_data) return misfit("its assignment is malformed");
  const auto info = AssignmentInfo::decode(*outer->user_data);
  if (!info) return misfit(info.error().reason);

  std::vector<std::pair<std::string_view, std::int32_t>> partitions;
  for (const auto& of : outer->assigned_partitions) {
    for (const std::int32_t partition : of.partitions) partitions.emplace_back(of.topic, partition);
  }
  std::ranges::sort(partitions);
  if (partitions.size() != info->active_tasks.size()) {
    return misfit("its assignment has ", partitions.size(), " partitions but ",
                  info->active_tasks.size(), " active tasks");
  }
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const auto& [topic, partition] = partitions[i];
    TaskId task = to_task_id(info->active_tasks[i]);
    const auto reader = group.readers.find(topic);
    if (reader == group.readers.end() || reader->second->id != task.subtopology ||
        partition != task.partition) {
      return misfit("its task ", task.subtopology, '_', task.partition, " reads partition ",
                    partition, " of topic '", topic, "', but not in the topology");
    }
    out.active.push_back(std::move(task));
  }
  for (const auto& [task, inputs] : info->standby_tasks) out.standby.push_back(to_task_id(task));
  normalise(out.active);
  normalise(out.standby);
  return out;
}

protocol::Buffer AssignmentWriter::write(const HeldTasks& tasks, protocol::Bytes subscription,
                                         const Group* hosts) const {
  AssignmentInfo info;
  if (topology_ == nullptr) return enclose(info, {}, subscription);
  const auto add = [&](const auto& role, TaskPartitions& into) {
    for (const TaskId& task : role) {
      const auto number = subtopology_number(task.subtopology);
      const auto inputs = input_partitions({task}, *topology_, existing_);
      if (number && !inputs.empty()) add_partitions(inputs, into[{*number, task.partition}]);
    }
  };
  TaskPartitions active;
  add(tasks.active, active);
  add(tasks.standby, info.standby_tasks);
  add(tasks.warmup, info.standby_tasks);
  if (hosts != nullptr) add_host_maps(*hosts, *topology_, existing_, info);
  const PartitionsByTopic partitions = info.assign_active(active);
  return enclose(info, partitions, subscription);
}

protocol::Buffer AssignmentWriter::write_shutdown(protocol::Bytes subscription) {
  AssignmentInfo info;
  info.error = AssignorError::shutdown_requested;
  return enclose(info, {}, subscription);
}

}  // namespace muster::streams
