#include "side_calls.hpp"

#include <algorithm>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/steering.hpp>

#include "empty_assignment.hpp"

namespace muster::upstream_offsets {
namespace {

constexpr std::string_view probing_member = "muster-probe";

// The oldest version that has what a move needs.
constexpr std::int16_t side_version(std::int16_t api_key) {
  switch (api_key) {
    case protocol::api::describe_groups: return 5;
    case protocol::api::heartbeat:
    case protocol::api::leave_group: return 4;
    case protocol::api::consumer_group_describe:
    case protocol::api::share_group_describe: return 1;
    default: return 0;
  }
}

template <class Request>
SideCall side_call(const Request& request) {
  constexpr std::int16_t version = side_version(Request::api_key);
  return {Request::api_key, version, encode_message(request, version)};
}

Finding refusal(const auto&... parts) { return {Finding::Kind::refused, sdk::text(parts...)}; }

std::optional<std::string_view> unless_empty(std::string_view text) {
  return text.empty() ? std::nullopt : std::optional{text};
}

SideCall heartbeat_call(std::string_view group, std::string_view id, const ListedMember& member,
                        std::string_view assignor = {}) {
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

ListedMember& add_member(const auto& member, std::optional<std::string_view> instance, Survey& to) {
  return to.group.members[std::string{member.member_id}] = {
             .instance = std::string{instance.value_or("")},
             .client = sdk::text(member.client_id, " at ", member.client_host)};
}

void add_group(const protocol::DescribeGroupsResponse::DescribedGroup& group, Survey& to) {
  to.classic_protocol = group.protocol_data;
  if (!group.protocol_type.empty() && group.protocol_type != "consumer") {
    to.finding = refusal("The group has the protocol type '", group.protocol_type,
                         "', and only groups of consumers can move.");
  }
  for (const auto& member : group.members) {
    add_member(member, member.group_instance_id, to);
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
  }
}

void add_group(const protocol::StreamsGroupDescribeResponse::DescribedGroup& group, Survey& to) {
  for (const auto& member : group.members) {
    ListedMember& listed = add_member(member, member.instance_id, to);
    if (!member.is_classic) listed.speaks = GroupProtocol::streams;
    listed.epoch = member.member_epoch;
    listed.is_assigned = !member.assignment.active_tasks.empty();
  }
}

void add_group(const protocol::ShareGroupDescribeResponse::DescribedGroup&, Survey& to) {
  to.finding = refusal(share_refusal);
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

template <class Response>
Finding probe_finding(const Probe& probe, const Reply& reply) {
  using enum protocol::Error;
  const auto response = reply.decode<Response>(side_version(Response::api_key));
  if (!response || is_retriable(response->error_code)) return {Finding::Kind::unavailable};
  const protocol::Error error{response->error_code};
  if (error == none || error == fenced_member_epoch || rejects_member(code(error))) return {};
  const std::string_view side = probe.side == Side::muster ? "Muster" : "The upstream";
  if (error == group_authorization_failed) {
    return refusal("Muster's service principal lacks READ on the group.");
  }
  if (error == unsupported_version) {
    return refusal(side, " does not serve the ",
                   probe.speaks == GroupProtocol::streams ? "streams protocol (KIP-1071)."
                                                          : "consumer protocol (KIP-848).");
  }
  if (error == unsupported_assignor) {
    return refusal(side, " lacks the assignor '", probe.assignor, "', which a member asks for.");
  }
  return refusal(side, " would refuse the group's ", probe.is_static ? "static " : "",
                 "members with ", name(error), ".");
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

SideCall probe_call(std::string_view group, const Probe& probe) {
  const ListedMember member{.speaks = probe.speaks,
                            .instance = std::string{probe.is_static ? probing_member : ""},
                            .epoch = 1};
  return heartbeat_call(group, probing_member, member, probe.assignor);
}

Finding read_probe(const Probe& probe, const Reply& reply) {
  switch (probe.speaks) {
    case GroupProtocol::classic: return probe_finding<protocol::HeartbeatResponse>(probe, reply);
    case GroupProtocol::streams:
      return probe_finding<protocol::StreamsGroupHeartbeatResponse>(probe, reply);
    default: return probe_finding<protocol::ConsumerGroupHeartbeatResponse>(probe, reply);
  }
}

SideCall steering_call(std::string_view group) {
  return side_call(protocol::SteerGroupRequest{.group_id = group});
}

Finding read_steering(const Reply& reply) {
  if (reply.error == code(protocol::Error::network_exception)) return {};  // No plugin steers.
  const auto response = reply.decode<protocol::SteerGroupResponse>(0);
  if (!response || is_retriable(response->error_code)) return {Finding::Kind::unavailable};
  const auto state = protocol::decode<protocol::GroupSteering>(response->state, 0);
  if (!state || !is_steered(*state)) return {};
  const std::string_view other = has_reset(*state) ? "live reset" : "drain";
  return refusal("The group has a ", has_pause(*state) ? "pause" : other,
                 ", which the upstream would not keep. End it first.");
}

SideCall renewal_call(std::string_view group, std::string_view id, const ListedMember& member) {
  return heartbeat_call(group, id, member);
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
