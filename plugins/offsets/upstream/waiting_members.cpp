#include "waiting_members.hpp"

#include <algorithm>
#include <charconv>

#include <base/ascii.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include "empty_assignment.hpp"
#include "group_turn.hpp"

namespace muster::upstream_offsets {
namespace {

using protocol::Error;
using Served = std::optional<protocol::Buffer>;

// A classic member's id is this, a UUID, a dot, and its assignment in hexadecimal digits. Other ids
// start with the client id, which may be the same, and end with a UUID that has hyphens.
constexpr std::string_view waiting_prefix = "waiting-for-upstream-";
constexpr std::size_t max_assignment_bytes = 1024;
constexpr std::int32_t waiting_heartbeat_ms = 1000;
// Just below the time for which the host holds a join.
constexpr std::int64_t slow_placeholder_ms = 1900;

Served assignment_in(std::string_view member_id) {
  if (!member_id.starts_with(waiting_prefix)) return std::nullopt;
  protocol::Buffer bytes;
  for (auto digits = member_id.substr(member_id.rfind('.') + 1); !digits.empty();
       digits.remove_prefix(2)) {
    if (digits.size() < 2) return std::nullopt;
    const char* const first = &digits.front();
    if (std::from_chars(first, first + 2, bytes.emplace_back(), 16).ptr != first + 2) {
      return std::nullopt;
    }
  }
  return bytes;
}

bool is_waiting(std::string_view member_id) { return assignment_in(member_id).has_value(); }

// A refusal for another reason, such as a missing right, is neither of these. It may never end, so
// a member must not look healthy then.
enum class Wait : std::uint8_t { none, for_direct_members, for_slow_placeholder };

Wait wait_of(const Turn& turn, std::string_view group) {
  const Placeholder* placeholder = turn.state.find_placeholder(group);
  if (placeholder == nullptr) return Wait::none;
  const Progress& progress = placeholder->progress;
  if (progress.phase == Phase::ready || progress.is_confirmed ||
      turn.now_ms >= progress.reserved_until_ms || has_members(turn.shard, group)) {
    return Wait::none;
  }
  if (progress.has_running_rival()) return Wait::for_direct_members;
  const bool is_slow = turn.now_ms >= progress.reserved_since_ms + slow_placeholder_ms;
  return progress.refusal == 0 && is_slow ? Wait::for_slow_placeholder : Wait::none;
}

class WaitingMember {
 public:
  WaitingMember(Turn& turn, const sdk::Request& request)
      : turn_(turn), request_(request), wait_(wait_of(turn, request.key())) {}

  Served join() const;
  Served sync() const;
  Served heartbeat() const;
  Served leave() const;
  template <class Response>
  Served epoch_heartbeat(std::string_view type) const;

 private:
  template <class Message>
  auto decode() const {
    return protocol::decode<Message>(request_.body(), request_.version());
  }
  Served respond(const auto& response) const {
    return encode_message(response, request_.version());
  }
  std::string new_uuid() const {
    return offsets::to_protocol(turn_.plugin.host.random_uuid()).to_string();
  }

  Turn& turn_;
  const sdk::Request& request_;
  Wait wait_;
};

Served WaitingMember::join() const {
  const auto message = decode<protocol::JoinGroupRequest>();
  if (!message) return std::nullopt;
  protocol::JoinGroupResponse response;
  // Either its wait has ended, or it belonged to a group that has ended.
  if (!message->member_id.empty() && is_waiting(message->member_id) == (wait_ == Wait::none)) {
    response.error_code = code(Error::unknown_member_id);
    return respond(response);
  }
  if (wait_ == Wait::none || message->protocols.empty()) return std::nullopt;
  const auto& preferred = message->protocols.front();
  const auto assignment =
      empty_assignment({message->protocol_type, preferred.name, preferred.metadata});
  if (!assignment || assignment->size() > max_assignment_bytes) return std::nullopt;
  std::string id = sdk::text(waiting_prefix, new_uuid(), ".");
  for (const std::uint8_t byte : *assignment) id += base::hex_byte(byte);
  response.generation_id = 1;
  response.protocol_type = message->protocol_type;
  response.protocol_name = preferred.name;
  response.leader = waiting_leader;
  response.member_id = id;
  return respond(response);
}

Served WaitingMember::sync() const {
  const auto message = decode<protocol::SyncGroupRequest>();
  const Served assignment = message ? assignment_in(message->member_id) : std::nullopt;
  if (!assignment) return std::nullopt;
  return respond(protocol::SyncGroupResponse{.protocol_type = message->protocol_type,
                                             .protocol_name = message->protocol_name,
                                             .assignment = *assignment});
}

// franz-go would pass UNKNOWN_MEMBER_ID to the application here, but not from a join.
Served WaitingMember::heartbeat() const {
  const auto message = decode<protocol::HeartbeatRequest>();
  if (!message || !is_waiting(message->member_id)) return std::nullopt;
  if (wait_ == Wait::none) {
    return respond(protocol::HeartbeatResponse{.error_code = code(Error::rebalance_in_progress)});
  }
  GroupTurn{turn_, request_.key()}.check_join();  // keeps the placeholder trying
  return respond(protocol::HeartbeatResponse{});
}

Served WaitingMember::leave() const {
  const auto message = decode<protocol::LeaveGroupRequest>();
  if (!message) return std::nullopt;
  protocol::LeaveGroupResponse response;
  for (const auto& member : message->members) {
    if (!is_waiting(member.member_id)) return std::nullopt;
    response.members.push_back({member.member_id, member.group_instance_id, 0});
  }
  if (response.members.empty() && !is_waiting(message->member_id)) return std::nullopt;
  return respond(response);
}

// These clients retry a join for ever, so a slow placeholder is no reason to admit them.
template <class Response>
Served WaitingMember::epoch_heartbeat(std::string_view type) const {
  protocol::Reader in{request_.body()};  // The three requests start alike.
  in.read_string(true);
  const std::string_view member_id = in.read_string(true);
  const std::int32_t epoch = in.read_int32();
  if (!in.ok() || (epoch != waiting_epoch && wait_ != Wait::for_direct_members)) {
    return std::nullopt;
  }
  // A running group may have reached that epoch, and tells a member that it lacks to join again.
  const auto listed = listed_here(turn_.shard, request_.key());
  if (listed && listed->type == type && listed->state != "Empty") return std::nullopt;
  // A command that removes a direct member must not seem to succeed.
  if (epoch < 0 && offsets::SteeringNotices::is_tool(request_)) return std::nullopt;
  Response response;
  if (wait_ == Wait::none || (epoch > 0 && epoch != waiting_epoch)) {
    response.error_code = code(Error::fenced_member_epoch);
    return respond(response);
  }
  const std::string id = member_id.empty() ? new_uuid() : std::string{member_id};
  response.member_id = id;
  response.member_epoch = epoch < 0 ? epoch : waiting_epoch;
  response.heartbeat_interval_ms = waiting_heartbeat_ms;
  if constexpr (requires { response.assignment; }) {
    if (epoch == 0) response.assignment.emplace();
  } else if (epoch == 0) {
    response.active_tasks.emplace();
    response.standby_tasks.emplace();
    response.warmup_tasks.emplace();
  }
  return respond(response);
}

Served serve_by_api(const WaitingMember& member, std::int16_t api_key) {
  switch (api_key) {
    case protocol::JoinGroupRequest::api_key: return member.join();
    case protocol::SyncGroupRequest::api_key: return member.sync();
    case protocol::HeartbeatRequest::api_key: return member.heartbeat();
    case protocol::LeaveGroupRequest::api_key: return member.leave();
    case protocol::ConsumerGroupHeartbeatRequest::api_key:
      return member.epoch_heartbeat<protocol::ConsumerGroupHeartbeatResponse>("consumer");
    case protocol::ShareGroupHeartbeatRequest::api_key:
      return member.epoch_heartbeat<protocol::ShareGroupHeartbeatResponse>("share");
    default: return member.epoch_heartbeat<protocol::StreamsGroupHeartbeatResponse>("streams");
  }
}

}  // namespace

Served serve_waiting_member(Turn& turn, const sdk::Request& request) {
  Served response = serve_by_api({turn, request}, request.api_key());
  if (response &&
      !turn.plugin.host.allowed({request.principal(), request.client_host()}, sdk::Operation::read,
                                sdk::Resource::group, request.key())) {
    response.reset();
  }
  return response;
}

}  // namespace muster::upstream_offsets
