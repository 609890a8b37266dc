#include <common/classic_requests.hpp>

#include <common/classic_records.hpp>
#include <common/group_lookup.hpp>
#include <common/parse.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/sdk/text.hpp>

#include <vector>

namespace muster::groups {
namespace {

using protocol::Error;

constexpr std::int16_t member_id_required_version = 4;  // of JoinGroup
constexpr std::int16_t protocol_required_version = 5;   // of SyncGroup
constexpr std::int16_t batch_version = 3;               // of LeaveGroup

template <class Answer>
protocol::Buffer classic_body(const Answer& answer, std::int16_t version) {
  protocol::Buffer body;
  encode(answer, version, body);
  return body;
}

}  // namespace

bool is_classic_request(const sdk::Request& request) {
  const std::int16_t key = request.api_key();
  return key == JoinRequest::api_key || key == SyncRequest::api_key ||
         key == BeatRequest::api_key || key == LeaveRequest::api_key;
}

std::string_view group_of_classic_request(const sdk::Request& request) {
  switch (request.api_key()) {
    case JoinRequest::api_key: return parse<JoinRequest>(request).group_id;
    case SyncRequest::api_key: return parse<SyncRequest>(request).group_id;
    case BeatRequest::api_key: return parse<BeatRequest>(request).group_id;
    default: return parse<LeaveRequest>(request).group_id;
  }
}

protocol::Buffer refuse_classic_request(const sdk::Request& request, Error error) {
  const std::int16_t version = request.version();
  switch (request.api_key()) {
    case JoinRequest::api_key: return classic_body(JoinRefusal{error, {}}, version);
    case SyncRequest::api_key: return classic_body(SyncRefusal{error}, version);
    case LeaveRequest::api_key: return classic_body(LeaveRefusal{error}, version);
    default: break;
  }
  // As in Kafka: a member is not to rejoin because its coordinator loads.
  const bool loads = error == Error::coordinator_load_in_progress;
  return classic_body(BeatAnswer{loads ? Error::none : error}, version);
}

Error check_classic(std::string_view group_id, const sdk::Request& request, const sdk::Host& host) {
  const sdk::Principal who{request.principal(), request.client_host()};
  if (!host.allowed(who, sdk::Operation::read, sdk::Resource::group, group_id)) {
    return Error::group_authorization_failed;
  }
  return group_id.empty() ? Error::invalid_group_id : Error::none;
}

Error check_sync(const SyncRequest& sync, const sdk::Request& request, const sdk::Host& host) {
  if (request.version() >= protocol_required_version &&
      (!sync.protocol_type || !sync.protocol_name)) {
    return Error::inconsistent_group_protocol;
  }
  return check_classic(sync.group_id, request, host);
}

std::optional<JoinRefusal> check_join(const JoinRequest& join, const sdk::Request& request,
                                      const sdk::Host& host, const MigrationSettings& settings) {
  const Error error = check_classic(join.group_id, request, host);
  if (error == Error::group_authorization_failed) return JoinRefusal{error, {}};
  if (error != Error::none) return JoinRefusal{error, join.member_id};
  if (settings.is_session_timeout(join.session_timeout_ms)) return std::nullopt;
  return JoinRefusal{Error::invalid_session_timeout, join.member_id};
}

bool needs_member_id(const JoinRequest& join, std::int16_t version) {
  return join.member_id.empty() && !join.group_instance_id && version >= member_id_required_version;
}

std::string new_member_id(const sdk::Host& host) {
  protocol::Uuid id;
  // A leading '-' would make a poor command-line argument; Kafka draws again too.
  do {
    id.bytes = host.random_uuid().bytes;
  } while (id.to_string().starts_with('-'));
  return id.to_string();
}

std::int32_t rebalance_timeout_of(const JoinRequest& join, std::int16_t version) {
  return version == 0 ? join.session_timeout_ms : join.rebalance_timeout_ms;
}

bool names_protocol_of(const SyncRequest& sync, const ClassicMemberMetadata& member) {
  return (!sync.protocol_type || *sync.protocol_type == consumer_protocol_type) &&
         (!sync.protocol_name || *sync.protocol_name == member.first_protocol().name);
}

void respond_synced(sdk::Decision& decision, const sdk::Request& request, const SyncRequest& sync,
                    const protocol::Buffer& assignment) {
  protocol::SyncGroupResponse response;
  response.protocol_type = sync.protocol_type;
  response.protocol_name = sync.protocol_name;
  response.assignment = assignment;
  respond(decision, request, response);
}

Refusal unknown_member(const MemberRef& ref) {
  return {Error::unknown_member_id,
          sdk::text("Member ", ref.member_id, " is not a member of group ", ref.group_id, ".")};
}

Refusal unknown_instance(std::string_view instance_id) {
  return {Error::unknown_member_id, sdk::text("Instance id ", instance_id, " is unknown.")};
}

Refusal fenced_instance(const MemberRef& ref, std::string_view holder) {
  return {Error::fenced_instance_id,
          sdk::text("Static member ", ref.member_id, " with instance id ",
                    ref.instance_id.value_or(""), " was fenced by member ", holder, ".")};
}

Refusal former_member(const sdk::ShardHost& shard, const MemberRef& ref) {
  const auto owner = shard.find_group(ref.group_id);
  const auto listed = listed_by(owner, ref.group_id);
  if (ref.instance_id && listed && listed->type == "classic") {
    const ExportedGroup classic(ref.group_id, *owner);
    for (const auto& member : classic.value.members) {
      if (member.group_instance_id == ref.instance_id && member.member_id != ref.member_id) {
        return fenced_instance(ref, member.member_id);
      }
    }
  }
  return unknown_member(ref);
}

void respond_left(sdk::Decision& decision, const sdk::Request& request, const LeaveRequest& message,
                  const std::function<Error(const MemberRef&)>& leave) {
  // Before version 3 one member leaves, and its error is the request's.
  const bool is_single = request.version() < batch_version;
  std::vector<LeaveRequest::MemberIdentity> members = message.members;
  if (is_single) members.assign(1, {message.member_id, {}, {}});
  protocol::LeaveGroupResponse response;
  for (const auto& member : members) {
    auto& answer = response.members.emplace_back();
    answer.member_id = member.member_id;
    answer.group_instance_id = member.group_instance_id;
    answer.error_code = static_cast<std::int16_t>(
        leave({message.group_id, member.member_id, member.group_instance_id, true}));
  }
  if (is_single) response.error_code = response.members.front().error_code;
  respond(decision, request, response);
}

}  // namespace muster::groups
