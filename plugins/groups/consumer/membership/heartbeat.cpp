// ConsumerGroupHeartbeat. Kafka's steps in Kafka's order: member, regular expressions, group epoch,
// target, reconciliation. [shard]
#include "membership/heartbeat.hpp"

#include <common/classic_records.hpp>
#include <common/classic_requests.hpp>
#include <common/group_lookup.hpp>

#include "expressions/regex.hpp"
#include "membership/answer.hpp"
#include "membership/leave.hpp"
#include "membership/member_update.hpp"
#include "membership/restart.hpp"
#include "membership/subject.hpp"

namespace muster::consumer {
namespace {

using protocol::Error;

std::optional<std::string> owned(std::optional<std::string_view> text) {
  if (!text) return std::nullopt;
  return std::string(*text);
}

bool same(const std::optional<std::string_view>& sent, std::optional<std::string_view> known) {
  return !sent || (known && *sent == *known);
}

// Whether the heartbeat says nothing about the member that is not known already.
bool brings_nothing_new(const HeartbeatRequest& message, const sdk::Request& request,
                        const MemberMetadata& known) {
  return same(message.instance_id, known.instance_id) && same(message.rack_id, known.rack_id) &&
         (message.rebalance_timeout_ms == -1 ||
          message.rebalance_timeout_ms == known.rebalance_timeout_ms) &&
         !message.subscribed_topic_names &&
         same(message.subscribed_topic_regex, known.topic_regex) &&
         same(message.server_assignor, known.server_assignor) &&
         request.client_id() == known.client_id && request.client_host() == known.client_host &&
         !known.classic;
}

bool repeats_assignor(const HeartbeatRequest& message, const State& state) {
  const Group* group = state.find(message.group_id);
  if (group == nullptr) return false;
  const std::string* holder =
      message.instance_id ? group->static_member(*message.instance_id) : nullptr;
  const Member* member = group->find_member(holder == nullptr ? message.member_id : *holder);
  return member != nullptr && same(message.server_assignor, member->metadata.server_assignor);
}

// librdkafka waits only one interval for a response. It then repeats the heartbeat unchanged on a
// new connection, where other clients send every field. A load forgets the connection, which
// matters only if the member's last change has kept its epoch.
bool may_have_missed_response(const Member& member, const sdk::Request& request,
                              const groups::MemberTiming& timing) {
  if (member.connection == request.connection() || !timing.is_adaptive()) return false;
  return member.connection != 0 || member.current.epoch == member.current.previous_epoch;
}

// A load forgets a list that was no proof yet, and a client that has not noticed the load would not
// repeat it. This error makes it send every field. It is asked once.
std::optional<Refusal> ask_for_list(Draft& draft, const Subject& subject,
                                    const HeartbeatRequest& message) {
  const Member& member = subject.member;
  if (message.topic_partitions || member.revocation().told_on || member.metadata.classic ||
      member.current.state != MemberState::unrevoked_partitions) {
    return std::nullopt;
  }
  draft.note(Notes::encode(draft.group_id, RevocationNote{subject.id, groups::list_requested}));
  draft.start_session(subject.id, member.metadata);
  draft.start_revocation(subject.id, member.metadata.rebalance_timeout_ms, true);
  return Refusal{Error::coordinator_not_available,
                 "The member has partitions to revoke; retry with the partitions that it owns."};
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
  if (auto refusal = check_request(message_, request_.version())) return refusal;
  if (message_.server_assignor && !repeats_assignor(message_, context_.state)) {
    if (auto refusal = check_assignor(message_, context_.host, context_.settings)) return refusal;
  }
  const bool leaves =
      message_.member_epoch == leave_epoch || message_.member_epoch == static_leave_epoch;
  return leaves ? leave(decision) : beat(decision);
}

bool Heartbeat::sends_everything() const {
  return message_.rebalance_timeout_ms != -1 &&
         (message_.subscribed_topic_names || message_.subscribed_topic_regex) &&
         message_.topic_partitions;
}

void Heartbeat::respond(sdk::Decision& decision, std::string_view member, std::int32_t epoch,
                        const AssignedPartitions* assignment) const {
  body_.clear();
  encode(HeartbeatAnswer{member, epoch,
                         context_.settings.timing().heartbeat_interval_ms(message_.group_id),
                         assignment},
         request_.version(), body_);
  decision.respond(body_);
}

// The heartbeat that nearly all are: everything is as it was, so only the session starts anew. What
// it finds is what `beat` would find, sooner.
bool Heartbeat::renew_steady(const Group& group, sdk::Decision& decision) const {
  if (group.epoch > group.assignment_epoch || group.notes.refresh_wanted ||
      match_is_due(context_, group)) {
    return false;
  }
  const Member* member = group.find_member(message_.member_id);
  if (member == nullptr || message_.member_epoch != member->current.epoch ||
      !member->current.is_reconciled_to(group.assignment_epoch) || sends_everything() ||
      (message_.topic_partitions && !member->has_listed_all) ||
      may_have_missed_response(*member, request_, context_.settings.timing()) ||
      !brings_nothing_new(message_, request_, member->metadata)) {
    return false;
  }
  const std::string_view session_key = group.session_key(message_.member_id);
  decision.timer(session_key, context_.settings.session_timeout_ms(message_.group_id));
  context_.settings.timing().heard({message_.group_id, session_key, group.members().size(),
                                    member->metadata.instance_id.has_value()});
  // A regular expression falls due for its next match as time passes.
  if (group.subscribed_regexes().size() == 0) context_.settings.timing().sessions().may_repeat();
  respond(decision, message_.member_id, member->current.epoch, nullptr);
  return true;
}

MemberMetadata Heartbeat::updated(const MemberMetadata& before) const {
  MemberMetadata after = before;
  if (message_.instance_id) after.instance_id = owned(message_.instance_id);
  if (message_.rack_id) after.rack_id = owned(message_.rack_id);
  if (message_.rebalance_timeout_ms != -1) {
    after.rebalance_timeout_ms = message_.rebalance_timeout_ms;
  }
  if (message_.server_assignor) after.server_assignor = owned(message_.server_assignor);
  if (message_.subscribed_topic_names &&
      !same_names(*message_.subscribed_topic_names, before.names())) {
    after.topic_names =
        std::make_shared<const TopicNames>(to_topic_names(*message_.subscribed_topic_names));
  }
  if (message_.subscribed_topic_regex) after.topic_regex = owned(message_.subscribed_topic_regex);
  after.client_id = request_.client_id();
  after.client_host = request_.client_host();
  after.classic.reset();
  return after;
}

// A group of the classic protocol may become ours: a member of the new protocol joins it.
std::expected<Heartbeat::Basis, Refusal> Heartbeat::find_basis() const {
  if (const Group* known = context_.state.find(message_.group_id)) return Basis{known, {}, {}};
  if (message_.member_epoch != join_epoch) {
    return std::unexpected(groups::former_member(
        context_.shard, {message_.group_id, message_.member_id, message_.instance_id}));
  }
  if (request_.owner().empty()) return Basis{&context_.state.not_yet(), {}, {}};
  const auto owner = context_.shard.find_group(message_.group_id);
  const auto listed = groups::listed_by(owner, message_.group_id);
  if (!listed || listed->type != "classic") {
    return std::unexpected(
        Refusal{Error::group_id_not_found,
                sdk::text("Group ", message_.group_id, " is not a consumer group.")});
  }
  if (listed->state == "Empty") return Basis{&context_.state.not_yet(), {}, owner};
  auto upgraded = upgrade(context_, message_.group_id, *owner, *listed);
  if (!upgraded) return std::unexpected(std::move(upgraded.error()));
  const Group* group = &(*upgraded)->group;
  return Basis{group, std::move(*upgraded), {}};
}

std::optional<Refusal> Heartbeat::beat(sdk::Decision& decision) const {
  const auto basis = find_basis();
  if (!basis) return basis.error();
  const Group& group = *basis->group;
  if (renew_steady(group, decision)) return std::nullopt;

  auto subject = find_subject(context_, group, message_);
  if (!subject && subject.error().error == Error::unreleased_instance_id) {
    Draft draft(context_, message_.group_id, group);
    if (auto retry = notice_restart(draft, message_)) {
      draft.emit(decision);
      return retry;
    }
  }
  if (!subject) return subject.error();
  MemberMetadata after = updated(subject->member.metadata);
  if (subject->is_new_to(group)) after.joined_ms = context_.now_ms();
  subject->compare_tags(context_, message_.group_id, after);

  Draft draft(context_, message_.group_id, group);
  if (auto retry = ask_for_list(draft, *subject, message_)) {
    draft.emit(decision);
    return retry;
  }
  if (basis->emptied) draft.take_over(*basis->emptied);
  if (basis->upgraded) {
    draft.records.add(groups::classic_tombstone(message_.group_id));
    draft.records.whole_group(group);
  }
  const auto changed =
      update_member(draft, {*subject, after, {request_.principal(), request_.client_host()}});
  if (!changed) return changed.error();
  if (subject->member.metadata.classic) {
    draft.end_rejoin(subject->id);
    draft.cancel_timer(Timer::sync, subject->id);
  }

  WaitingHeartbeat waiting;
  const bool joins = message_.member_epoch == join_epoch;
  const bool is_behind = !joins && message_.member_epoch != subject->member.current.epoch;
  waiting.wants_assignment =
      joins || is_behind || sends_everything() ||
      may_have_missed_response(subject->member, request_, context_.settings.timing());
  waiting.version = request_.version();
  // Clients send every field after a timeout or an error.
  waiting.origin = {request_.connection(), !sends_everything(), joins, is_behind,
                    context_.settings.timing().is_settling()};
  if (message_.topic_partitions) waiting.owned = to_partitions(*message_.topic_partitions);
  const bool wants_assignment = waiting.wants_assignment;
  const auto next =
      move_member(draft, {*subject, after, *changed, request_.id(), std::move(waiting)});
  if (!next) return next.error();
  draft.heard(subject->id, after.instance_id.has_value());
  draft.emit(decision);
  if (!*next) return std::nullopt;
  const bool assignment_changed = (*next)->assigned != subject->member.current.assigned;
  respond(decision, subject->id, (*next)->epoch,
          wants_assignment || assignment_changed ? &(*next)->assigned : nullptr);
  return std::nullopt;
}

std::optional<Refusal> Heartbeat::leave(sdk::Decision& decision) const {
  const auto basis = find_basis();
  if (!basis) return basis.error();
  const Group& group = *basis->group;
  const auto id = find_leaving(group, message_);
  if (!id) return id.error();
  Draft draft(context_, message_.group_id, group);
  if (message_.instance_id && message_.member_epoch == static_leave_epoch) {
    leave_for_a_while(draft, *id);
  } else {
    remove_members(draft, {*id});
  }
  draft.emit(decision);
  body_.clear();
  encode(HeartbeatAnswer{*id, message_.member_epoch, 0, nullptr}, request_.version(), body_);
  decision.respond(body_);
  return std::nullopt;
}

}  // namespace muster::consumer
