// The steps of JoinGroup, SyncGroup, Heartbeat and LeaveGroup that are the same for classic members
// of consumer groups and of streams groups. `Group` derives from GroupCore, and its members have a
// function classic_of() that returns their ClassicMemberMetadata or null. [shard]
#pragma once

#include <muster/abi/plugin.h>
#include <common/classic_answers.hpp>
#include <common/classic_member.hpp>
#include <common/migration_settings.hpp>
#include <common/refusal.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace muster::groups {

using BeatRequest = protocol::HeartbeatRequest;
using JoinRequest = protocol::JoinGroupRequest;
using LeaveRequest = protocol::LeaveGroupRequest;
using SyncRequest = protocol::SyncGroupRequest;

// Claims a classic API for the plugin's own groups. The classic plugin gets all other groups.
template <class Request>
inline constexpr muster_api_claim classic_claim{
    Request::api_key,     Request::min_version,
    Request::max_version, Request::first_flexible_version,
    MUSTER_SCOPE_GROUP,   0};

// The host asks for routing and refusals of these four APIs only if no classic plugin is loaded.
bool is_classic_request(const sdk::Request& request);
std::string_view group_of_classic_request(const sdk::Request& request);
protocol::Buffer refuse_classic_request(const sdk::Request& request, protocol::Error error);

template <class Answer>
void respond(sdk::Decision& decision, const sdk::Request& request, const Answer& answer) {
  protocol::Buffer body;
  encode(answer, request.version(), body);
  decision.respond_owned(std::move(body));
}

// The checks that need no group.
protocol::Error check_classic(std::string_view group_id, const sdk::Request& request,
                              const sdk::Host& host);
protocol::Error check_sync(const SyncRequest& sync, const sdk::Request& request,
                           const sdk::Host& host);
std::optional<JoinRefusal> check_join(const JoinRequest& join, const sdk::Request& request,
                                      const sdk::Host& host, const MigrationSettings& settings);

// Whether the member must come back with an id that the response gives it.
bool needs_member_id(const JoinRequest& join, std::int16_t version);
std::string new_member_id(const sdk::Host& host);
// Version 0 has no rebalance timeout. Returns -1 if the member keeps the one that it has.
std::int32_t rebalance_timeout_of(const JoinRequest& join, std::int16_t version);

// Whether the request names the protocol that the member was told, or none.
bool names_protocol_of(const SyncRequest& sync, const ClassicMemberMetadata& member);
void respond_synced(sdk::Decision& decision, const sdk::Request& request, const SyncRequest& sync,
                    const protocol::Buffer& assignment);

// Who the id or the instance id stands for; an empty member id with an instance id stands for
// whoever has that.
struct MemberRef {
  std::string_view group_id;
  std::string_view member_id;
  std::optional<std::string_view> instance_id;
  bool may_be_nameless = false;
};

Refusal unknown_member(const MemberRef& ref);
Refusal unknown_instance(std::string_view instance_id);
Refusal fenced_instance(const MemberRef& ref, std::string_view holder);
// For a heartbeat or leave from a member whose group was deleted or has another type by now. The
// member joins again, unless a classic member has replaced it, which that join would fence.
Refusal former_member(const sdk::ShardHost& shard, const MemberRef& ref);

template <class Group>
std::expected<std::string, Refusal> find_member_id(const Group& group, const MemberRef& ref) {
  if (!ref.instance_id) {
    if (group.find_member(ref.member_id) == nullptr) return std::unexpected(unknown_member(ref));
    return std::string(ref.member_id);
  }
  const std::string* holder = group.static_member(*ref.instance_id);
  if (holder == nullptr) return std::unexpected(unknown_instance(*ref.instance_id));
  const bool is_nameless = ref.may_be_nameless && ref.member_id.empty();
  if (!is_nameless && *holder != ref.member_id) {
    return std::unexpected(fenced_instance(ref, *holder));
  }
  return *holder;
}

// The sender of a SyncGroup or Heartbeat, whose generation must be its member epoch. `group` may be
// null.
template <class Group, class Message>
auto find_classic_member(const Group* group, const Message& message)
    -> std::expected<decltype(group->find_member({})), protocol::Error> {
  using protocol::Error;
  if (group == nullptr) return std::unexpected(Error::unknown_member_id);
  const auto id = find_member_id(
      *group, MemberRef{message.group_id, message.member_id, message.group_instance_id});
  if (!id) return std::unexpected(id.error().error);
  const auto* member = group->find_member(*id);
  if (classic_of(*member) == nullptr) return std::unexpected(Error::unknown_member_id);
  if (member->current.epoch != message.generation_id) {
    return std::unexpected(Error::illegal_generation);
  }
  return member;
}

// Responds to a LeaveGroup. `leave` gets each member that it names, and returns that one's error.
void respond_left(sdk::Decision& decision, const sdk::Request& request, const LeaveRequest& message,
                  const std::function<protocol::Error(const MemberRef&)>& leave);

// Responds to a LeaveGroup, and returns the members that the caller must remove: those that it
// names and for which may_leave(member) holds. `group` may be null.
template <class Group, class MayLeave>
LeavingMembers accept_leave(sdk::Decision& decision, const sdk::Request& request,
                            const LeaveRequest& message, const Group* group, MayLeave may_leave) {
  using protocol::Error;
  LeavingMembers leaving;
  respond_left(decision, request, message, [&](const MemberRef& ref) {
    if (group == nullptr) return Error::unknown_member_id;
    const auto id = find_member_id(*group, ref);
    if (!id) return id.error().error;
    const auto& [known_id, member] = *group->members().find(*id);
    if (!may_leave(member)) return Error::unknown_member_id;
    leaving.insert(known_id);
    return Error::none;
  });
  return leaving;
}

}  // namespace muster::groups
