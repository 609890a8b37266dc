// What a member's heartbeat or JoinGroup does to it and to the group. [shard]
#include "membership/member_update.hpp"

#include <common/scheduler.hpp>

#include <algorithm>

#include "assignment/advance.hpp"
#include "assignment/target.hpp"
#include "classic/embedded_protocol.hpp"
#include "classic/server_assignment.hpp"

namespace muster::consumer {
namespace {

// The departed static member goes, its copy under the new id comes, with all that it had.
void replace(Draft& draft, const Subject& subject) {
  draft.records.remove_member(*subject.replaces);
  draft.records.member_metadata(subject.id, subject.member.metadata);
  draft.records.target(subject.id, draft.group.target_of(subject.target_holder()));
  draft.records.current(subject.id, subject.member.current);
  if (*subject.replaces != subject.id) draft.cancel_timers(*subject.replaces);
  // A steered group's assignor depends on whether it has any KIP-848 member.
  if (draft.context.is_steered(draft.group_id)) draft.start_timer(Timer::review, {}, 0);
}

// Bumps the group epoch if `wanted` or if the topics have changed.
void refresh(Draft& draft, const MemberMetadata& before, const MemberMetadata& after, bool wanted) {
  SubscriptionChange change;
  change.by_name(before.names(), -1);
  change.by_name(after.names(), 1);
  const Group& group = draft.group;
  const std::string_view old_regex = before.regex();
  // Of a regular expression that loses its last member the matches go too.
  if (old_regex != after.regex() && group.subscribers_of(old_regex) == 1) {
    if (const ResolvedRegex* gone = group.resolved(old_regex)) change.by_regex(gone->topics, -1);
  }
  const std::uint64_t hash = draft.hash_after(change);
  if (wanted || hash != group.metadata_hash) {
    draft.bump(hash);
    draft.context.rebalances.add(1);
  }
  draft.notes.refresh_wanted = false;
  if (group.has_partition_metadata) draft.records.remove_partition_metadata();
}

}  // namespace

std::expected<Updated, Refusal> update_member(Draft& draft, const MemberUpdate& update) {
  const Group& group = draft.group;
  const Settings& settings = draft.context.settings;
  const MemberMetadata& before = update.subject.member.metadata;
  const MemberMetadata& after = update.after;
  if (update.subject.replaces != nullptr) replace(draft, update.subject);
  if (after != before) draft.records.member_metadata(update.subject.id, after);
  const auto regexes = update_regexes(draft, before, after, update.caller);
  if (!regexes) return std::unexpected(regexes.error());

  Updated out;
  const bool names_changed = after.names() != before.names();
  out.subscription_changed = names_changed || *regexes != RegexUpdate::unchanged;
  bool assignor_changed = false;
  if ((after.server_assignor != before.server_assignor ||
       after.prefers_range() != before.prefers_range()) &&
      settings.configured_assignor(draft.group_id).empty()) {
    draft.voted_assignor = preferred_assignor(draft.context, draft.group_id, group, before, after);
    assignor_changed =
        draft.voted_assignor != preferred_assignor(draft.context, draft.group_id, group);
  }
  const bool bump = names_changed || *regexes == RegexUpdate::changed_and_resolved ||
                    assignor_changed || update.subject.is_retagged;
  const std::string_view id = update.subject.id;
  const bool is_new = update.subject.is_new_to(group);
  if (bump && is_new && !assignor_changed && draft.wait_as_successor(id, after)) return out;
  if (bump || group.notes.refresh_wanted) refresh(draft, before, after, bump);
  if (bump) {
    draft.explain(is_new ? Cause::join : Cause::member_change, id);
  } else if (draft.epoch() != group.epoch) {
    draft.explain(Cause::metadata);
  } else if (!is_new) {
    groups::Scheduler scheduler(draft);
    scheduler.on_member_updated(id, before, after);
    if (!std::ranges::equal(user_data_of(before.classic), user_data_of(after.classic))) {
      const Subject& subject = update.subject;
      scheduler.on_user_data(
          id, subject.replaces == nullptr && !group.has_reached_target(subject.member));
    }
  }
  return out;
}

std::expected<std::optional<CurrentAssignment>, Refusal> move_member(Draft& draft,
                                                                     MemberMove move) {
  const Group& group = draft.group;
  const Subject& subject = move.subject;
  std::uint32_t wait_ms = draft.context.settings.assignor_wait_ms();
  // librdkafka times out after one interval, which a member that joins has not got yet.
  if (!move.waiting.is_join && subject.member.current.epoch > 0) {
    const std::int32_t interval_ms = draft.context.settings.heartbeat_interval_ms(draft.group_id);
    wait_ms = std::min(wait_ms, to_timeout(interval_ms) / 2);
  }
  if (move.after.classic) {
    draft.start_session(subject.id, move.after);
  } else {
    draft.renew_session(subject.id, move.waiting.origin.is_behind, move.after.rebalance_timeout_ms);
  }
  draft.overtake_waiting(subject.id);
  // An outdated target would cost a classic member a second rebalance, so its join skips the
  // assignment interval and waits for as long as its timeouts safely allow.
  const bool needs_current =
      move.waiting.is_join && is_server_assigned(draft.context, draft.group_id, group);
  const bool joins_run = needs_current && group.schedule.assignment.epoch >= draft.epoch() &&
                         group.assignment_epoch < draft.epoch();
  if (needs_current && wait_ms > 0) {
    const std::int32_t timeout_ms =
        std::min(move.after.classic->session_timeout_ms, move.after.rebalance_timeout_ms);
    wait_ms = std::max(wait_ms, to_timeout(timeout_ms) / 2);
    if (subject.is_new_to(group)) {
      move.waiting.release_until_ms =
          draft.context.monotonic_ms() +
          std::min(draft.context.settings.classic_timing().release_wait_ms(),
                   to_timeout(timeout_ms) / 2);
    }
  }
  if ((groups::Scheduler(draft).request(needs_current) || joins_run) && wait_ms > 0) {
    WaitingHeartbeat& waiting = move.waiting;
    waiting.member_id = subject.id;
    waiting.wanted_epoch = draft.epoch();
    waiting.member_epoch = subject.member.current.epoch;
    waiting.subscription_changed = move.updated.subscription_changed;
    draft.park(move.token, wait_ms, std::move(waiting));
    return std::nullopt;
  }
  const auto& owned = move.waiting.owned;
  auto next =
      advance(draft, {subject.id, move.after, subject.member.current, group.assignment_epoch,
                      group.target_of(subject.target_holder()), move.updated.subscription_changed,
                      owned ? &*owned : nullptr, move.waiting.origin});
  if (!next) {
    return std::unexpected(
        Refusal{protocol::Error::fenced_member_epoch, std::string(unknown_state_message)});
  }
  return next;
}

}  // namespace muster::consumer
