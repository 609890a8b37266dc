#include "side_calls.hpp"

#include <algorithm>

#include <common/embedded_protocol.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include "empty_assignment.hpp"

namespace muster::upstream_offsets {
namespace {

std::optional<std::string_view> unless_empty(std::string_view text) {
  return text.empty() ? std::nullopt : std::optional{text};
}

ListedMember& add_member(const auto& member, std::optional<std::string_view> instance, Survey& to) {
  return to.group.members[std::string{member.member_id}] = {
             .instance = std::string{instance.value_or("")},
             .client = sdk::text(member.client_id, " at ", member.client_host)};
}

void add_group(const protocol::DescribeGroupsResponse::DescribedGroup& group, Survey& to) {
  to.classic_protocol = group.protocol_data;
  to.placeholder = upstream::placeholder_of(group);
  if (!group.protocol_type.empty() && group.protocol_type != "consumer") {
    to.finding = refusal("The group has the protocol type '", group.protocol_type,
                         "', and only groups of consumers can move.");
  }
  for (const auto& member : group.members) {
    add_member(member, member.group_instance_id, to);
    if (const auto subscription = protocol::read_any_subscription(member.member_metadata)) {
      for (const std::string_view topic : subscription->topics) to.topics.emplace(topic);
    }
    if (group.group_state == "Stable" && group.protocol_data == "stream" &&
        !empty_assignment({group.protocol_type, group.protocol_data, member.member_metadata})) {
      to.finding = refusal("Muster cannot make this version of Kafka Streams give up its tasks.");
    }
  }
}

void add_group(const protocol::ConsumerGroupDescribeResponse::DescribedGroup& group, Survey& to) {
  for (const auto& member : group.members) {
    ListedMember& listed = add_member(member, member.instance_id, to);
    if (member.member_type != 0) listed.speaks = GroupProtocol::consumer;
    listed.epoch = member.member_epoch;
    listed.is_assigned = !member.assignment.topic_partitions.empty();
    for (const auto& topic : member.assignment.topic_partitions) {
      listed.assignment.push_back({topic.partitions, topic.topic_id});
      to.topics.emplace(topic.topic_name);
    }
  }
}

void add_group(const protocol::StreamsGroupDescribeResponse::DescribedGroup& group, Survey& to) {
  for (const auto& member : group.members) {
    ListedMember& listed = add_member(member, member.instance_id, to);
    if (!member.is_classic) listed.speaks = GroupProtocol::streams;
    listed.epoch = member.member_epoch;
    listed.is_assigned = !member.assignment.active_tasks.empty();
    const auto add = [&](const auto& tasks, Assigned::Role role) {
      for (const auto& one : tasks) {
        listed.assignment.push_back({one.partitions, {}, std::string{one.subtopology_id}, role});
      }
    };
    add(member.assignment.active_tasks, Assigned::Role::active);
    add(member.assignment.standby_tasks, Assigned::Role::standby);
    add(member.assignment.warmup_tasks, Assigned::Role::warmup);
  }
  if (!group.topology || !group.topology->subtopologies) return;
  for (const auto& part : *group.topology->subtopologies) {
    for (const std::string_view topic : part.source_topics) to.topics.emplace(topic);
    for (const auto& topic : part.repartition_source_topics) to.topics.emplace(topic.name);
  }
}

void add_group(const protocol::ShareGroupDescribeResponse::DescribedGroup& group, Survey& to) {
  for (const auto& member : group.members) {
    add_member(member, std::nullopt, to).speaks = GroupProtocol::share;
  }
}

template <class Response>
Survey survey_of(const Reply& reply) {
  using enum protocol::Error;
  const auto response = reply.decode<Response>(side_version(Response::api_key));
  if (!response || response->groups.size() != 1) return {{Finding::Kind::unavailable}};
  const auto& group = response->groups.front();
  const protocol::Error error{group.error_code};
  if (retriable(error)) return {{Finding::Kind::unavailable}};
  if (error == group_id_not_found || error == unsupported_version ||
      (error == none && group.group_state == "Dead")) {
    return {{Finding::Kind::absent}};
  }
  if (error != none) {
    return {
        {Finding::Kind::unavailable,
         sdk::text("Muster's service principal cannot describe the group: ", name(error), ".")}};
  }
  Survey survey;
  survey.group.is_stable = group.group_state == "Stable" || group.members.empty();
  add_group(group, survey);
  return survey;
}

}  // namespace

SideCall describe_call(std::string_view group, GroupProtocol type) {
  switch (type) {
    case GroupProtocol::classic: return side_call(protocol::DescribeGroupsRequest{{group}});
    case GroupProtocol::consumer: return side_call(protocol::ConsumerGroupDescribeRequest{{group}});
    case GroupProtocol::streams: return side_call(protocol::StreamsGroupDescribeRequest{{group}});
    default: return side_call(protocol::ShareGroupDescribeRequest{{group}});
  }
}

Survey read_survey(GroupProtocol type, const Reply& reply) {
  switch (type) {
    case GroupProtocol::classic: return survey_of<protocol::DescribeGroupsResponse>(reply);
    case GroupProtocol::consumer: return survey_of<protocol::ConsumerGroupDescribeResponse>(reply);
    case GroupProtocol::streams: return survey_of<protocol::StreamsGroupDescribeResponse>(reply);
    default: return survey_of<protocol::ShareGroupDescribeResponse>(reply);
  }
}

SideCall heartbeat_call(std::string_view group, std::string_view id, const ListedMember& member,
                        std::string_view assignor) {
  const auto instance = unless_empty(member.instance);
  if (member.speaks == GroupProtocol::classic) {
    return side_call(protocol::HeartbeatRequest{group, member.epoch, id, instance});
  }
  if (member.speaks == GroupProtocol::streams) {
    return side_call(protocol::StreamsGroupHeartbeatRequest{
        .group_id = group, .member_id = id, .member_epoch = member.epoch, .instance_id = instance});
  }
  protocol::ConsumerGroupHeartbeatRequest request{group, id, member.epoch, instance};
  request.server_assignor = unless_empty(assignor);
  return side_call(request);
}

std::vector<SideCall> removal_calls(std::string_view group, const Description& old_side) {
  std::vector<SideCall> calls;
  protocol::LeaveGroupRequest leave{.group_id = group};
  for (const auto& [id, member] : old_side.members) {
    if (member.speaks == GroupProtocol::classic) {
      leave.members.push_back({id, unless_empty(member.instance)});
    } else {
      calls.push_back(heartbeat_call(group, id, {member.speaks, member.instance, {}, -1}));
    }
  }
  if (!leave.members.empty()) calls.push_back(side_call(leave));
  return calls;
}

}  // namespace muster::upstream_offsets
