#include "placeholder.hpp"

#include <algorithm>
#include <utility>

#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include "responses.hpp"

namespace muster::upstream_offsets {

namespace {

using protocol::Error;

constexpr std::int16_t join_version = 7;
constexpr std::int16_t sync_version = 5;
constexpr std::int16_t heartbeat_version = 4;
constexpr std::int16_t leave_version = 4;
constexpr std::int16_t consumer_describe_version = 0;
constexpr std::int16_t share_describe_version = 1;
constexpr std::string_view consumer_type = "consumer";
constexpr std::int32_t rebalance_timeout_ms = 30'000;
constexpr std::int64_t heartbeats_per_session = 5;
constexpr std::int64_t heartbeat_retry_ms = 5000;
// The upstream may be upgraded, or have its share groups turned on.
constexpr std::int64_t share_review_ms = 60'000;

template <class Response>
std::int16_t error_of(const std::optional<Response>& response) {
  return response ? response->error_code : code(Error::network_exception);
}

// The group's error, and whether it has members.
template <class Response>
std::pair<std::int16_t, bool> described(const Reply& reply, std::int16_t version) {
  const auto response = reply.decode<Response>(version);
  if (!response || response->groups.size() != 1) return {code(Error::network_exception), false};
  return {response->groups.front().error_code, !response->groups.front().members.empty()};
}

std::string_view remedy(std::int16_t error) {
  switch (static_cast<Error>(error)) {
    case Error::group_authorization_failed: return "give Muster's principal READ on the group";
    case Error::invalid_session_timeout:
      return "set upstream.offsets.session.timeout.ms to a value that the upstream allows";
    default: return "stop the group's members that connect to the upstream directly";
  }
}

}  // namespace

std::string foreign_placeholder_text(std::string_view deployment) {
  const std::string_view name = deployment.empty() ? "NAME" : deployment;
  return sdk::text("The placeholder member of deployment '", name,
                   "' holds the group on the upstream, so members wait. If that deployment is "
                   "gone, or is this one under a former name, run `muster group release --all "
                   "--deployment ",
                   name, " --config FILE`.");
}

void PlaceholderDraft::create() {
  // The record precedes the first join, so that no crash leaves a member that nobody removes.
  value_.emplace().membership.protocol_name = turn_.plugin.protocol_name;
  store_membership(group_, &value_->membership, turn_.out);
  // The side would be wrong if upstream.groups were set again.
  if (!turn_.plugin.is_selective && turn_.state.sides.contains(group_)) {
    store_side(group_, nullptr, turn_.out);
  }
}

void PlaceholderDraft::reserve_until(std::int64_t ms) {
  if (ms == progress().reserved_until_ms) return;
  if (!is_reserved()) value_->progress.reserved_since_ms = turn_.now_ms;
  value_->progress.reserved_until_ms = ms;
  set(progress());
}

void PlaceholderDraft::describe_share_rival() {
  set({Phase::joining, 0, progress().refusal, progress().rival});
  turn_.call(open(Purpose::describe_share_rival), protocol::ShareGroupDescribeRequest{{group_}},
             share_describe_version);
}

void PlaceholderDraft::look_for_shares() {
  turn_.call(open(Purpose::look_for_shares), protocol::ShareGroupDescribeRequest{{group_}},
             share_describe_version);
}

void PlaceholderDraft::on_looked_for_shares(const Reply& reply) {
  const std::int16_t error =
      described<protocol::ShareGroupDescribeResponse>(reply, share_describe_version).first;
  if (!is(Phase::ready) || !yields_to_share_group() || is_retriable(error)) return;
  if (error == 0 || error == code(Error::group_id_not_found)) return leave();
  assume_no_shares();
  set(progress());
}

void PlaceholderDraft::assume_no_shares() {
  value_->progress.no_shares_until_ms = turn_.now_ms + share_review_ms;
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
  set({.phase = Phase::joining,
       .refusal = progress().refusal,
       .rival = progress().rival,
       .join_token = turn_.next_token,
       .is_confirmed = progress().is_confirmed});
  publish(topics_of(turn_.shard, group_, topics(), Search::full));
  call.request = turn_.plugin.session_timeout.attempt();
  send_join(call, call.request);
  ++turn_.joins;
  if (is_reserved() && membership().member_id.empty()) confirm_join_soon();
}

void PlaceholderDraft::confirm_join_soon() {
  constexpr std::uint32_t pause_ms = 100;
  turn_.out.timer(sdk::text(confirm_timer, group_), pause_ms);
}

// A join under a wrong member id changes nothing. The upstream fences it only if all members have
// this deployment's protocol, and one has the placeholder's instance id.
void PlaceholderDraft::confirm_join() {
  if (!turn_.state.calls.contains(progress().join_token)) return;
  send_join({Purpose::confirm_join, std::string{group_}, progress().join_token, "muster-probe"},
            turn_.plugin.session_timeout.attempt());
}

void PlaceholderDraft::on_confirmation(const OpenCall& call, const Reply& reply) {
  if (!turn_.state.calls.contains(call.request)) return;
  const std::int16_t error = error_of(reply.decode<protocol::JoinGroupResponse>(join_version));
  if (error == code(Error::unknown_member_id)) confirm_join_soon();
  if (error != code(Error::fenced_instance_id)) return;
  log_acceptance();
  set({.phase = Phase::joining, .is_confirmed = true});
}

void PlaceholderDraft::log_acceptance() const {
  if (progress().refusal == 0) return;
  turn_.plugin.host.info("the upstream accepted the placeholder member of group '", group_, "'");
}

void PlaceholderDraft::send_join(const OpenCall& call, std::uint64_t attempt) {
  protocol::JoinGroupRequest request;
  request.group_id = group_;
  request.member_id = call.member_id;
  request.session_timeout_ms = static_cast<std::int32_t>(turn_.plugin.session_timeout.ms(attempt));
  request.rebalance_timeout_ms = rebalance_timeout_ms;
  request.group_instance_id = placeholder_instance;
  request.protocol_type = consumer_type;
  const protocol::Buffer subscription = encode_subscription(topics());
  request.protocols.push_back({turn_.plugin.protocol_name, subscription});
  turn_.call(call, request, join_version);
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
    case Purpose::confirm_join: on_confirmation(call, reply); return true;
    case Purpose::sync:
    case Purpose::sync_update: return on_synced(call.purpose, reply);
    case Purpose::leave: return on_left(reply, is_wanted);
    case Purpose::look_for_shares: on_looked_for_shares(reply); return true;
    case Purpose::describe_share_rival:
    case Purpose::describe_consumer_rival: return on_rival_described(call, reply);
    case Purpose::describe_classic_rival:
      on_classic_rival_described(reply);
      return !is(Phase::stale);
    case Purpose::check_leftover: on_leftover_checked(reply, is_wanted); return true;
    case Purpose::delete_leftover: finish_leave(is_wanted); return true;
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
  if (error_of(joined) == code(Error::inconsistent_group_protocol)) {
    describe_share_rival();
    return true;
  }
  // This is how a consumer group refuses the placeholder's metadata, but also how any fault looks.
  if (error_of(joined) == code(Error::unknown_server_error)) {
    turn_.call(open(Purpose::describe_consumer_rival),
               protocol::ConsumerGroupDescribeRequest{{group_}}, consumer_describe_version);
    return true;
  }
  // A direct consumer that the upstream refuses also ends the held join. Unless it is back before
  // the initial delay ends, the upstream waits for the whole rebalance timeout.
  if (error_of(joined) == code(Error::rebalance_in_progress) && progress().is_confirmed) {
    join();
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
  store({std::string{joined->member_id}, joined->generation_id, turn_.plugin.protocol_name});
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
  log_acceptance();
  // A new member id causes no rebalance, so the upstream may have kept earlier topics.
  if (Topics kept = decode_assignment(synced->assignment);
      purpose == Purpose::sync && kept != topics()) {
    publish(std::move(kept));
    set({Phase::outdated});
    return true;
  }
  // The join has searched all topics, which is enough unless members have arrived while it was
  // held.
  const bool was_early = topics().empty() || progress().is_confirmed;
  set({Phase::ready, next_heartbeat_ms()});
  review(was_early ? Search::full : Search::published_only);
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
  // The empty classic group that is left would keep the upstream from having the share group.
  if (error == 0 && is_share_group(turn_.shard, group_)) {
    turn_.call_for_offsets(open(Purpose::check_leftover));
    return true;
  }
  if (error != 0 && !is_wanted && !rejects_member(error)) {
    turn_.plugin.host.warn("cannot remove the placeholder member of group '", group_,
                           "': ", name(static_cast<Error>(error)), "; its session will time out");
  }
  // If a late join has replaced the member, only another join yields an id to leave with.
  const bool is_replaced = error == code(Error::fenced_instance_id);
  finish_leave(is_wanted || is_replaced, is_replaced ? membership().protocol_name : "");
  return true;
}

void PlaceholderDraft::on_leftover_checked(const Reply& reply, bool is_wanted) {
  if (!reply.shows_no_offsets()) return finish_leave(is_wanted);
  // The call waits for this write, which a deposed owner cannot commit. If the call fails, the
  // upstream deletes the group when it next looks for expired offsets.
  store_membership(group_, &membership(), turn_.out);
  turn_.call(open(Purpose::delete_leftover), protocol::DeleteGroupsRequest{{group_}},
             delete_version);
}

void PlaceholderDraft::finish_leave(bool joins_again, std::string protocol_name) {
  if (!joins_again) return drop();
  store({.member_id = {}, .protocol_name = std::move(protocol_name)});
  publish({});
  set({Phase::stale});
}

bool PlaceholderDraft::on_rival_described(const OpenCall& call, const Reply& reply) {
  const bool is_share = call.purpose == Purpose::describe_share_rival;
  const auto [error, is_running] =
      is_share
          ? described<protocol::ShareGroupDescribeResponse>(reply, share_describe_version)
          : described<protocol::ConsumerGroupDescribeResponse>(reply, consumer_describe_version);
  const std::int16_t refusal = code(Error::inconsistent_group_protocol);
  if (is_retriable(error)) {
    fail_join(error);
  } else if (!is_share) {
    fail_join(code(Error::unknown_server_error), is_running ? Rival::members : Rival::unknown);
  } else if (error == 0) {
    value_->progress.no_shares_until_ms = 0;
    // The upstream responds so to the commits of another type of group.
    const bool is_misfit = turn_.shard.find_group(group_) && !is_share_group(turn_.shard, group_);
    fail_join(is_misfit ? code(Error::group_id_not_found) : refusal,
              is_running ? Rival::share_members : Rival::empty_share);
  } else if (yields_to_share_group() && error == code(Error::group_id_not_found)) {
    turn_.call_for_description(open(Purpose::describe_classic_rival));
    return true;
  } else if (yields_to_share_group()) {
    assume_no_shares();
    set({Phase::stale});
    return true;
  } else if (has_share_rival()) {
    set({Phase::stale, 0, refusal});  // The share group is gone, so a join may succeed now.
    return true;
  } else if (error == code(Error::group_id_not_found) ||
             error == code(Error::unsupported_version)) {
    turn_.call_for_description(open(Purpose::describe_classic_rival));
    return true;
  } else {
    fail_join(refusal);
  }
  return false;
}

void PlaceholderDraft::on_classic_rival_described(const Reply& reply) {
  const std::int16_t refusal = code(Error::inconsistent_group_protocol);
  const auto holder = reply.placeholder();
  if (!holder) return fail_join(holder.error());
  // This state has had that name, and a stop has cut off its last join.
  if (*holder && membership().protocol_name != turn_.plugin.protocol_name &&
      membership().protocol_name == sdk::text(upstream::placeholder_protocol_prefix, **holder)) {
    return leave();
  }
  // The same under the present name. Only a join yields an id to leave with.
  if (*holder && yields_to_share_group() &&
      turn_.plugin.protocol_name == sdk::text(upstream::placeholder_protocol_prefix, **holder)) {
    return join();
  }
  if (*holder) return fail_join(refusal, Rival::deployment, **holder);
  if (yields_to_share_group()) return fail_join(refusal, Rival::empty_share);
  // Whatever refused the join has left since, and may have been a placeholder.
  if (reply.shows_empty_group()) return fail_join(code(Error::rebalance_in_progress));
  // Beside a share group here, a group of another type there is not the same group.
  fail_join(refusal, is_share_group(turn_.shard, group_) ? Rival::unknown : Rival::members);
}

void PlaceholderDraft::on_heartbeat(const OpenCall& call, const Reply& reply) {
  if (!exists() || call.request != static_cast<std::uint64_t>(membership().generation)) return;
  const std::int16_t error = error_of(reply.decode<protocol::HeartbeatResponse>(heartbeat_version));
  if (rejects_member(error)) return give_up(call.member_id, turn_.plugin.metrics.fenced);
  if (error == 0 || !is(Phase::ready)) return;
  set({Phase::ready, std::min(progress().due_ms, turn_.now_ms + heartbeat_retry_ms)});
}

void PlaceholderDraft::fail_join(std::int16_t error, Rival rival, std::string_view deployment) {
  // Another join of the same instance, such as a late one of ours, fences a join that still waits.
  const bool is_refusal = !is_retriable(error) && error != code(Error::fenced_instance_id) &&
                          error != code(Error::unknown_member_id) &&
                          error != code(Error::rebalance_in_progress);
  const bool is_relayed = turn_.plugin.is_selective && !turn_.shard.find_group(group_);
  // The members of a share group have left, and direct ones have followed them.
  const bool has_gone_back =
      rival == Rival::share_members && !is_reserved() && !has_members(turn_.shard, group_);
  const bool is_news =
      !is_relayed && !has_gone_back && (error != progress().refusal || rival != progress().rival);
  if (rival == Rival::deployment) {
    if (!deployment.empty() && deployment != progress().rival_name) {
      turn_.plugin.host.warn("group '", group_, "' cannot start. ",
                             foreign_placeholder_text(deployment));
    }
  } else if (rival == Rival::empty_share) {
    if (is_news && error == code(Error::group_id_not_found)) {
      turn_.plugin.host.warn("group '", group_, "' cannot use its offsets; delete the upstream's ",
                             "empty share group of that name");
    }
  } else if (is_news && is_refusal) {
    turn_.plugin.host.warn("group '", group_,
                           "' cannot start and cannot use its offsets, because the upstream ",
                           "refuses its placeholder member with ", name(static_cast<Error>(error)),
                           "; ", remedy(error));
  }
  set({.phase = Phase::stale,
       .due_ms = turn_.now_ms + retry_ms,
       .refusal = is_refusal ? error : std::int16_t{0},
       .rival = rival,
       .rival_name = std::string{deployment}});
}

void PlaceholderDraft::store(const Membership& membership) {
  if (membership == value_->membership) return;
  value_->membership = membership;
  store_membership(group_, &membership, turn_.out);
}

void PlaceholderDraft::set(Progress progress) {
  if (is(Phase::ready) && progress.phase != Phase::ready) turn_.plugin.sessions.end_repeats();
  progress.reserved_until_ms = value_->progress.reserved_until_ms;
  progress.reserved_since_ms = value_->progress.reserved_since_ms;
  progress.no_shares_until_ms = value_->progress.no_shares_until_ms;
  if (progress.rival == Rival::deployment && progress.rival_name.empty()) {
    progress.rival_name = value_->progress.rival_name;
  }
  value_->progress = progress;
  value_->is_as_loaded = false;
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
