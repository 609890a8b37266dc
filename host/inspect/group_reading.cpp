#include "inspect/group_reading.hpp"

#include "config/nearest_name.hpp"
#include "inspect/log_offsets.hpp"

#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

namespace muster::host {
namespace {

using protocol::ConsumerGroupDescribeResponse;
using protocol::DescribeGroupsResponse;
using protocol::ListGroupsRequest;
using protocol::OffsetFetchResponse;
using protocol::StreamsGroupDescribeResponse;

constexpr std::int16_t states_filter_version = 4;
constexpr std::int16_t types_filter_version = 5;
constexpr std::int16_t groups_version = 8;  // from which OffsetFetch takes groups
constexpr std::int16_t newest_by_name = 9;  // the last one that names topics instead of their ids
constexpr std::int64_t no_offset = -1;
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
  const auto decoded = protocol::decode_value<protocol::ConsumerProtocolAssignment>(assignment);
  if (!decoded) return all;
  for (const auto& topic : decoded->assigned_partitions) {
    auto& numbers = all[std::string(topic.topic)];
    numbers = topic.partitions;
    std::ranges::sort(numbers);
  }
  return all;
}

std::vector<std::string> topics_of(protocol::Bytes subscription) {
  const auto decoded = protocol::decode_value<protocol::ConsumerProtocolSubscription>(subscription);
  if (!decoded) return {};
  return {decoded->topics.begin(), decoded->topics.end()};
}

// The one group of an answer that describes some; null where it tells nothing of the group, and the
// description then has the reason.
template <class Response>
const auto* described_group(const Outcome<Reply<Response>>& reply, const char* api,
                            GroupDescription& description) {
  using Group = std::remove_reference_t<decltype(reply->message.groups.front())>;
  const Group* none = nullptr;
  if (!reply) {
    description.members_unknown = reply.error().what;
    return none;
  }
  if (reply->message.groups.empty()) return none;
  const Group& group = reply->message.groups.front();
  if (group.error_code == 0) return &group;
  description.members_unknown = kafka_failure(api, group.error_code, group.error_message).what;
  return none;
}

template <class Response>
std::int16_t error_of_group(const Response& message) {
  return message.groups.empty() ? std::int16_t{0} : message.groups.front().error_code;
}

// What the protocols with epochs tell alike. `add_rest(row, member, group)` adds what they do not.
template <class Request, class Response, class AddRest>
void read_epoch_members(Client& client, GroupDescription& description, const char* api,
                        AddRest add_rest) {
  Request request;
  request.group_ids.emplace_back(description.group.id);
  const auto reply = client.ask_loaded<Response>(request, error_of_group<Response>);
  const auto* group = described_group(reply, api, description);
  if (group == nullptr) return;
  description.group.state = group->group_state;
  description.epoch = group->group_epoch;
  description.assignment_epoch = group->assignment_epoch;
  description.assignor = std::optional<std::string_view>(group->assignor_name).value_or("");
  for (const auto& member : group->members) {
    MemberRow& row = description.members.emplace_back();
    row.id = member.member_id;
    row.rack = copy(member.rack_id);
    row.client_id = member.client_id;
    row.client_host = member.client_host;
    row.epoch = member.member_epoch;
    add_rest(row, member, *group);
  }
}

void read_consumer_members(Client& client, GroupDescription& description) {
  const auto add_rest = [](MemberRow& row, const auto& member, const auto&) {
    row.instance_id = copy(member.instance_id);
    row.topics.assign(member.subscribed_topic_names.begin(), member.subscribed_topic_names.end());
    row.regex = copy(member.subscribed_topic_regex);
    row.assigned = partitions_of(member.assignment);
    row.target = partitions_of(member.target_assignment);
  };
  read_epoch_members<protocol::ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(
      client, description, "ConsumerGroupDescribe", add_rest);
}

void read_share_members(Client& client, GroupDescription& description) {
  const auto add_rest = [](MemberRow& row, const auto& member, const auto&) {
    row.topics.assign(member.subscribed_topic_names.begin(), member.subscribed_topic_names.end());
    row.assigned = partitions_of(member.assignment);
  };
  read_epoch_members<protocol::ShareGroupDescribeRequest, protocol::ShareGroupDescribeResponse>(
      client, description, "ShareGroupDescribe", add_rest);
}

void read_classic_members(Client& client, GroupDescription& description) {
  protocol::DescribeGroupsRequest request;
  request.groups.emplace_back(description.group.id);
  const auto reply =
      client.ask_loaded<DescribeGroupsResponse>(request, error_of_group<DescribeGroupsResponse>);
  const auto* told = described_group(reply, "DescribeGroups", description);
  if (told == nullptr) return;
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

PartitionsByTopic tasks_of(const std::vector<StreamsGroupDescribeResponse::TaskIds>& tasks) {
  PartitionsByTopic all;
  for (const auto& of : tasks) all[std::string(of.subtopology_id)] = of.partitions;
  return all;
}

TaskRows tasks_of(const StreamsGroupDescribeResponse::Assignment& assignment) {
  return {tasks_of(assignment.active_tasks), tasks_of(assignment.standby_tasks),
          tasks_of(assignment.warmup_tasks)};
}

std::vector<std::string> source_topics(const StreamsGroupDescribeResponse::DescribedGroup& group) {
  std::vector<std::string> all;
  if (!group.topology || !group.topology->subtopologies) return all;
  for (const auto& of : *group.topology->subtopologies) {
    all.insert(all.end(), of.source_topics.begin(), of.source_topics.end());
  }
  std::ranges::sort(all);
  const auto repeated = std::ranges::unique(all);
  all.erase(repeated.begin(), repeated.end());
  return all;
}

void read_streams_members(Client& client, GroupDescription& description) {
  const auto add_rest = [](MemberRow& row, const auto& member, const auto& group) {
    row.instance_id = copy(member.instance_id);
    row.topics = source_topics(group);
    row.tasks = tasks_of(member.assignment);
    row.target_tasks = tasks_of(member.target_assignment);
  };
  read_epoch_members<protocol::StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(
      client, description, "StreamsGroupDescribe", add_rest);
}

// Committed offsets, and the partitions that somebody has without one.
using OffsetRows = std::map<std::pair<std::string, std::int32_t>, OffsetRow>;

OffsetRow& row_at(OffsetRows& rows, const std::string& topic, std::int32_t partition) {
  OffsetRow& row = rows[{topic, partition}];
  row.topic = topic;
  row.partition = partition;
  return row;
}

Outcome<OffsetRows> committed_offsets(Client& client, const std::string& id) {
  protocol::OffsetFetchRequest request;
  auto& group = request.groups.emplace_back();
  group.group_id = id;
  group.topics = std::nullopt;
  const auto version = client.version_of<protocol::OffsetFetchRequest>(newest_by_name);
  if (!version || *version < groups_version) {
    return std::unexpected(Failure{"the host is too old to list all offsets of a group"});
  }
  const auto reply = client.ask_loaded<OffsetFetchResponse>(
      request, error_of_group<OffsetFetchResponse>, newest_by_name);
  if (!reply) return std::unexpected(reply.error());
  OffsetRows rows;
  for (const auto& told : reply->message.groups) {
    if (told.error_code != 0) return std::unexpected(kafka_failure("OffsetFetch", told.error_code));
    for (const auto& topic : told.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != 0 || partition.committed_offset == no_offset) continue;
        OffsetRow& row = row_at(rows, std::string(topic.name), partition.partition_index);
        row.committed = partition.committed_offset;
        row.metadata = partition.metadata.value_or("");
      }
    }
  }
  return rows;
}

// Of a share group: all below its start offset is done with.
Outcome<OffsetRows> start_offsets(Client& client, const std::string& id) {
  using Response = protocol::DescribeShareGroupOffsetsResponse;
  protocol::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({id, std::nullopt});
  const auto reply = client.ask_loaded<Response>(request, error_of_group<Response>);
  if (!reply) return std::unexpected(reply.error());
  OffsetRows rows;
  for (const auto& told : reply->message.groups) {
    if (told.error_code != 0) {
      return std::unexpected(kafka_failure("DescribeShareGroupOffsets", told.error_code));
    }
    for (const auto& topic : told.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != 0 || partition.start_offset == no_offset) continue;
        OffsetRow& row = row_at(rows, std::string(topic.topic_name), partition.partition_index);
        row.committed = partition.start_offset;
        if (partition.lag >= 0) row.told_lag = partition.lag;
      }
    }
  }
  return rows;
}

// ListGroups leaves out the groups that the user may not describe.
bool is_hidden_group(Client& client, const std::string& id) {
  if (client.is_local()) return false;
  protocol::DescribeGroupsRequest request;
  request.groups.emplace_back(id);
  const auto reply = client.ask<DescribeGroupsResponse>(request);
  return reply && error_of_group(reply->message) == group_not_permitted;
}

}  // namespace

Outcome<std::vector<GroupRow>> read_groups(Client& client, const GroupFilter& filter) {
  ListGroupsRequest request;
  request.states_filter.assign(filter.states.begin(), filter.states.end());
  request.types_filter.assign(filter.types.begin(), filter.types.end());
  const std::int16_t version = client.version_of<ListGroupsRequest>().value_or(0);
  if ((!filter.states.empty() && version < states_filter_version) ||
      (!filter.types.empty() && version < types_filter_version)) {
    return std::unexpected(Failure{"the host is too old to filter groups"});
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

Outcome<GroupRow> find_group(Client& client, const std::string& id) {
  const auto groups = read_groups(client, {});
  if (!groups) return std::unexpected(groups.error());
  const auto at = std::ranges::find(*groups, id, &GroupRow::id);
  if (at != groups->end()) return *at;
  if (is_hidden_group(client, id)) {
    return std::unexpected(
        kafka_failure("cannot describe group '" + id + "'", group_not_permitted));
  }
  std::vector<std::string> ids;
  for (const GroupRow& group : *groups) ids.push_back(group.id);
  return std::unexpected(Failure{"there is no group '" + id + "'" + did_you_mean(id, ids)});
}

void read_members(Client& client, GroupDescription& description) {
  const std::string type = description.group.type;
  if (type == "consumer") {
    read_consumer_members(client, description);
  } else if (type == "streams") {
    read_streams_members(client, description);
  } else if (type == "share") {
    read_share_members(client, description);
  } else {
    // Other protocols can serve DescribeGroups too. For one that does not, the error is shown.
    read_classic_members(client, description);
  }
  std::ranges::sort(description.members, {}, &MemberRow::id);
}

void read_offsets(Client& client, GroupDescription& description) {
  const GroupRow& group = description.group;
  auto rows =
      group.type == "share" ? start_offsets(client, group.id) : committed_offsets(client, group.id);
  if (!rows) {
    description.offsets_unknown = rows.error().what;
    return;
  }
  for (const MemberRow& member : description.members) {
    for (const auto& [topic, partitions] : member.assigned) {
      for (const std::int32_t partition : partitions) {
        std::string& members = row_at(*rows, topic, partition).member;
        members += (members.empty() ? "" : ",") + member.id;
      }
    }
  }
  TopicPartitions asked;
  for (const auto& [key, row] : *rows) asked[key.first].push_back(key.second);
  const auto ends = list_offsets(client, asked, latest_timestamp);
  for (auto& [key, row] : *rows) {
    if (!ends) {
      row.end = std::unexpected("not told");
    } else if (const auto at = ends->find(key); at != ends->end()) {
      row.end = at->second;
    }
    description.offsets.push_back(std::move(row));
  }
}

}  // namespace muster::host
