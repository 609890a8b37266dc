#include "waiting_members.hpp"

#include <algorithm>
#include <charconv>

#include <base/ascii.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include "empty_assignment.hpp"
#include "group_turn.hpp"
#include "member_messages.hpp"

namespace muster::upstream_offsets {
namespace {

using protocol::Error;
using Served = std::optional<protocol::Buffer>;

// A classic member's id is this, a UUID or its former id, a dot, and its assignment in hexadecimal
// digits. Other ids start with the client id, which may be the same, and end with a UUID that has
// hyphens.
constexpr std::string_view waiting_prefix = "waiting-for-upstream-";
constexpr std::size_t max_assignment_bytes = 1024;
constexpr std::size_t max_former_id_bytes = 16'384;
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

// Consumer, share and streams heartbeats start alike. Returns the member's id and epoch.
std::pair<std::string_view, std::int32_t> read_sender(protocol::Reader& in) {
  in.read_string(true);
  const std::string_view member_id = in.read_string(true);
  return {member_id, in.read_int32()};
}

// A refusal for another reason, such as a missing right, is none of these. It may never end, so
// a member must not look healthy then.
enum class Wait : std::uint8_t { none, for_direct_members, for_slow_placeholder, for_move };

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
  WaitingMember(Turn& turn, const sdk::Request& request, Wait wait)
      : turn_(turn), request_(request), wait_(wait) {}

  Served join() const;
  Served sync() const;
  Served heartbeat() const;
  Served leave() const;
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
  if (wait_ != Wait::for_move && !message->member_id.empty() &&
      is_waiting(message->member_id) == (wait_ == Wait::none)) {
    response.error_code = code(Error::unknown_member_id);
    return respond(response);
  }
  if (wait_ == Wait::none || message->protocols.empty()) return std::nullopt;
  const auto& preferred = message->protocols.front();
  const auto assignment =
      empty_assignment({message->protocol_type, preferred.name, preferred.metadata});
  if (!assignment || assignment->size() > max_assignment_bytes) return std::nullopt;
  const std::string_view former = former_id(message->member_id).value_or(message->member_id);
  const bool keeps_id = !former.empty() && former.size() <= max_former_id_bytes;
  std::string id = sdk::text(waiting_prefix, keeps_id ? std::string{former} : new_uuid(), ".");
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
  // This keeps the placeholder trying.
  if (wait_ != Wait::for_move) GroupTurn{turn_, request_.key()}.check_join();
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

// These clients retry a join for longer than a placeholder takes, so a slow one admits none.
Served WaitingMember::epoch_heartbeat(std::string_view type) const {
  protocol::Reader in{request_.body()};
  const auto [member_id, epoch] = read_sender(in);
  const auto admit = [&] {
    const std::string id = member_id.empty() ? new_uuid() : std::string{member_id};
    // A move's earlier response with the empty assignment may have been lost.
    const bool is_new = epoch >= 0 && epoch != waiting_epoch;
    return epoch_response(turn_.plugin.sessions, request_,
                          {id, epoch < 0 ? epoch : waiting_epoch, is_new, wait_ == Wait::for_move});
  };
  if (wait_ == Wait::for_move) return admit();
  if (!in.ok() || (epoch != waiting_epoch && wait_ != Wait::for_direct_members)) {
    return std::nullopt;
  }
  // A running group may have reached that epoch, and tells a member that it lacks to join again.
  const auto listed = listed_here(turn_.shard, request_.key());
  if (listed && listed->type == type && listed->state != "Empty") return std::nullopt;
  // A command that removes a direct member must not seem to succeed.
  if (epoch < 0 && offsets::SteeringNotices::is_tool(request_)) return std::nullopt;
  if (wait_ == Wait::none || (epoch > 0 && epoch != waiting_epoch)) {
    return member_error(request_, Error::fenced_member_epoch);
  }
  return admit();
}

Served serve_by_api(const WaitingMember& member, std::int16_t api_key) {
  switch (api_key) {
    case protocol::JoinGroupRequest::api_key: return member.join();
    case protocol::SyncGroupRequest::api_key: return member.sync();
    case protocol::HeartbeatRequest::api_key: return member.heartbeat();
    case protocol::LeaveGroupRequest::api_key: return member.leave();
    case protocol::ConsumerGroupHeartbeatRequest::api_key:
      return member.epoch_heartbeat("consumer");
    case protocol::ShareGroupHeartbeatRequest::api_key: return member.epoch_heartbeat("share");
    default: return member.epoch_heartbeat("streams");
  }
}

}  // namespace

std::optional<std::string_view> former_id(std::string_view member_id) {
  if (!is_waiting(member_id)) return std::nullopt;
  return member_id.substr(0, member_id.rfind('.')).substr(waiting_prefix.size());
}

bool is_ordinary_heartbeat(const sdk::Request& request) {
  protocol::Reader in{request.body()};
  switch (request.api_key()) {
    case protocol::api::heartbeat: {
      const auto message =
          protocol::decode<protocol::HeartbeatRequest>(request.body(), request.version());
      return message && !is_waiting(message->member_id);
    }
    case protocol::api::consumer_group_heartbeat:
    case protocol::api::share_group_heartbeat:
    case protocol::api::streams_group_heartbeat: return read_sender(in).second != waiting_epoch;
    default: return false;
  }
}

Served make_wait(Turn& turn, const sdk::Request& request) {
  return serve_by_api({turn, request, Wait::for_move}, request.api_key());
}

Served serve_waiting_member(Turn& turn, const sdk::Request& request) {
  Served response = serve_by_api({turn, request, wait_of(turn, request.key())}, request.api_key());
  if (response && !turn.allows(request, sdk::Operation::read)) response.reset();
  return response;
}

}  // namespace muster::upstream_offsets
