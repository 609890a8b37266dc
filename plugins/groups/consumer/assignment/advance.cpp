// The last step of a heartbeat. [shard]
#include "assignment/advance.hpp"

#include <algorithm>
#include <common/classic_answers.hpp>

#include "assignment/reconcile.hpp"
#include "membership/answer.hpp"

namespace muster::consumer {
namespace {

using groups::JoinAnswer;
using groups::JoinRefusal;
using groups::Listed;
using protocol::Error;

// Those topics of the member's target and assignment that exist and that it subscribes to. An
// expression not matched yet stands for none.
std::vector<TopicId> subscribed_ids(const Draft& draft, const Advance& step) {
  std::vector<TopicId> ids;
  const auto add = [&](const auto& partitions) {
    for (const auto& one : partitions) {
      if (ids.empty() || ids.back() != one.topic) ids.push_back(one.topic);
    }
  };
  add(step.target);
  add(step.current.assigned);
  add(step.current.pending_revocation);
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  const sdk::Metadata topics = draft.context.metadata();
  const ResolvedRegex* resolved = draft.group.resolved(step.metadata.regex());
  std::erase_if(ids, [&](const TopicId& id) {
    const auto topic = topics.by_id(id.as<sdk::Uuid>());
    const auto is_in = [&](const TopicNames& names) {
      return std::ranges::binary_search(names, topic->name(), std::less<>());
    };
    return !topic ||
           !(is_in(step.metadata.names()) || (resolved != nullptr && is_in(resolved->topics)));
  });
  return ids;
}

Listed compare_list(const Partitions* owned, const CurrentAssignment& current,
                    const sdk::Metadata& topics) {
  if (owned == nullptr) return Listed::nothing;
  if (std::ranges::includes(*owned, current.held())) return Listed::all;
  const auto is_pending = [&](const TopicPartition& at) {
    return contains(current.pending_revocation, at);
  };
  if (std::ranges::any_of(*owned, is_pending)) return Listed::other;
  // No client will ever list a partition of a deleted topic.
  const auto exists = [&](const AssignedPartition& one) {
    return topics.by_id(one.topic.as<sdk::Uuid>()).has_value();
  };
  return owned->empty() && std::ranges::any_of(current.assigned, exists) ? Listed::behind
                                                                         : Listed::released;
}

std::optional<CurrentAssignment> next_step(const Draft& draft, const Advance& step,
                                           const groups::Revocation& revocation,
                                           bool is_first_list) {
  if (step.origin.is_behind ||
      (!step.subscription_changed && step.current.is_reconciled_to(step.target_epoch))) {
    return step.current;
  }
  const std::vector<TopicId> subscribed = subscribed_ids(draft, step);
  Partitions room;
  const Partitions& target = draft.context.steered(draft.group_id, step.target, room);
  ReconcileInput input{step.current,        step.target_epoch,         target,
                       subscribed,          step.subscription_changed, step.owned,
                       draft.group.owners()};
  // A member that joins has no earlier assignment left to apply.
  if (!step.metadata.classic && !step.origin.joins && step.current.state != MemberState::unknown) {
    input.owned = nullptr;
    groups::HeartbeatOrigin origin = step.origin;
    origin.follows_response = origin.follows_response || is_first_list;
    // librdkafka repeats an empty list until it has applied an assignment, so the connection of
    // such a list proves nothing.
    if (step.owned != nullptr && step.owned->empty()) origin.connection = UINT64_MAX;
    input.has_revoked =
        revocation.is_proved(compare_list(step.owned, step.current, draft.context.metadata()),
                             origin, draft.context.monotonic_ms());
    // A member that changes its subscription or revokes has interrupted its lookups already.
    if (origin.is_settling && !step.subscription_changed &&
        step.current.state != MemberState::unrevoked_partitions) {
      auto next = reconcile(input);
      if (next && next->assigned != step.current.assigned) next = step.current;
      return next;
    }
  }
  return reconcile(input);
}

// An eager member lists nothing when it rejoins, but some keep their positions until they apply an
// assignment without the partition. So what is withheld stays the member's until then.
void hold_until_applied(const Draft& draft, const CurrentAssignment& before,
                        CurrentAssignment& next) {
  const groups::Steering& steering = draft.steering();
  if (!is_steered(steering)) return;
  const Partitions held = next.held();
  for (const AssignedPartitions* part : {&before.assigned, &before.pending_revocation}) {
    // A cooperative member has listed these before, and no longer does.
    if (part != &before.assigned && before.state == MemberState::unrevoked_partitions) break;
    for (const AssignedPartition& one : *part) {
      const auto topic = draft.context.metadata().by_id(one.topic.as<sdk::Uuid>());
      if (topic && is_withheld(steering, topic->name(), one.partition) &&
          !std::ranges::binary_search(held, one.place())) {
        next.pending_revocation.push_back(one);
      }
    }
  }
  normalise(next.pending_revocation);
}

groups::AssignmentStep step_between(const CurrentAssignment& before,
                                    const CurrentAssignment& after) {
  const auto has_more = [](const AssignedPartitions& now, const AssignedPartitions& then) {
    return !std::ranges::includes(then, now, {}, &AssignedPartition::place,
                                  &AssignedPartition::place);
  };
  return {has_more(after.assigned, before.assigned),
          after.state == MemberState::unrevoked_partitions,
          has_more(after.pending_revocation, before.pending_revocation)};
}

protocol::Buffer to_body(const Refusal& refusal, const WaitingHeartbeat& waiting) {
  protocol::Buffer body;
  if (waiting.is_join) {
    encode(JoinRefusal{refusal.error, {}}, waiting.version, body);
  } else {
    encode(refusal, waiting.version, body);
  }
  return body;
}

protocol::Buffer to_body(const JoinAnswer& answer, std::int16_t version) {
  protocol::Buffer body;
  encode(answer, version, body);
  return body;
}

// A new classic member that gets nothing now would not ask again before its first heartbeat.
bool parks_for_release(Draft& draft, std::uint64_t token, const CurrentAssignment& next) {
  constexpr std::uint32_t recheck_ms = 25;
  WaitingHeartbeat waiting = draft.group.waiting.at(token);
  if (next.state != MemberState::unreleased_partitions ||
      draft.context.monotonic_ms() >= waiting.release_until_ms ||
      (!next.assigned.empty() && !waiting.awaits_release)) {
    return false;
  }
  waiting.awaits_release = true;
  waiting.member_epoch = next.epoch;
  draft.park(token, recheck_ms, std::move(waiting));
  return true;
}

}  // namespace

std::optional<CurrentAssignment> advance(Draft& draft, const Advance& step) {
  const Member* member = draft.group.find_member(step.member_id);
  const groups::Revocation before = member == nullptr ? groups::Revocation{} : member->revocation();
  const bool had_listed_nothing = member != nullptr && member->has_listed_nothing;
  const bool lists_some = step.owned != nullptr && !step.owned->empty();
  // A member's first list cannot be the repetition of an older one.
  auto next = next_step(draft, step, before, had_listed_nothing && lists_some);
  if (!next) return next;
  if (step.metadata.classic) hold_until_applied(draft, step.current, *next);
  const bool has_moved = *next != step.current;
  if (has_moved) draft.records.current(step.member_id, *next);
  if (step.metadata.classic) return next;  // revokes by rejoining, which has timers of its own
  const Listed listed = compare_list(step.owned, *next, draft.context.metadata());
  const groups::Revocation after = before.after(
      listed, step.origin, step_between(step.current, *next), draft.context.monotonic_ms());
  const bool has_listed_nothing = (step.origin.joins || had_listed_nothing) && !lists_some;
  const std::uint64_t connection =
      draft.context.settings.timing().is_adaptive() ? step.origin.connection : 0;
  if (after != before || has_listed_nothing != had_listed_nothing ||
      (member != nullptr && member->connection != connection)) {
    draft.note(Notes::encode(
        draft.group_id, RevocationNote{step.member_id, after, has_listed_nothing, connection}));
  }
  if (!has_moved && after.released_since_ms == before.released_since_ms) return next;
  // A member that says that it has revoked owes nothing more, even if that is no proof yet.
  if (next->state == MemberState::unrevoked_partitions && !after.released_since_ms) {
    draft.start_revocation(step.member_id, step.metadata.rebalance_timeout_ms,
                           listed == Listed::behind);
  } else {
    draft.cancel_timer(Timer::rebalance, step.member_id);
  }
  return next;
}

void answer_waiting(Draft& draft, std::uint64_t token) {
  const Group& group = draft.group;
  const WaitingHeartbeat& waiting = group.waiting.at(token);
  const auto refuse = [&](Error error, std::string why) {
    draft.complete(token, to_body({error, std::move(why)}, waiting));
  };
  const Member* member = group.find_member(waiting.member_id);
  const bool is_other =
      member == nullptr || (waiting.is_join && !member->metadata.classic.has_value());
  if (is_other || member->current.epoch == static_leave_epoch) {
    return refuse(
        Error::unknown_member_id,
        sdk::text("Member ", waiting.member_id, " is not a member of group ", draft.group_id, "."));
  }
  std::optional<CurrentAssignment> next = member->current;
  // A later heartbeat came, or one has moved it on: what this one said it owns is out of date.
  const bool is_outdated = member->current.epoch != waiting.member_epoch;
  if (!is_outdated) {
    next = advance(draft,
                   {waiting.member_id, member->metadata, member->current, draft.assignment_epoch(),
                    draft.target_of(waiting.member_id), waiting.subscription_changed,
                    waiting.owned ? &*waiting.owned : nullptr, waiting.origin});
  }
  if (!next) {
    return refuse(Error::fenced_member_epoch, std::string(unknown_state_message));
  }
  if (waiting.is_join) {
    if (!is_outdated && parks_for_release(draft, token, *next)) return;
    return draft.complete(token,
                          to_body(JoinAnswer{waiting.member_id, next->epoch,
                                             member->metadata.classic->first_protocol().name},
                                  waiting.version));
  }
  const bool wants_assignment =
      waiting.wants_assignment || is_outdated || next->assigned != member->current.assigned;
  protocol::Buffer body;
  encode(
      HeartbeatAnswer{waiting.member_id, next->epoch,
                      draft.context.settings.timing().heartbeat_interval_ms(draft.group_id, token),
                      wants_assignment ? &next->assigned : nullptr},
      waiting.version, body);
  draft.complete(token, std::move(body));
}

}  // namespace muster::consumer
