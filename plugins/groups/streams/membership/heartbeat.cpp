// StreamsGroupHeartbeat. Kafka's steps in Kafka's order: member, topology, group epoch, target,
// reconciliation. [shard]
#include "membership/heartbeat.hpp"

#include <common/classic_requests.hpp>
#include <common/group_lookup.hpp>

#include "classic/upgrade.hpp"
#include "membership/admission.hpp"
#include "membership/check_member.hpp"
#include "membership/leave.hpp"
#include "membership/restarts.hpp"
#include "membership/shutdown.hpp"
#include "membership/task_report.hpp"
#include "membership/validate.hpp"
#include "topology/description.hpp"
#include "topology/internal_topics.hpp"
#include "topology/switching.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

bool same(const std::optional<std::string_view>& sent, const std::optional<std::string>& known) {
  return !sent || (known && *sent == *known);
}

// As in Kafka a heartbeat that is refused for its tasks or offsets has configured the topology.
void leave_configured(const Context& context, std::string_view id, const Group& group,
                      sdk::Decision& decision) {
  if (!group.topology) return;
  TopicCounts counts = counts_for(*group.topology, context.metadata());
  if (group.configured_with == counts) return;
  Draft trace(context, id, group);
  trace.put_configured(std::move(counts));
  trace.emit(decision);
}

Refusal not_a_streams_group(std::string_view group) {
  return {Error::group_id_not_found, sdk::text("Group ", group, " is not a streams group.")};
}

}  // namespace

void Heartbeat::decide(sdk::Decision& decision) const {
  body_.clear();
  if (const auto refusal = refuse_or_decide(decision)) {
    body_.clear();
    encode(*refusal, request_.version(), body_);
  }
  if (!body_.empty()) decision.respond(body_);
}

std::optional<Refusal> Heartbeat::refuse_or_decide(sdk::Decision& decision) const {
  if (auto refusal = check_permission(message_, request_, context_.host, context_.settings)) {
    return refusal;
  }
  if (auto refusal = check_request(message_)) return refusal;
  return message_.member_epoch < join_epoch ? leave(decision) : beat(decision);
}

std::expected<Heartbeat::Basis, Refusal> Heartbeat::find_basis() const {
  if (const Group* known = context_.state.find(message_.group_id)) return Basis{known, {}, {}};
  if (!joins()) {
    return std::unexpected(groups::former_member(
        context_.shard, {message_.group_id, message_.member_id, message_.instance_id}));
  }
  if (request_.owner().empty()) return Basis{&context_.state.not_yet(), {}, {}};
  const auto owner = context_.shard.find_group(message_.group_id);
  const auto listed = groups::listed_by(owner, message_.group_id);
  if (!listed || listed->type != "classic") {
    return std::unexpected(not_a_streams_group(message_.group_id));
  }
  if (listed->state == "Empty") return Basis{&context_.state.not_yet(), owner, {}};
  if (listed->protocol_type != groups::consumer_protocol_type) {
    return std::unexpected(not_a_streams_group(message_.group_id));
  }
  auto upgraded = upgrade(context_, message_, *owner);
  if (!upgraded) return std::unexpected(std::move(upgraded.error()));
  const Group* group = upgraded->get();
  return Basis{group, {}, std::move(*upgraded)};
}

// Whether the group wants nothing of anybody, and nobody of it.
bool Heartbeat::is_steady(const Group& group) const {
  const GroupNotes& notes = group.notes;
  return group.topology && group.configured_with &&
         group.metadata.epoch == group.assignment_epoch &&
         group.metadata.validated_topology_epoch == group.topology->epoch &&
         !notes.refresh_wanted && notes.knows_held_back && group.held_back.empty() &&
         notes.warmup_rules == context_.settings.warmup_rules(message_.group_id) &&
         !notes.live_member.is_open() && !notes.is_delayed && notes.shutdown_requested_by.empty() &&
         notes.endpoint_epoch == message_.endpoint_information_epoch &&
         !wants_description(context_, group, request_.version()) &&
         context_.settings.has_assignment_configs(message_.group_id,
                                                  group.metadata.last_assignment_configs) &&
         context_.settings.rack_aware_tags(message_.group_id).empty();
}

bool Heartbeat::says_nothing_new(const Member& member) const {
  const MemberMetadata& known = *member.metadata;
  return same(message_.instance_id, known.instance_id) && same(message_.rack_id, known.rack_id) &&
         (message_.rebalance_timeout_ms == -1 ||
          message_.rebalance_timeout_ms == known.rebalance_timeout_ms) &&
         (!message_.process_id || *message_.process_id == known.process_id) &&
         !message_.active_tasks && !message_.user_endpoint && !message_.client_tags &&
         !message_.task_offsets && !message_.task_end_offsets && !message_.shutdown_application &&
         request_.client_id() == known.client_id && request_.client_host() == known.client_host &&
         !known.classic;
}

// The heartbeat that nearly all are: everything is as it was, so only the session starts anew. What
// it finds is what `beat` would find, sooner.
bool Heartbeat::renew_steady(const Group& group, sdk::Decision& decision) const {
  if (joins() || !is_steady(group)) return false;
  const Member* member = group.find_member(message_.member_id);
  if (member == nullptr || !member->metadata || message_.member_epoch != member->current.epoch ||
      !member->current.is_reconciled_to(group.assignment_epoch) ||
      member->metadata->topology_epoch < group.topology->epoch || !says_nothing_new(*member)) {
    return false;
  }
  const Settings& settings = context_.settings;
  const std::string_view session_key = group.session_key(message_.member_id);
  decision.timer(session_key, settings.session_timeout_ms(message_.group_id));
  settings.timing().heard({message_.group_id, session_key, group.members().size(),
                           member->metadata->instance_id.has_value()});
  // A missing description is asked for again as time passes.
  if (!lacks_description(context_, group, request_.version()))
    settings.timing().sessions().may_repeat();
  HeartbeatAnswer answer;
  answer.member_id = message_.member_id;
  answer.member_epoch = member->current.epoch;
  answer.heartbeat_interval_ms = settings.timing().heartbeat_interval_ms(message_.group_id);
  answer.task_offset_interval_ms = settings.task_offset_interval_ms(message_.group_id);
  answer.acceptable_recovery_lag = settings.acceptable_recovery_lag(message_.group_id);
  answer.endpoint_epoch = group.notes.endpoint_epoch;
  encode(answer, request_.version(), body_);
  return true;
}

bool Heartbeat::answer_if_waiting(const Group& group, sdk::Decision& decision) const {
  if (joins() || !group.waiting_instances.contains(message_.member_id)) return false;
  Draft draft(context_, message_.group_id, group);
  answer_instance(draft, request_, message_, body_);
  draft.emit(decision);
  return true;
}

std::optional<Refusal> Heartbeat::beat(sdk::Decision& decision) const {
  const auto basis = find_basis();
  if (!basis) return basis.error();
  if (renew_steady(*basis->group, decision) || answer_if_waiting(*basis->group, decision))
    return std::nullopt;
  Draft draft(context_, message_.group_id, *basis->group);
  if (auto retry = notice_restart(draft, message_)) {
    draft.emit(decision);
    return retry;
  }
  auto subject = find_subject(context_, *basis->group, message_, request_.client_id());
  if (!subject) return subject.error();
  if (auto retry = ask_for_task_report(draft, *subject, message_)) {
    draft.emit(decision);
    return retry;
  }
  const auto admission = admit(draft, request_, message_, body_);
  if (!admission) return admission.error();
  if (*admission == Admission::answered) {
    draft.emit(decision);
    return std::nullopt;
  }
  if (*admission == Admission::replaces) draft.notes.live_member = draft.notes.stale_changelog = {};
  if (draft.notes.live_member.is_open()) draft.notes.live_member.finding = request_.client_id();
  if (basis->emptied) draft.take_over(*basis->emptied);
  if (basis->upgraded) write_upgraded(draft);
  MemberMetadata after = updated(subject->metadata, message_, request_);
  if (subject->is_new) after.joined_ms = context_.now_ms();
  subject->compare_tags(context_, message_.group_id, after);
  const MemberUpdate update{*subject, after, message_, *admission == Admission::replaces};
  const auto group = update_group(draft, update);
  if (!group) {
    if (!joins()) leave_configured(context_, message_.group_id, *basis->group, decision);
    if (draft.makes_group() || basis->upgraded) context_.configured.forget(message_.group_id);
    return group.error();
  }
  const auto moved = move(draft, update, *group);
  if (!moved) return moved.error();
  draft.heard(subject->id, after.instance_id.has_value());
  if (update.replaces_topology) record_change(draft, *group->topology, after.client_id);
  if (basis->upgraded) {
    context_.host.info("group ", message_.group_id, " is upgraded to a streams group");
  }
  draft.emit(decision);
  return std::nullopt;
}

WaitingHeartbeat Heartbeat::to_waiting(const Draft& draft, const MemberUpdate& update) const {
  WaitingHeartbeat waiting;
  waiting.member_id = update.subject.id;
  waiting.wanted_epoch = draft.epoch();
  waiting.member_epoch = update.subject.current.epoch;
  waiting.joins = joins();
  waiting.makes_group = draft.makes_group();
  const bool replaces = update.subject.replaces != nullptr;
  const bool imitates_kafka = context_.settings.imitates_kafka();
  // Kafka takes the departed member out before it puts its heir in: a group of one is empty then.
  waiting.ends_shutdown = imitates_kafka && replaces && draft.group.members().size() == 1;
  waiting.endpoint_changed = update.after.user_endpoint != update.subject.metadata.user_endpoint ||
                             (!imitates_kafka && replaces && update.after.user_endpoint);
  waiting.endpoint_epoch = message_.endpoint_information_epoch;
  waiting.owned = owned_tasks(message_);
  waiting.version = request_.version();
  waiting.connection = request_.connection();
  waiting.is_behind = !imitates_kafka && !joins() && message_.member_epoch != waiting.member_epoch;
  return waiting;
}

std::expected<bool, Refusal> Heartbeat::move(Draft& draft, const MemberUpdate& update,
                                             const GroupUpdate& group) const {
  const Subject& subject = update.subject;
  const Target target = next_target(draft, subject, *group.configured);
  draft.overtake_waiting(subject.id);
  if (message_.shutdown_application) request_shutdown(draft, subject.id, subject.replaces);
  WaitingHeartbeat waiting = to_waiting(draft, update);
  draft.renew_session(subject.id, waiting.is_behind, update.after.rebalance_timeout_ms);
  const std::uint32_t wait_ms = context_.settings.assignor_wait_ms();
  if (target.is_asked_for && wait_ms > 0) {
    draft.park(request_.id(), wait_ms, std::move(waiting));
    return false;
  }
  const auto next =
      advance(draft, {subject.id, update.after, subject.current, target.epoch, target.tasks,
                      waiting.owned ? &*waiting.owned : nullptr, origin_of(waiting)});
  if (!next) return std::unexpected(unknown_state());
  const bool tasks_changed = next->assigned != subject.current.assigned;
  respond(draft,
          {subject.id, update.after, *next, *group.configured, request_.version(),
           joins() || waiting.is_behind || tasks_changed, waiting.makes_group,
           waiting.endpoint_changed || (tasks_changed && update.after.user_endpoint),
           waiting.endpoint_epoch, waiting.owned ? &*waiting.owned : nullptr, subject.replaces},
          group, target.delayed);
  if (waiting.ends_shutdown) draft.notes.shutdown_requested_by.clear();
  return true;
}

void Heartbeat::respond(Draft& draft, const Answering& of, const GroupUpdate& group,
                        const std::optional<Status>& delayed) const {
  HeartbeatAnswer answer = make_answer(draft, of);
  std::vector<Status>& statuses = answer.statuses;
  if (group.is_stale) {
    statuses.push_back(stale_topology(of.metadata.topology_epoch, draft.group.topology->epoch));
  }
  if (delayed) statuses.push_back(*delayed);
  if (of.configured.problem) statuses.push_back(*of.configured.problem);
  create_topics(draft,
                {of.configured.topics_to_create,
                 {request_.principal(), request_.client_host()},
                 request_.id(),
                 request_.client_id()},
                statuses);
  finish_answer(draft, of, answer);
  encode(answer, request_.version(), body_);
}

std::optional<Refusal> Heartbeat::leave(sdk::Decision& decision) const {
  const auto basis = find_basis();
  if (!basis) return basis.error();
  const Group& group = *basis->group;
  if (answer_if_waiting(group, decision)) return std::nullopt;
  const auto member = find_leaving(group, message_);
  if (!member) return member.error();
  Draft draft(context_, message_.group_id, group);
  if (message_.shutdown_application) request_shutdown(draft, message_.member_id);
  if (message_.instance_id && message_.member_epoch == static_leave_epoch) {
    leave_for_a_while(draft, message_.member_id);
  } else {
    remove_members(draft, {message_.member_id});
  }
  draft.emit(decision);
  HeartbeatAnswer answer;
  answer.member_id = message_.member_id;
  answer.member_epoch = message_.member_epoch;
  encode(answer, request_.version(), body_);
  return std::nullopt;
}

}  // namespace muster::streams
