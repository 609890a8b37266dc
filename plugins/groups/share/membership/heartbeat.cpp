// ShareGroupHeartbeat. Kafka's steps in Kafka's order: member, group epoch, target, reconciliation,
// state of partitions. [shard]
#include "membership/heartbeat.hpp"

#include <common/scheduler.hpp>
#include <muster/sdk/text.hpp>

#include "membership/advance.hpp"
#include "membership/answer.hpp"
#include "membership/initialising.hpp"
#include "membership/leave.hpp"
#include "membership/target.hpp"
#include "upstream/keeper.hpp"

namespace muster::share {
namespace {

using protocol::Error;

// Whether the heartbeat says nothing about the member that is not known already.
bool brings_nothing_new(const HeartbeatRequest& message, const sdk::Request& request,
                        const MemberMetadata& known) {
  const bool has_same_rack =
      !message.rack_id || (known.rack_id && *message.rack_id == *known.rack_id);
  return has_same_rack && !message.subscribed_topic_names &&
         request.client_id() == known.client_id && request.client_host() == known.client_host;
}

groups::SubscriptionChange change_of(const MemberMetadata& before, const MemberMetadata& after) {
  groups::SubscriptionChange change;
  change.by_name(before.names(), -1);
  change.by_name(after.names(), 1);
  return change;
}

}  // namespace

void Heartbeat::decide(sdk::Decision& decision) const {
  if (const auto refusal = refuse_or_decide(decision)) {
    body_.clear();
    encode(*refusal, request_.version(), body_);
    decision.respond(body_);
  }
}

std::optional<Refusal> Heartbeat::refuse_or_decide(sdk::Decision& decision) const {
  if (auto refusal = check_permission(message_, request_, context_.host, context_.settings)) {
    return refusal;
  }
  if (auto refusal = check_request(message_)) return refusal;
  return message_.member_epoch == leave_epoch ? leave(decision) : beat(decision);
}

std::expected<const Group*, Refusal> Heartbeat::find_group() const {
  if (const Group* known = context_.state.find(message_.group_id)) return known;
  // Its group was deleted. This error makes it join again, where GROUP_ID_NOT_FOUND would end it.
  if (message_.member_epoch != join_epoch) return std::unexpected(unknown_member());
  if (request_.owner().empty()) return &context_.state.not_yet();
  return std::unexpected(Refusal{Error::group_id_not_found,
                                 sdk::text("Group ", message_.group_id, " is not a share group.")});
}

Refusal Heartbeat::unknown_member() const {
  return {Error::unknown_member_id,
          sdk::text("Member ", message_.member_id, " is not a member of group ", message_.group_id,
                    ".")};
}

std::expected<const Member*, Refusal> Heartbeat::find_member(const Group& group) const {
  static const Member nobody;
  const auto refuse = [](Error error, std::string message) {
    return std::unexpected(Refusal{error, std::move(message)});
  };
  const Member* member = group.find_member(message_.member_id);
  const auto max_size = static_cast<std::size_t>(context_.settings.max_size());
  if (member == nullptr && group.members().size() >= max_size) {
    return refuse(
        Error::group_max_size_reached,
        sdk::text("The share group has reached its maximum capacity of ", max_size, " members."));
  }
  const std::int32_t sent = message_.member_epoch;
  if (member == nullptr) {
    if (sent != join_epoch) return std::unexpected(unknown_member());
    return &nobody;
  }
  const CurrentAssignment& current = member->current;
  if (sent == join_epoch || sent == current.epoch) return member;
  if (sent > current.epoch) {
    return refuse(Error::fenced_member_epoch,
                  sdk::text("The share group member has a greater member epoch (", sent,
                            ") than the one known by the group coordinator (", current.epoch,
                            "). The member must abandon all its partitions and rejoin."));
  }
  // The answer with the newer epoch may have been lost.
  if (sent == current.previous_epoch) return member;
  return refuse(
      Error::fenced_member_epoch,
      sdk::text("The share group member has a smaller member epoch (", sent,
                ") than the one known by the group coordinator (", current.epoch,
                "), and it does not match the previous member epoch (", current.previous_epoch,
                "). The member must abandon all its partitions and rejoin."));
}

void Heartbeat::respond(sdk::Decision& decision, std::int32_t epoch,
                        const groups::Partitions* assignment) const {
  body_.clear();
  encode(HeartbeatAnswer{message_.member_id, epoch,
                         context_.settings.timing().heartbeat_interval_ms(message_.group_id),
                         assignment},
         request_.version(), body_);
  decision.respond(body_);
}

// The heartbeat that nearly all are: everything is as it was, so only the session starts anew. What
// it finds is what `beat` would find, sooner.
bool Heartbeat::renew_steady(const Group& group, const Member& member,
                             sdk::Decision& decision) const {
  const std::int32_t epoch = member.current.epoch;
  if (message_.member_epoch != epoch || epoch == join_epoch ||
      !brings_nothing_new(message_, request_, member.metadata) ||
      group.epoch > group.assignment_epoch || group.notes.refresh_wanted ||
      !member.current.is_reconciled_to(group.assignment_epoch) || group.is_assignment_pending() ||
      !is_settled(context_, group)) {
    return false;
  }
  const std::string_view session_key = group.session_key(message_.member_id);
  decision.timer(session_key, context_.settings.session_timeout_ms(message_.group_id));
  context_.settings.timing().heard({message_.group_id, session_key, group.members().size(), false});
  context_.settings.timing().sessions().may_repeat();
  respond(decision, epoch, nullptr);
  return true;
}

MemberMetadata Heartbeat::updated(const MemberMetadata& before) const {
  MemberMetadata after = before;
  if (message_.rack_id) after.rack_id = std::string(*message_.rack_id);
  const auto& names = message_.subscribed_topic_names;
  if (names && !groups::same_names(*names, before.names())) {
    after.topic_names = std::make_shared<const groups::TopicNames>(groups::to_topic_names(*names));
  }
  after.client_id = request_.client_id();
  after.client_host = request_.client_host();
  return after;
}

bool Heartbeat::update_group(Draft& draft, const MemberMetadata& before,
                             const MemberMetadata& after) const {
  const Group& group = draft.group;
  if (after != before) draft.records.member_metadata(message_.member_id, after);
  const bool is_up_to_date = group.assignment_epoch >= group.epoch;
  bool bump = after.names() != before.names() || (is_up_to_date && group.is_assignment_pending());
  const bool is_new = group.find_member(message_.member_id) == nullptr;
  if (!bump && !is_new) {
    groups::Scheduler(draft).on_member_updated(message_.member_id, before, after);
  }
  if (!bump && !group.notes.refresh_wanted) return false;
  const std::uint64_t hash = draft.hash_after(change_of(before, after));
  bump = bump || hash != group.metadata_hash;
  if (bump) {
    draft.bump(hash);
    if (after.names() == before.names()) {
      draft.explain(Cause::metadata);
    } else {
      draft.explain(is_new ? Cause::join : Cause::member_change, message_.member_id);
    }
    context_.rebalances.add(1);
  }
  draft.notes.refresh_wanted = false;
  return bump;
}

std::optional<Refusal> Heartbeat::beat(sdk::Decision& decision) const {
  const auto found = find_group();
  if (!found) return found.error();
  const Group& group = **found;
  const auto sender = find_member(group);
  if (!sender) return sender.error();
  const Member& member = **sender;
  if (renew_steady(group, member, decision)) return std::nullopt;

  const std::string_view id = message_.member_id;
  MemberMetadata after = updated(member.metadata);
  if (group.find_member(id) == nullptr) after.joined_ms = context_.now_ms();
  if (group.members().empty()) expect_arrival(context_, message_.group_id, decision);
  Draft draft(context_, message_.group_id, group);
  const bool group_changed = update_group(draft, member.metadata, after);
  draft.overtake_waiting(id);
  if (after.topic_names != member.metadata.topic_names || !is_settled(context_, group)) {
    ask_for_state(draft, group.subscribed_topics().after(change_of(member.metadata, after)));
  }
  const bool joins = message_.member_epoch == join_epoch;
  // See groups::HeartbeatOrigin::is_behind.
  const bool is_behind = !joins && message_.member_epoch != member.current.epoch;
  // It has no rebalance timeout, but needs the time to confirm a response that arrives late.
  draft.renew_session(id, is_behind,
                      2 * context_.settings.heartbeat_interval_ms(message_.group_id));
  const bool wants_assignment = joins || is_behind || message_.subscribed_topic_names.has_value();
  const std::uint32_t wait_ms = is_behind ? 0 : context_.settings.assignor_wait_ms();
  if (groups::Scheduler(draft).request() && wait_ms > 0) {
    WaitingHeartbeat waiting;
    waiting.member_id = id;
    waiting.wanted_epoch = draft.epoch();
    waiting.member_epoch = member.current.epoch;
    waiting.group_changed = group_changed;
    waiting.wants_assignment = wants_assignment;
    waiting.version = request_.version();
    draft.park(request_.id(), wait_ms, std::move(waiting));
    draft.heard(id, false);
    draft.emit(decision);
    return std::nullopt;
  }
  const CurrentAssignment next =
      is_behind ? member.current
                : advance(draft, {id, after, member.current, group.assignment_epoch,
                                  group.target_of(id), group_changed});
  draft.heard(id, false);
  draft.emit(decision);
  const bool assignment_changed = next.assigned != member.current.assigned;
  respond(decision, next.epoch, wants_assignment || assignment_changed ? &next.assigned : nullptr);
  return std::nullopt;
}

std::optional<Refusal> Heartbeat::leave(sdk::Decision& decision) const {
  const auto found = find_group();
  if (!found) return found.error();
  const Group& group = **found;
  if (group.find_member(message_.member_id) == nullptr) return unknown_member();
  context_.host.info("group ", message_.group_id, ": member ", message_.member_id, " left");
  Draft draft(context_, message_.group_id, group);
  remove_member(draft, message_.member_id);
  draft.emit(decision);
  body_.clear();
  encode(HeartbeatAnswer{message_.member_id, leave_epoch, 0, nullptr}, request_.version(), body_);
  decision.respond(body_);
  return std::nullopt;
}

}  // namespace muster::share
