#include "placeholder.hpp"

#include <algorithm>

#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

namespace muster::upstream_offsets {

namespace {

using protocol::Error;

constexpr std::int16_t join_version = 7;
constexpr std::int16_t sync_version = 5;
constexpr std::int16_t heartbeat_version = 4;
constexpr std::int16_t leave_version = 4;
constexpr std::string_view consumer_type = "consumer";
constexpr std::int32_t rebalance_timeout_ms = 30'000;
constexpr std::int64_t heartbeats_per_session = 5;
constexpr std::int64_t retry_ms = 500;
constexpr std::int64_t heartbeat_retry_ms = 5000;

template <class Response>
std::int16_t error_of(const std::optional<Response>& response) {
  return response ? response->error_code : code(Error::network_exception);
}

std::string_view remedy(std::int16_t error) {
  switch (static_cast<Error>(error)) {
    case Error::group_authorization_failed: return "give Muster's principal READ on the group";
    case Error::invalid_session_timeout:
      return "set upstream.offsets.session.timeout.ms to a value that the upstream allows";
    default:
      return "stop the group's members that connect to the upstream directly or through another "
             "Muster deployment";
  }
}

}  // namespace

void PlaceholderDraft::create() {
  // The record precedes the first join, so that no crash leaves a member that nobody removes.
  value_.emplace();
  store_membership(group_, &value_->membership, turn_.out);
}

void PlaceholderDraft::drop() {
  value_.reset();
  store_membership(group_, nullptr, turn_.out);
}

void PlaceholderDraft::join() {
  // A join replaces the placeholder of whichever host owns the shard now. The call waits for this
  // write, which a deposed owner cannot commit.
  store_membership(group_, &membership(), turn_.out);
  OpenCall call = open(Purpose::join);
  if (!is(Phase::outdated)) call.member_id.clear();
  set({Phase::joining, 0, progress().refusal});
  publish(topics_of(turn_.shard, group_, topics(), Search::full));
  protocol::JoinGroupRequest request;
  request.group_id = group_;
  request.member_id = call.member_id;
  call.request = turn_.plugin.session_timeout.attempt();
  request.session_timeout_ms =
      static_cast<std::int32_t>(turn_.plugin.session_timeout.ms(call.request));
  request.rebalance_timeout_ms = rebalance_timeout_ms;
  request.group_instance_id = placeholder_instance;
  request.protocol_type = consumer_type;
  const protocol::Buffer subscription = encode_subscription(topics());
  request.protocols.push_back({turn_.plugin.protocol_name, subscription});
  turn_.call(call, request, join_version);
  ++turn_.joins;
}

void PlaceholderDraft::review(Search search) {
  if (is(Phase::ready) && topics_of(turn_.shard, group_, topics(), search) != topics()) {
    set({Phase::outdated});
  }
}

void PlaceholderDraft::heartbeat() {
  set({Phase::ready, next_heartbeat_ms()});
  const protocol::HeartbeatRequest request{group_, membership().generation, membership().member_id,
                                           placeholder_instance};
  OpenCall call = open(Purpose::heartbeat);
  call.request = static_cast<std::uint64_t>(membership().generation);
  turn_.call(call, request, heartbeat_version);
}

void PlaceholderDraft::leave() {
  set({Phase::leaving});
  protocol::LeaveGroupRequest request;
  request.group_id = group_;
  // With the member id, a late copy of this request cannot remove a later placeholder.
  request.members.push_back({membership().member_id, placeholder_instance});
  turn_.call(open(Purpose::leave), request, leave_version);
}

void PlaceholderDraft::give_up(std::string_view member_id, const sdk::Metric& reason) {
  if (!(is(Phase::ready) || is(Phase::outdated)) || member_id != membership().member_id) return;
  set({Phase::stale});
  reason.add(1);
}

bool PlaceholderDraft::on_reply(const OpenCall& call, const Reply& reply, bool is_wanted) {
  switch (call.purpose) {
    case Purpose::join: return on_joined(call, reply);
    case Purpose::sync:
    case Purpose::sync_update: return on_synced(call.purpose, reply);
    case Purpose::leave: return on_left(reply, is_wanted);
    default: on_heartbeat(call, reply); return true;
  }
}

bool PlaceholderDraft::on_joined(const OpenCall& call, const Reply& reply) {
  const std::uint64_t attempt = call.request;
  const auto joined = reply.decode<protocol::JoinGroupResponse>(join_version);
  if (error_of(joined) == code(Error::inconsistent_group_protocol) &&
      !membership().member_id.empty()) {
    // Our own member may be in the way, under the name that this state had on another host or
    // deployment. A leave with its id removes that member and no other.
    leave();
    return true;
  }
  const SessionTimeout& timeout = turn_.plugin.session_timeout;
  if (error_of(joined) == code(Error::invalid_session_timeout) && timeout.refuse(attempt)) {
    set({Phase::stale});
    return true;
  }
  if (error_of(joined) != 0) {
    fail_join(error_of(joined));
    return false;
  }
  if (timeout.accept(attempt) && timeout.ms(attempt) != timeout.ms(0)) {
    turn_.plugin.host.warn("the upstream refuses upstream.offsets.session.timeout.ms=",
                           timeout.ms(0), ", so placeholder members use ", timeout.ms(attempt));
  }
  // Nothing is sent with this id until it is durable. A deposed owner of the shard stops here.
  store({std::string{joined->member_id}, joined->generation_id});
  const protocol::Buffer assignment = encode_assignment(topics(), turn_.plugin.protocol_name);
  protocol::SyncGroupRequest request;
  request.group_id = group_;
  request.generation_id = joined->generation_id;
  request.member_id = joined->member_id;
  request.group_instance_id = placeholder_instance;
  request.protocol_type = consumer_type;
  request.protocol_name = turn_.plugin.protocol_name;
  request.assignments.push_back({joined->member_id, assignment});
  turn_.call(open(call.member_id.empty() ? Purpose::sync : Purpose::sync_update), request,
             sync_version);
  return true;
}

bool PlaceholderDraft::on_synced(Purpose purpose, const Reply& reply) {
  const auto synced = reply.decode<protocol::SyncGroupResponse>(sync_version);
  if (error_of(synced) != 0) {
    set({Phase::stale, turn_.now_ms + retry_ms});
    return false;
  }
  if (progress().refusal != 0) {
    turn_.plugin.host.info("the upstream accepted the placeholder member of group '", group_, "'");
  }
  // A new member id causes no rebalance, so the upstream may have kept earlier topics.
  if (Topics kept = decode_assignment(synced->assignment);
      purpose == Purpose::sync && kept != topics()) {
    publish(std::move(kept));
    set({Phase::outdated});
    return true;
  }
  set({Phase::ready, next_heartbeat_ms()});
  review(Search::full);
  return true;
}

bool PlaceholderDraft::on_left(const Reply& reply, bool is_wanted) {
  const auto left = reply.decode<protocol::LeaveGroupResponse>(leave_version);
  std::int16_t error = error_of(left);
  if (error == 0 && !left->members.empty()) error = left->members.front().error_code;
  if (is_retriable(error)) {
    set({Phase::stale, turn_.now_ms + retry_ms});
    return false;
  }
  // If a late join has replaced the member, only another join yields an id to leave with.
  if (is_wanted || error == code(Error::fenced_instance_id)) {
    store({});
    publish({});
    set({Phase::stale});
    return true;
  }
  if (error != 0 && !rejects_member(error)) {
    turn_.plugin.host.warn("cannot remove the placeholder member of group '", group_,
                           "': ", name(static_cast<Error>(error)), "; its session will time out");
  }
  drop();
  return true;
}

void PlaceholderDraft::on_heartbeat(const OpenCall& call, const Reply& reply) {
  if (!exists() || call.request != static_cast<std::uint64_t>(membership().generation)) return;
  const std::int16_t error = error_of(reply.decode<protocol::HeartbeatResponse>(heartbeat_version));
  if (rejects_member(error)) return give_up(call.member_id, turn_.plugin.metrics.fenced);
  if (error == 0 || !is(Phase::ready)) return;
  set({Phase::ready, std::min(progress().due_ms, turn_.now_ms + heartbeat_retry_ms)});
}

void PlaceholderDraft::fail_join(std::int16_t error) {
  // Another join of the same instance, such as a late one of ours, fences a join that still waits.
  const bool is_refusal = !is_retriable(error) && error != code(Error::fenced_instance_id) &&
                          error != code(Error::unknown_member_id) &&
                          error != code(Error::rebalance_in_progress);
  if (is_refusal && error != progress().refusal) {
    turn_.plugin.host.warn("group '", group_, "' cannot use its offsets, because the upstream ",
                           "refuses its placeholder member with ", name(static_cast<Error>(error)),
                           "; ", remedy(error));
  }
  set({Phase::stale, turn_.now_ms + retry_ms, is_refusal ? error : std::int16_t{0}});
}

void PlaceholderDraft::store(const Membership& membership) {
  if (membership == value_->membership) return;
  value_->membership = membership;
  store_membership(group_, &membership, turn_.out);
}

void PlaceholderDraft::set(const Progress& progress) {
  value_->progress = progress;
  note_progress(group_, progress, turn_.out);
}

void PlaceholderDraft::publish(Topics next) {
  if (next == topics()) return;
  note_topics(group_, next, turn_.out);
  value_->topics = std::make_shared<const Topics>(std::move(next));
}

OpenCall PlaceholderDraft::open(Purpose purpose) const {
  return {purpose, std::string{group_}, 0, membership().member_id};
}

std::int64_t PlaceholderDraft::next_heartbeat_ms() const {
  const SessionTimeout& timeout = turn_.plugin.session_timeout;
  return turn_.now_ms + timeout.ms(timeout.attempt()) / heartbeats_per_session;
}

}  // namespace muster::upstream_offsets
