#include "admin/operations/group_reading.hpp"

#include "admin/operations/group_config.hpp"
#include "admin/operations/group_inspection.hpp"
#include "config/nearest_name.hpp"

#include <muster/protocol/consumer_protocol.hpp>
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include <array>
#include <limits>
#include <set>

namespace muster::host {
namespace {

using protocol::ConsumerGroupDescribeResponse;
using protocol::DescribeGroupsResponse;
using protocol::ListGroupsRequest;
using protocol::StreamsGroupDescribeResponse;

constexpr std::int16_t states_filter_version = 4;
constexpr std::int16_t types_filter_version = 5;
constexpr std::int16_t topology_description_version = 1;
constexpr auto group_not_permitted = protocol::code(protocol::Error::group_authorization_failed);

template <class Text>
std::optional<std::string> copy(const std::optional<Text>& text) {
  if (!text) return std::nullopt;
  return std::string(*text);
}

template <class Assignment>
PartitionsByTopic partitions_of(const Assignment& assignment) {
  PartitionsByTopic all;
  for (const auto& topic : assignment.topic_partitions) {
    auto& numbers = all[std::string(topic.topic_name)];
    numbers = topic.partitions;
    std::ranges::sort(numbers);
  }
  return all;
}

// What clients of the classic protocol write, if they are consumers.
PartitionsByTopic partitions_of(protocol::Bytes assignment) {
  PartitionsByTopic all;
  const auto decoded = protocol::read_assignment(assignment);
  if (!decoded) return all;
  for (const auto& topic : decoded->assigned_partitions) {
    auto& numbers = all[std::string(topic.topic)];
    numbers = topic.partitions;
    std::ranges::sort(numbers);
  }
  return all;
}

std::vector<std::string> topics_of(protocol::Bytes subscription) {
  const auto decoded = protocol::read_any_subscription(subscription);
  if (!decoded) return {};
  return {decoded->topics.begin(), decoded->topics.end()};
}

using Descriptions = std::span<GroupDescription* const>;

// Null where the response tells nothing of the group, and the description then has the reason.
template <class Response>
const auto* described_group(const Outcome<Reply<Response>>& reply, const char* api,
                            GroupDescription& description) {
  using Group = std::remove_reference_t<decltype(reply->message.groups.front())>;
  const Group* none = nullptr;
  if (!reply) {
    description.members_unknown = reply.error().what;
    return none;
  }
  const auto& groups = reply->message.groups;
  const auto group = std::ranges::find(groups, description.group.id, &Group::group_id);
  if (group == groups.end()) return none;
  description.members_error = group->error_code;
  if (group->error_code == 0) return &*group;
  description.members_unknown = kafka_failure(api, group->error_code, group->error_message).what;
  return none;
}

std::vector<std::string> names_of(const std::vector<std::string_view>& names) {
  return {names.begin(), names.end()};
}

std::vector<std::string> names_of(
    const std::vector<StreamsGroupDescribeResponse::TopicInfo>& topics) {
  std::vector<std::string> names;
  names.reserve(topics.size());
  for (const auto& topic : topics) names.emplace_back(topic.name);
  return names;
}

void add_topology(const StreamsGroupDescribeResponse::DescribedGroup& group,
                  GroupDescription& description) {
  if (!group.topology) return;
  description.topology_epoch = group.topology->epoch;
  if (!group.topology->subtopologies) return;
  for (const auto& from : *group.topology->subtopologies) {
    SubtopologyRow& row = description.subtopologies[std::string(from.subtopology_id)];
    row.source_topics = names_of(from.source_topics);
    row.repartition_source_topics = names_of(from.repartition_source_topics);
    row.repartition_sink_topics = names_of(from.repartition_sink_topics);
    row.changelog_topics = names_of(from.state_changelog_topics);
  }
  if (!group.topology_description) return;
  for (const auto& from : group.topology_description->subtopologies) {
    const auto row = description.subtopologies.find(std::string(from.subtopology_id));
    if (row == description.subtopologies.end()) continue;
    for (const auto& node : from.nodes) {
      row->second.processors.push_back({std::string(node.name), names_of(node.source_topics),
                                        copy(node.sink_topic), names_of(node.stores),
                                        names_of(node.successors)});
    }
  }
}

// What the protocols with epochs tell alike. `add_rest(row, member)` adds what they do not.
template <class Request, class Response, class AddRest>
void read_epoch_members(Client& client, Descriptions all, const char* api, AddRest add_rest) {
  constexpr bool is_streams = std::is_same_v<Response, StreamsGroupDescribeResponse>;
  Request request;
  if constexpr (is_streams) {
    request.include_topology_description =
        client.version_of<Request>() >= topology_description_version;
  }
  for (const GroupDescription* one : all) request.group_ids.emplace_back(one->group.id);
  const auto reply = client.ask_loaded<Response>(request, error_of_group<Response>);
  for (GroupDescription* one : all) {
    GroupDescription& description = *one;
    const auto* group = described_group(reply, api, description);
    if (group == nullptr) continue;
    description.group.state = group->group_state;
    description.epoch = group->group_epoch;
    description.assignment_epoch = group->assignment_epoch;
    description.assignor = std::optional<std::string_view>(group->assignor_name).value_or("");
    if constexpr (is_streams) add_topology(*group, description);
    description.members.reserve(group->members.size());
    for (const auto& member : group->members) {
      MemberRow& row = description.members.emplace_back();
      row.id = member.member_id;
      row.rack = copy(member.rack_id);
      row.client_id = member.client_id;
      row.client_host = member.client_host;
      row.epoch = member.member_epoch;
      add_rest(row, member);
    }
  }
}

void read_consumer_members(Client& client, Descriptions all) {
  const auto add_rest = [](MemberRow& row, const auto& member) {
    row.instance_id = copy(member.instance_id);
    row.topics.assign(member.subscribed_topic_names.begin(), member.subscribed_topic_names.end());
    row.regex = copy(member.subscribed_topic_regex);
    row.assigned = partitions_of(member.assignment);
    row.target = partitions_of(member.target_assignment);
    // The type is 0 for the classic protocol, and -1 if the server does not report it.
    if (member.member_type >= 0) row.classic = member.member_type == 0;
  };
  read_epoch_members<protocol::ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(
      client, all, "ConsumerGroupDescribe", add_rest);
}

void read_share_members(Client& client, Descriptions all) {
  const auto add_rest = [](MemberRow& row, const auto& member) {
    row.topics.assign(member.subscribed_topic_names.begin(), member.subscribed_topic_names.end());
    row.assigned = partitions_of(member.assignment);
  };
  read_epoch_members<protocol::ShareGroupDescribeRequest, protocol::ShareGroupDescribeResponse>(
      client, all, "ShareGroupDescribe", add_rest);
}

void read_classic_members(Client& client, Descriptions all) {
  protocol::DescribeGroupsRequest request;
  for (const GroupDescription* one : all) request.groups.emplace_back(one->group.id);
  const auto reply =
      client.ask_loaded<DescribeGroupsResponse>(request, error_of_group<DescribeGroupsResponse>);
  for (GroupDescription* one : all) {
    GroupDescription& description = *one;
    const auto* told = described_group(reply, "DescribeGroups", description);
    if (told == nullptr) continue;
    const auto& group = *told;
    description.group.state = group.group_state;
    description.assignor = group.protocol_data;
    for (const auto& member : group.members) {
      MemberRow& row = description.members.emplace_back();
      row.id = member.member_id;
      row.instance_id = copy(member.group_instance_id);
      row.client_id = member.client_id;
      row.client_host = member.client_host;
      if (group.protocol_type != "consumer") continue;
      row.topics = topics_of(member.member_metadata);
      row.assigned = partitions_of(member.member_assignment);
    }
  }
}

PartitionsByTopic tasks_of(const std::vector<StreamsGroupDescribeResponse::TaskIds>& tasks) {
  PartitionsByTopic all;
  for (const auto& of : tasks) {
    std::ranges::sort(all[std::string(of.subtopology_id)] = of.partitions);
  }
  return all;
}

TaskRows tasks_of(const StreamsGroupDescribeResponse::Assignment& assignment) {
  return {tasks_of(assignment.active_tasks), tasks_of(assignment.standby_tasks),
          tasks_of(assignment.warmup_tasks)};
}

// A client reports a negative number or the largest one for an offset that it does not know.
void add_progress(const std::vector<StreamsGroupDescribeResponse::TaskOffset>& offsets,
                  std::optional<std::int64_t> RestoreProgress::* field, MemberRow& row) {
  for (const auto& task : offsets) {
    if (task.offset < 0 || task.offset == std::numeric_limits<std::int64_t>::max()) continue;
    row.restoring[{std::string(task.subtopology_id), task.partition}].*field = task.offset;
  }
}

void read_streams_members(Client& client, Descriptions all) {
  const auto add_rest = [](MemberRow& row, const auto& member) {
    row.instance_id = copy(member.instance_id);
    row.tasks = tasks_of(member.assignment);
    row.target_tasks = tasks_of(member.target_assignment);
    row.classic = member.is_classic;
    row.process_id = member.process_id;
    add_progress(member.task_offsets, &RestoreProgress::reached, row);
    add_progress(member.task_end_offsets, &RestoreProgress::end, row);
  };
  read_epoch_members<protocol::StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(
      client, all, "StreamsGroupDescribe", add_rest);
  for (GroupDescription* description : all) {
    std::set<std::string> topics;
    for (const auto& [id, row] : description->subtopologies) {
      topics.insert(row.source_topics.begin(), row.source_topics.end());
    }
    for (MemberRow& row : description->members) row.topics.assign(topics.begin(), topics.end());
  }
}

// ListGroups leaves out the groups that the user may not describe, and those of other brokers.
std::int16_t why_unlisted(Client& client, const std::string& id) {
  if (client.is_local()) return 0;
  protocol::DescribeGroupsRequest request;
  request.groups.emplace_back(id);
  const auto reply = client.ask<DescribeGroupsResponse>(request);
  return reply ? error_of_group(reply->message) : std::int16_t{0};
}

Outcome<void> move_to_coordinator(Client& client, const std::string& id) {
  using Response = protocol::FindCoordinatorResponse;
  constexpr std::int16_t last_with_one_key = 3;
  protocol::FindCoordinatorRequest request;
  request.key = id;
  const auto reply = client.ask_loaded<Response>(
      request, [](const Response& message) { return message.error_code; }, last_with_one_key);
  if (!reply) return std::unexpected(reply.error());
  const Response& found = reply->message;
  const std::string what = "cannot reach the coordinator of group '" + id + "'";
  if (found.error_code != 0) return std::unexpected(kafka_failure(what, found.error_code));
  const client::Address address{std::string(found.host), static_cast<std::uint16_t>(found.port)};
  Outcome<void> moved;
  if (!client.has_sides()) {
    moved = client.move_to(address);
  } else if (const auto coordinator = client.broker(address)) {
    client.use_coordinator(*coordinator);  // Muster's own requests still go to the host.
  } else {
    moved = std::unexpected(coordinator.error());
  }
  if (!moved) moved.error().what.insert(0, what + ": ");
  return moved;
}

// Returns nothing if the groups have to be listed instead.
Outcome<std::optional<GroupRow>> look_up_group(Client& client, const std::string& id) {
  if (!check_changes(id, {})) return std::nullopt;
  const auto may_inspect = is_muster(client, id);
  if (!may_inspect) return std::unexpected(may_inspect.error());
  if (!*may_inspect) return std::nullopt;
  const auto found = inspect_group(client, id);
  if (found) return GroupRow{id, found->type, found->protocol_type, found->state};
  return std::nullopt;
}

}  // namespace

Outcome<std::vector<GroupRow>> read_groups(Client& client, const GroupFilter& filter) {
  ListGroupsRequest request;
  request.states_filter.assign(filter.states.begin(), filter.states.end());
  request.types_filter.assign(filter.types.begin(), filter.types.end());
  const std::int16_t version = client.version_of<ListGroupsRequest>().value_or(0);
  if ((!filter.states.empty() && version < states_filter_version) ||
      (!filter.types.empty() && version < types_filter_version)) {
    return std::unexpected(Failure{"the server is too old to filter groups"});
  }
  const auto reply = client.ask_loaded<protocol::ListGroupsResponse>(
      request, [](const protocol::ListGroupsResponse& message) { return message.error_code; });
  if (!reply) return std::unexpected(reply.error());
  if (reply->message.error_code != 0) {
    return std::unexpected(kafka_failure("cannot list groups", reply->message.error_code));
  }
  std::vector<GroupRow> groups;
  for (const auto& group : reply->message.groups) {
    groups.push_back({std::string(group.group_id), std::string(group.group_type),
                      std::string(group.protocol_type), std::string(group.group_state)});
  }
  std::ranges::sort(groups, {}, &GroupRow::id);
  return groups;
}

Outcome<bool> is_muster(Client& client, const std::string& group) {
  if (client.has_sides()) return true;
  const auto configs = describe_configs(client, ConfigResource::group, group);
  if (!configs && configs.error().code == ExitCode::unreachable) {
    return std::unexpected(configs.error());
  }
  return configs && std::ranges::any_of(*configs, [](const ConfigRow& row) {
           return row.name.ends_with(".assignor.period.ms");
         });
}

Outcome<GroupRow> find_group(Client& client, const std::string& id) {
  const auto found = look_up_group(client, id);
  if (!found) return std::unexpected(found.error());
  if (*found) return **found;
  std::vector<std::string> ids;
  for (bool has_moved = false;; has_moved = true) {
    const auto groups = read_groups(client, {});
    if (!groups) return std::unexpected(groups.error());
    const auto at = std::ranges::find(*groups, id, &GroupRow::id);
    if (at != groups->end()) return *at;
    for (const GroupRow& group : *groups) ids.push_back(group.id);
    const std::int16_t error = why_unlisted(client, id);
    const bool is_elsewhere = error == protocol::code(protocol::Error::not_coordinator);
    if (error == group_not_permitted || (is_elsewhere && has_moved)) {
      return std::unexpected(kafka_failure("cannot describe group '" + id + "'", error));
    }
    if (!is_elsewhere) break;
    if (const auto moved = move_to_coordinator(client, id); !moved) {
      return std::unexpected(moved.error());
    }
  }
  return std::unexpected(Failure{"there is no group '" + id + "'" + did_you_mean(id, ids)});
}

Outcome<void> follow_relayed_group(Client& client, const std::string& id) {
  if (!client.has_sides() || why_unlisted(client, id) != code_of(Error::not_coordinator)) return {};
  return move_to_coordinator(client, id);
}

Outcome<GroupDescription> describe_members(Client& client, const GroupRow& group) {
  GroupDescription description;
  description.group = group;
  read_members(client, description);
  if (description.members_unknown.empty()) return description;
  return std::unexpected(Failure{description.members_unknown});
}

void read_members(Client& client, GroupDescription& description) {
  read_members(client, std::array{&description});
}

void read_members(Client& client, std::span<GroupDescription* const> batch) {
  std::map<std::string, std::vector<GroupDescription*>> by_type;
  for (GroupDescription* one : batch) by_type[one->group.type].push_back(one);
  for (const auto& [type, all] : by_type) {
    if (type == "consumer") {
      read_consumer_members(client, all);
    } else if (type == "streams") {
      read_streams_members(client, all);
    } else if (type == "share") {
      read_share_members(client, all);
    } else {
      // Other protocols can serve DescribeGroups too. For one that does not, the error is shown.
      read_classic_members(client, all);
    }
  }
  for (GroupDescription* one : batch) std::ranges::sort(one->members, {}, &MemberRow::id);
}

}  // namespace muster::host
