#include "member_messages.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <common/embedded_protocol.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include "waiting_members.hpp"

namespace muster::upstream_offsets {
namespace {

using Kind = MemberEvent::Kind;

// The shortest intervals. The host gives Kafka's to a client that may not bear them.
constexpr std::uint32_t waiting_heartbeat_ms = 1000;
constexpr std::uint32_t moving_consumer_heartbeat_ms = 3000;
constexpr std::uint32_t kafka_heartbeat_ms = 5000;

bool has_partitions(const auto& topics) {
  return std::ranges::any_of(topics, [](const auto& one) { return !one.partitions.empty(); });
}

// With an eager assignor, some clients list the partitions that they have just given up.
void read_owned(const protocol::JoinGroupRequest& message, MemberRequest& member) {
  member.owns = false;
  for (const auto& offered : message.protocols) {
    if (groups::is_stock_assignor(offered.name) && offered.name != "cooperative-sticky") continue;
    const auto subscription = groups::read_subscription(offered.metadata);
    if (subscription && has_partitions(subscription->owned_partitions)) member.owns = true;
  }
}

template <class Message>
std::optional<MemberRequest> read_classic(const sdk::Request& request, Kind kind) {
  const auto message = protocol::decode<Message>(request.body(), request.version());
  if (!message) return std::nullopt;
  MemberRequest member{{.kind = kind, .id = message->member_id}};
  if constexpr (requires { message->members; }) {
    if (!message->members.empty()) member.id = message->members.front().member_id;
  } else if constexpr (requires { message->protocols; }) {
    member.instance = message->group_instance_id.value_or("");
    member.session_ms = message->session_timeout_ms;
    read_owned(*message, member);
  } else {
    member.epoch = message->generation_id;
  }
  const auto former = former_id(member.id);
  member.is_waiting = former.has_value();
  member.id = former.value_or(member.id);
  return member;
}

template <class Message>
std::optional<MemberRequest> read_heartbeat(const sdk::Request& request, GroupProtocol speaks) {
  const auto message = protocol::decode<Message>(request.body(), request.version());
  if (!message) return std::nullopt;
  MemberRequest member{
      {.speaks = speaks, .id = message->member_id, .epoch = message->member_epoch}};
  if (member.epoch <= 0) member.kind = member.epoch == 0 ? Kind::join : Kind::leave;
  member.is_waiting = member.epoch == waiting_epoch;
  if constexpr (requires { message->topic_partitions; }) {
    if (message->topic_partitions) member.owns = has_partitions(*message->topic_partitions);
    member.assignor = message->server_assignor.value_or("");
  } else if constexpr (requires { message->active_tasks; }) {
    if (message->active_tasks) member.owns = has_partitions(*message->active_tasks);
  }
  return member;
}

protocol::Buffer member_response(const sdk::Request& request, const auto& fill) {
  const auto encode = [&](auto response) {
    fill(response);
    return encode_message(response, request.version());
  };
  namespace api = protocol::api;
  switch (request.api_key()) {
    case api::join_group: return encode(protocol::JoinGroupResponse{});
    case api::sync_group: return encode(protocol::SyncGroupResponse{});
    case api::heartbeat: return encode(protocol::HeartbeatResponse{});
    case api::leave_group: return encode(protocol::LeaveGroupResponse{});
    case api::consumer_group_heartbeat: return encode(protocol::ConsumerGroupHeartbeatResponse{});
    case api::share_group_heartbeat: return encode(protocol::ShareGroupHeartbeatResponse{});
    default: return encode(protocol::StreamsGroupHeartbeatResponse{});
  }
}

}  // namespace

bool is_member_api(std::int16_t api_key) {
  namespace api = protocol::api;
  return (api::join_group <= api_key && api_key <= api::sync_group) ||
         api_key == api::consumer_group_heartbeat || api_key == api::share_group_heartbeat ||
         api_key == api::streams_group_heartbeat;
}

std::optional<MemberRequest> read_member_request(const sdk::Request& request) {
  namespace api = protocol::api;
  using enum GroupProtocol;
  switch (request.api_key()) {
    case api::join_group: return read_classic<protocol::JoinGroupRequest>(request, Kind::join);
    case api::sync_group: return read_classic<protocol::SyncGroupRequest>(request, Kind::sync);
    case api::heartbeat: return read_classic<protocol::HeartbeatRequest>(request, Kind::heartbeat);
    case api::leave_group: return read_classic<protocol::LeaveGroupRequest>(request, Kind::leave);
    case api::consumer_group_heartbeat:
      return read_heartbeat<protocol::ConsumerGroupHeartbeatRequest>(request, consumer);
    case api::share_group_heartbeat:
      return read_heartbeat<protocol::ShareGroupHeartbeatRequest>(request, share);
    case api::streams_group_heartbeat:
      return read_heartbeat<protocol::StreamsGroupHeartbeatRequest>(request, streams);
    default: return std::nullopt;
  }
}

protocol::Buffer member_error(const sdk::Request& request, protocol::Error error) {
  return member_response(request, [&](auto& response) { response.error_code = code(error); });
}

protocol::Buffer epoch_response(const sdk::Sessions& sessions, const sdk::Request& request,
                                const EpochResponse& fields) {
  return member_response(request, [&]([[maybe_unused]] auto& response) {
    if constexpr (requires { response.member_epoch; }) {
      response.member_id = fields.member_id;
      response.member_epoch = fields.epoch;
      const bool is_consumer = request.api_key() == protocol::api::consumer_group_heartbeat;
      response.heartbeat_interval_ms = static_cast<std::int32_t>(sessions.interval_ms(
          0,
          fields.is_for_move && is_consumer ? moving_consumer_heartbeat_ms : waiting_heartbeat_ms,
          kafka_heartbeat_ms));
      if (!fields.has_assignment) return;
      if constexpr (requires { response.assignment; }) {
        auto& topics = response.assignment.emplace().topic_partitions;
        for (const Assigned& one : fields.assignment) topics.push_back({one.topic, one.partitions});
      } else {
        const std::array roles{&response.active_tasks.emplace(), &response.standby_tasks.emplace(),
                               &response.warmup_tasks.emplace()};
        for (const Assigned& one : fields.assignment) {
          roles.at(std::to_underlying(one.role))->push_back({one.subtopology, one.partitions});
        }
      }
    }
  });
}

}  // namespace muster::upstream_offsets
