#include "probes.hpp"

#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>
#include <muster/protocol/steering.hpp>

namespace muster::upstream_offsets {
namespace {

std::string_view side_in_sentence(const Probe& probe) {
  return probe.side == Side::muster ? "Muster" : "The upstream";
}

template <class Request>
SideCall commit_probe(std::string_view group, const Probe& probe, Request request) {
  request.group_id = group;
  request.member_id = probing_member;
  request.generation_id_or_member_epoch = 1;
  for (const std::string& topic : probe.topics) request.topics.push_back({topic, {}, {{0, 0}}});
  return side_call(request);
}

Finding steering_finding(const Reply& reply) {
  if (reply.error == code(protocol::Error::network_exception)) return {};  // No plugin steers.
  const auto response = reply.decode<protocol::SteerGroupResponse>(0);
  if (!response || is_retriable(response->error_code)) return {Finding::Kind::unavailable};
  const auto state = protocol::decode<protocol::GroupSteering>(response->state, 0);
  if (!state || !is_steered(*state)) return {};
  const std::string_view other = has_reset(*state) ? "live reset" : "drain";
  return refusal("The group has a ", has_pause(*state) ? "pause" : other,
                 ", which the upstream would not keep. End it first.");
}

template <class Response>
Finding heartbeat_finding(const Probe& probe, const Reply& reply) {
  using enum protocol::Error;
  const auto response = reply.decode<Response>(side_version(Response::api_key));
  if (!response || is_retriable(response->error_code)) return {Finding::Kind::unavailable};
  const protocol::Error error{response->error_code};
  if (error == none || error == fenced_member_epoch || rejects_member(code(error))) return {};
  const std::string_view side = side_in_sentence(probe);
  if (error == group_authorization_failed) {
    return refusal("Muster's service principal lacks READ on the group.");
  }
  if (error == unsupported_version) {
    return refusal(side, " does not serve the ",
                   probe.speaks == GroupProtocol::streams ? "streams protocol (KIP-1071)."
                                                          : "consumer protocol (KIP-848).");
  }
  if (error == unsupported_assignor) {
    return refusal(side, " lacks the assignor '", probe.name, "', which a member asks for.");
  }
  return refusal(side, " would refuse the group's ", probe.is_static ? "static " : "",
                 "members with ", name(error), ".");
}

Finding join_finding(const Probe& probe, const Reply& reply) {
  const auto response =
      reply.decode<protocol::JoinGroupResponse>(side_version(protocol::api::join_group));
  if (!response || is_retriable(response->error_code)) return {Finding::Kind::unavailable};
  if (response->error_code != code(protocol::Error::invalid_session_timeout)) return {};
  return refusal(side_in_sentence(probe), " would refuse a member's session timeout of ",
                 probe.session_ms,
                 " ms; see its group.min.session.timeout.ms and group.max.session.timeout.ms.");
}

template <class Response>
Finding commit_finding(const Probe& probe, const Reply& reply) {
  using enum protocol::Error;
  const auto response = reply.decode<Response>(side_version(Response::api_key));
  if (!response) return {Finding::Kind::unavailable};
  // A denial precedes the errors of the coordinator and the producer, so those count as a grant.
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code == code(topic_authorization_failed)) {
        return refusal("Muster's service principal lacks READ on the topic '", topic.name, "'.");
      }
      if (partition.error_code == code(transactional_id_authorization_failed)) {
        return refusal("Muster's service principal lacks WRITE on the transactional id '",
                       probe.name, "'.");
      }
    }
  }
  return {};
}

Finding share_offsets_finding(const Reply& reply) {
  const auto response = reply.decode<protocol::DescribeShareGroupOffsetsResponse>(0);
  if (!response || response->groups.size() != 1) return {Finding::Kind::unavailable};
  protocol::Error error{response->groups.front().error_code};
  for (const auto& topic : response->groups.front().topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != 0) error = protocol::Error{partition.error_code};
    }
  }
  if (error == protocol::Error::none) return {};
  if (retriable(error)) return {Finding::Kind::unavailable};
  return refusal("Muster's service principal cannot read the group's start offsets: ", name(error),
                 ".");
}

Finding share_copy_finding(const Reply& reply) {
  const auto response = reply.decode<protocol::AlterShareGroupOffsetsResponse>(0);
  if (!response || is_retriable(response->error_code)) return {Finding::Kind::unavailable};
  if (response->error_code == 0) return {};
  return refusal(response->error_message.value_or(name(protocol::Error{response->error_code})));
}

}  // namespace

SideCall probe_call(std::string_view group, const Probe& probe) {
  switch (probe.kind) {
    case Probe::Kind::steering: return side_call(protocol::SteerGroupRequest{.group_id = group});
    case Probe::Kind::join:
      return side_call(protocol::JoinGroupRequest{.group_id = group,
                                                  .session_timeout_ms = probe.session_ms,
                                                  .rebalance_timeout_ms = probe.session_ms,
                                                  .member_id = probing_member,
                                                  .protocol_type = "consumer",
                                                  .protocols = {{"range", {}}}});
    case Probe::Kind::commit: return commit_probe(group, probe, protocol::OffsetCommitRequest{});
    case Probe::Kind::transaction:
      return commit_probe(
          group, probe,
          protocol::TxnOffsetCommitRequest{.transactional_id = probe.name, .producer_id = -1});
    case Probe::Kind::share_offsets:
      return side_call(protocol::DescribeShareGroupOffsetsRequest{{{group, std::nullopt}}});
    case Probe::Kind::share_copy: return side_call(protocol::AlterShareGroupOffsetsRequest{group});
    case Probe::Kind::heartbeat: break;
  }
  const ListedMember member{.speaks = probe.speaks,
                            .instance = std::string{probe.is_static ? probing_member : ""},
                            .epoch = 1};
  return heartbeat_call(group, probing_member, member, probe.name);
}

Finding read_probe(const Probe& probe, const Reply& reply) {
  switch (probe.kind) {
    case Probe::Kind::steering: return steering_finding(reply);
    case Probe::Kind::join: return join_finding(probe, reply);
    case Probe::Kind::commit: return commit_finding<protocol::OffsetCommitResponse>(probe, reply);
    case Probe::Kind::transaction:
      return commit_finding<protocol::TxnOffsetCommitResponse>(probe, reply);
    case Probe::Kind::share_offsets: return share_offsets_finding(reply);
    case Probe::Kind::share_copy: return share_copy_finding(reply);
    case Probe::Kind::heartbeat: break;
  }
  switch (probe.speaks) {
    case GroupProtocol::classic:
      return heartbeat_finding<protocol::HeartbeatResponse>(probe, reply);
    case GroupProtocol::streams:
      return heartbeat_finding<protocol::StreamsGroupHeartbeatResponse>(probe, reply);
    default: return heartbeat_finding<protocol::ConsumerGroupHeartbeatResponse>(probe, reply);
  }
}

}  // namespace muster::upstream_offsets
