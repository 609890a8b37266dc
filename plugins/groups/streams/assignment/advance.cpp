// The last steps of a heartbeat. [shard]
#include "assignment/advance.hpp"

#include <algorithm>
#include <common/member_tags.hpp>

#include "assignment/reconcile.hpp"
#include "assignment/warmup_progress.hpp"
#include "membership/check_member.hpp"
#include "membership/shutdown.hpp"
#include "topology/description.hpp"

namespace muster::streams {
namespace {

using groups::Listed;
using protocol::Error;

void tell_endpoints(Draft& draft, const Answering& of, HeartbeatAnswer& answer) {
  std::int32_t& epoch = draft.notes.endpoint_epoch;
  const std::int32_t before = epoch;
  const bool imitates_kafka = draft.context.settings.imitates_kafka();
  if (of.endpoints_changed) ++epoch;
  // A client keeps its endpoint epoch when it joins again, even if the group is a new one.
  const bool is_due = of.endpoints_changed && !imitates_kafka;
  if (is_due || epoch != of.endpoint_epoch) answer.endpoints = endpoints_of(draft, of);
  // As in Kafka what the very first heartbeat of a group counts is lost.
  if (of.makes_group && (imitates_kafka || draft.makes_group())) epoch = before;
  answer.endpoint_epoch = epoch;
  // The list lacks what this decision has done to other members.
  if (!imitates_kafka && before != draft.group.notes.endpoint_epoch) ++epoch;
}

// Whether the member owns other tasks than it has been given, since the answer that told it was
// lost with its connection or its coordinator. In Kafka it is not told again: tasks it does not
// know of are run by nobody, and those it should give up cost it its membership.
bool has_missed_tasks(const Draft& draft, const Answering& of) {
  return draft.context.settings.topology_updates() == TopologyUpdates::kip && of.owned != nullptr &&
         (!are_same(*of.owned, of.next.assigned) || of.next.state == MemberState::unrevoked_tasks);
}

Listed compare_list(const TasksByRole* owned, const CurrentAssignment& current) {
  if (owned == nullptr) return Listed::nothing;
  if (includes(*owned, current.assigned) && includes(*owned, current.pending_revocation)) {
    return Listed::all;
  }
  if (owned->empty() && !current.assigned.empty()) return Listed::behind;
  return intersects(*owned, current.pending_revocation) ? Listed::other : Listed::released;
}

// A classic member has applied its last assignment before it rejoins.
bool needs_proof(const Draft& draft, const Advance& step) {
  return !step.metadata.classic &&
         draft.context.settings.topology_updates() == TopologyUpdates::kip;
}

std::optional<CurrentAssignment> next_step(const Draft& draft, const Advance& step,
                                           const groups::Revocation& revocation) {
  if (step.origin.is_behind || step.current.is_reconciled_to(step.target_epoch))
    return step.current;
  TasksByRole room;
  const TasksByRole& target = steered_tasks(draft.steering(), draft.group, step.target, room);
  ReconcileInput input{step.current, step.metadata.process_id, step.target_epoch, target,
                       step.owned,   draft.group.owners()};
  if (needs_proof(draft, step) && !step.origin.joins &&
      step.current.state != MemberState::unknown) {
    input.owned = nullptr;
    input.has_revoked = revocation.is_proved(compare_list(step.owned, step.current), step.origin,
                                             draft.context.monotonic_ms());
  }
  return reconcile(input);
}

protocol::Buffer to_body(const Refusal& refusal, std::int16_t version) {
  protocol::Buffer body;
  encode(refusal, version, body);
  return body;
}

std::vector<Status> first_statuses(const Group& group, const MemberMetadata& member,
                                   const ConfiguredTopology& configured, bool is_late) {
  std::vector<Status> out;
  if (runs_older_topology(group, member)) {
    out.push_back(stale_topology(member.topology_epoch, group.topology->epoch));
  }
  if (is_late) out.push_back(delayed_by_assignment_interval());
  if (configured.problem) out.push_back(*configured.problem);
  return out;
}

}  // namespace

std::optional<CurrentAssignment> advance(Draft& draft, const Advance& step) {
  const Member* member = draft.group.find_member(step.member_id);
  const groups::Revocation before = member == nullptr ? groups::Revocation{} : member->revocation;
  auto next = next_step(draft, step, before);
  if (!next) return next;
  const bool has_moved = *next != step.current;
  if (has_moved) draft.records.current(step.member_id, *next);
  if (step.metadata.classic) return next;  // revokes by rejoining, which has timers of its own
  const bool revokes = next->state == MemberState::unrevoked_tasks;
  groups::Revocation after;
  Listed listed = Listed::nothing;
  if (needs_proof(draft, step)) {
    listed = compare_list(step.owned, *next);
    after = before.after(listed, step.origin,
                         {!includes(step.current.assigned, next->assigned), revokes,
                          !includes(step.current.pending_revocation, next->pending_revocation)},
                         draft.context.monotonic_ms());
  }
  if (after != before) {
    draft.note(Notes::encode(draft.group_id, RevocationNote{step.member_id, after}));
  }
  if (!has_moved && after.released_since_ms == before.released_since_ms) return next;
  // A member that says that it has revoked owes nothing more, even if that is no proof yet.
  if (revokes && !after.released_since_ms) {
    draft.start_revocation(step.member_id, step.metadata.rebalance_timeout_ms,
                           listed == Listed::behind);
  } else {
    draft.cancel_timer(Timer::rebalance, step.member_id);
  }
  return next;
}

protocol::Buffer endpoints_of(const Draft& draft, const Answering& of) {
  const Group& group = draft.group;
  if (!group.has_endpoints() && !of.metadata.user_endpoint) return encode_list({});
  const sdk::Metadata metadata = draft.context.metadata();
  const PartitionCounts counts = counts_of(metadata);
  EndpointTable& table = group.endpoint_table;
  table.follow(group, of.configured);
  if (of.replaces != nullptr) table.suppose(*of.replaces, nullptr, of.configured);
  Member self;
  self.metadata = of.metadata;
  self.current = of.next;
  table.suppose(of.member_id, &self, of.configured);
  if (!draft.context.settings.imitates_kafka() || is_steered(draft.steering())) {
    return encode_list(table.by_endpoint(of.configured, counts));
  }
  return encode_list(table.by_member(of.member_id, group.members().size(), of.configured, counts));
}

HeartbeatAnswer make_answer(Draft& draft, const Answering& of) {
  const Settings& settings = draft.context.settings;
  HeartbeatAnswer answer;
  answer.member_id = of.member_id;
  answer.member_epoch = of.next.epoch;
  answer.task_offset_interval_ms = settings.task_offset_interval_ms(draft.group_id);
  if (!draft.held_back().empty()) {
    answer.task_offset_interval_ms = std::min(answer.task_offset_interval_ms, warmup_interval_ms);
  }
  answer.acceptable_recovery_lag = settings.acceptable_recovery_lag(draft.group_id);
  if (of.tells_tasks || has_missed_tasks(draft, of)) answer.tasks = &of.next.assigned;
  tell_endpoints(draft, of, answer);
  answer.wants_description =
      ask_for_description(draft, {of.metadata.topology_epoch, of.configured.epoch, of.version});
  return answer;
}

namespace {

void add_last_statuses(const Draft& draft, const Answering& of, std::vector<Status>& statuses) {
  const std::string& requested_by = draft.notes.shutdown_requested_by;
  if (must_shut_down(draft, of.member_id)) statuses.push_back(shutdown_application(requested_by));
  if (of.version < 1) return;
  const Settings& settings = draft.context.settings;
  auto wanted = settings.rack_aware_tags(draft.group_id);
  if (wanted.empty()) return;
  const groups::Tags given =
      groups::MemberTags(settings.member_tags(draft.group_id)).of_member(of.metadata);
  std::erase_if(wanted, [&](std::string_view tag) { return given.contains(tag); });
  if (auto status = missing_client_tags(wanted, of.metadata.client_tags)) {
    statuses.push_back(std::move(*status));
  }
}

// Clients log every status of every response, so a member with a lasting one gets no short
// interval.
std::int32_t interval_ms(const Draft& draft, const std::vector<Status>& statuses,
                         std::uint64_t token) {
  const Context& context = draft.context;
  const std::int32_t longest_ms = context.settings.heartbeat_interval_ms(draft.group_id);
  const auto lasts = [](const Status& one) { return one.code != StatusCode::assignment_delayed; };
  if (std::ranges::any_of(statuses, lasts)) return longest_ms;
  const auto& timing = context.settings.timing();
  // The draft reports its change when it is emitted, which is too late for this response.
  if (!draft.records.entries().empty()) timing.sessions().changed(draft.group_id);
  const std::int32_t usual_ms = timing.heartbeat_interval_ms(draft.group_id, token);
  if (!draft.notes.is_delayed || usual_ms == longest_ms) return usual_ms;
  const auto due_ms =
      context.shard.timer_due_ms(to_text(TimerKey{Timer::delay, draft.group_id, {}}));
  const std::int64_t left_ms = due_ms ? *due_ms - context.now_ms()
                                      : context.settings.initial_rebalance_delay_ms(draft.group_id);
  return static_cast<std::int32_t>(std::min<std::int64_t>(left_ms + usual_ms, longest_ms));
}

}  // namespace

void finish_answer(const Draft& draft, const Answering& of, HeartbeatAnswer& answer,
                   std::uint64_t token) {
  add_last_statuses(draft, of, answer.statuses);
  answer.heartbeat_interval_ms = interval_ms(draft, answer.statuses, token);
}

void answer_waiting(Draft& draft, std::uint64_t token) {
  const Group& group = draft.group;
  const WaitingHeartbeat& waiting = group.waiting.at(token);
  const Member* member = group.find_member(waiting.member_id);
  // Gone meanwhile, or for a while. One that was gone for a while may come back in another name.
  const bool is_away =
      member != nullptr && has_left(*member) && waiting.member_epoch != static_leave_epoch;
  if (member == nullptr || !member->metadata || is_away) {
    return draft.complete(
        token, to_body({Error::unknown_member_id,
                        sdk::text("Member ", waiting.member_id, " is not a member of group ",
                                  draft.group_id, ".")},
                       waiting.version));
  }
  const auto& configured =
      draft.context.configured.of(draft.group_id, group.topology, draft.context.metadata());
  if (!configured) return draft.complete(token, to_body(configured.error(), waiting.version));
  std::optional<CurrentAssignment> next = member->current;
  // A later heartbeat came, or one has moved it on: what this one said it owns is out of date.
  const bool is_outdated = member->current.epoch != waiting.member_epoch;
  if (!is_outdated) {
    next = advance(draft, {waiting.member_id, *member->metadata, member->current,
                           draft.assignment_epoch(), draft.target_of(waiting.member_id),
                           waiting.owned ? &*waiting.owned : nullptr, origin_of(waiting)});
  }
  if (!next) return draft.complete(token, to_body(unknown_state(), waiting.version));
  const bool tasks_changed = next->assigned != member->current.assigned;
  const Answering of{waiting.member_id,
                     *member->metadata,
                     *next,
                     *configured,
                     waiting.version,
                     waiting.joins || waiting.is_behind || is_outdated || tasks_changed,
                     waiting.makes_group,
                     waiting.endpoint_changed || (tasks_changed && member->metadata->user_endpoint),
                     waiting.endpoint_epoch,
                     waiting.owned ? &*waiting.owned : nullptr,
                     nullptr};
  HeartbeatAnswer answer = make_answer(draft, of);
  answer.statuses = first_statuses(group, *member->metadata, *configured,
                                   draft.assignment_epoch() == group.assignment_epoch);
  finish_answer(draft, of, answer, token);
  if (waiting.ends_shutdown) draft.notes.shutdown_requested_by.clear();
  protocol::Buffer body;
  encode(answer, waiting.version, body);
  draft.complete(token, std::move(body));
}

}  // namespace muster::streams
