#include "move.hpp"

#include <base/first_few.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <ranges>
#include <utility>

namespace muster::upstream_offsets {
namespace {

// A relayed join and the call for a description reach the upstream on different connections.
constexpr std::int64_t join_transit_ms = 300;
// A member that has never taken up its assignment has no reason to acknowledge an empty one.
constexpr std::int64_t report_patience_ms = 3000;
// A member that falls silent this soon after it was told to revoke is more likely busy than dead.
constexpr std::int64_t silenced_within_ms = 1500;
constexpr std::int64_t longest_silence_ms = 60'000;  // franz-go's default rebalance timeout
constexpr std::size_t named_members = 5;

Advice revoke_by_heartbeat(Move::Member& member, const MemberEvent& event, std::int64_t now_ms) {
  member.heard_ms = now_ms;
  member.may_own = event.owns.value_or(member.may_own);
  // Until it is told, it may be about to take up an assignment that it has not reported.
  if (!member.told_ms) {
    member.told_ms = now_ms;
    return Advice::revoke;
  }
  // It is done once it uses the waiting epoch, which proves that it has the empty assignment.
  if (!member.may_own) return Advice::wait;
  if (member.has_reported_partitions || now_ms < *member.told_ms + report_patience_ms) {
    return Advice::revoke;
  }
  if (!std::exchange(member.is_asked, true)) return Advice::report;
  member.may_own = member.is_assigned;  // It does not report, so the old side must know.
  return Advice::revoke;
}

// Kafka sends a streams member its tasks only when they change, so Muster must see them arrive.
Advice restore_by_heartbeat(Move::Member& member, const MemberEvent& event) {
  // A client repeats its report after a lost response, so only its absence is proof. One that
  // always reports is trusted after some responses.
  constexpr int enough = 5;
  const bool has_arrived = event.owns
                               ? event.owns == member.is_assigned && member.restorations > enough
                               : member.restorations > 0;
  if (!has_arrived || event.epoch != member.epoch) {
    ++member.restorations;
    return Advice::restore;
  }
  member.is_back = true;
  return Advice::report;  // The old side has missed any change of its subscription.
}

}  // namespace

Move::Member* Move::find(std::string_view id) {
  const auto found = members_.find(id);
  return found == members_.end() ? nullptr : &found->second;
}

void Move::describe(const Description& old_side, std::int64_t asked_ms) {
  std::erase_if(members_, [&](const auto& one) { return !old_side.members.contains(one.first); });
  // From then on the old side's assignments reach no member, so a late one owns nothing.
  const bool is_frozen = phase_ == MovePhase::revoking && is_described_;
  for (const auto& [id, listed] : old_side.members) {
    Member* const member = is_frozen ? find(id) : &members_[id];
    if (member == nullptr) continue;
    const std::int32_t known = member->epoch >= 0 ? member->epoch : generation_;
    if (listed.assignment != member->assignment || listed.epoch != member->epoch) {
      member->restorations = 0;
      member->assignment = listed.assignment;
      member->is_assigned = listed.is_assigned;
    }
    if (!is_frozen) {
      static_cast<ListedMember&>(*member) = listed;
      // A description lacks the partitions that a member is giving up.
      member->may_own =
          listed.is_assigned || member->has_reported_partitions || !old_side.is_stable;
      member->is_done = listed.has_left();
    }
    member->is_released = listed.has_left();
    member->epoch = listed.epoch >= 0 ? listed.epoch : known;
  }
  is_described_ = true;
  is_settled_ = old_side.is_stable && asked_ms >= quiet_from_ms_;
}

Advice Move::hear(const MemberEvent& event, std::int64_t now_ms) {
  if (Member* const member = find(event.id); member != nullptr) {
    if (!event.is_waiting) member->epoch = std::max(member->epoch, event.epoch);
    member->has_reported_partitions = event.owns.value_or(member->has_reported_partitions);
  }
  if (phase_ == MovePhase::watching) return watch(event, now_ms);
  if (gives_back_) return restore(event);
  const bool is_classic = event.speaks == GroupProtocol::classic;
  const bool leaves = event.kind == MemberEvent::Kind::leave;
  if (leaves && is_classic && !event.is_waiting) return Advice::pass;
  const bool is_new = event.kind == MemberEvent::Kind::join && (!is_classic || event.id.empty());
  if (!event.is_waiting && !is_new && !leaves) {
    return phase_ == MovePhase::revoking ? revoke(event, now_ms) : Advice::fence;
  }
  if (Member* const member = find(event.id)) {
    member->is_done = is_classic || !event.is_waiting || !member->has_reported_partitions;
    member->is_gone = leaves;
  } else if (is_new && is_classic && !event.instance.empty()) {
    // It replaces the static member, as it would on the old side.
    std::erase_if(members_, [&](const auto& one) { return one.second.instance == event.instance; });
  }
  return Advice::wait;
}

Advice Move::watch(const MemberEvent& event, std::int64_t now_ms) {
  Member* const member = find(event.id);
  if (event.kind != MemberEvent::Kind::heartbeat) {
    is_settled_ = false;
    quiet_from_ms_ = now_ms + join_transit_ms;
    if (member != nullptr) member->is_heard = false;
    return Advice::pass;
  }
  if (member == nullptr || event.is_waiting) return Advice::pass;
  // Only a full heartbeat names the assignor, which the new side must have.
  if (event.speaks == GroupProtocol::consumer && !member->is_asked) {
    // During a rebalance, the renewal that replaces this heartbeat could take its assignment.
    member->is_asked = is_settled_;
    return is_settled_ ? Advice::report : Advice::pass;
  }
  member->is_heard = true;
  return Advice::pass;
}

Advice Move::revoke(const MemberEvent& event, std::int64_t now_ms) {
  const bool is_classic = event.speaks == GroupProtocol::classic;
  const bool joins = event.kind == MemberEvent::Kind::join;
  if (!is_described_) return is_classic && !joins ? Advice::revoke : Advice::retry;
  Member* const member = find(event.id);
  if (member == nullptr) return Advice::fence;
  if (!is_classic) return revoke_by_heartbeat(*member, event, now_ms);
  if (!joins || event.owns == true) return Advice::revoke;
  member->is_done = true;
  return Advice::wait;
}

Advice Move::restore(const MemberEvent& event) {
  using enum MemberEvent::Kind;
  const bool is_classic = event.speaks == GroupProtocol::classic;
  if (!is_described_) return Advice::retry;
  Member* const member = find(event.id);
  // A newcomer waits until the others are back, because it starts a rebalance.
  if (member == nullptr || member->is_released) {
    const bool is_new = event.kind == join && (!is_classic || event.id.empty());
    return event.is_waiting || is_new ? Advice::wait : Advice::pass;
  }
  if (event.kind == leave) {
    member->is_gone = event.is_waiting;
    member->is_back = true;
    return event.is_waiting ? Advice::wait : Advice::pass;
  }
  if (member->is_back && !event.is_waiting) return Advice::pass;
  if (!is_classic) return restore_by_heartbeat(*member, event);
  if (event.is_waiting || event.kind == join) member->is_done = true;
  if (event.kind == join) return Advice::restore;
  if (event.is_waiting) return event.kind == sync ? Advice::wait : Advice::revoke;
  member->is_back = event.kind == sync;  // The old side responds with the assignment.
  return Advice::pass;
}

std::vector<std::string_view> Move::silenced(std::int64_t now_ms) const {
  std::vector<std::string_view> ids;
  for (const auto& [id, member] : members_) {
    if (member.speaks == GroupProtocol::consumer && member.may_own && !member.is_done &&
        member.told_ms && member.heard_ms < *member.told_ms + silenced_within_ms &&
        now_ms < *member.told_ms + longest_silence_ms) {
      ids.emplace_back(id);
    }
  }
  return ids;
}

bool Move::awaits(const Member& member) const {
  if (phase_ == MovePhase::watching && member.is_heard) return false;
  if (!gives_back_) return phase_ == MovePhase::closed || !member.is_done;
  // A classic member that is still revoking will join again by itself.
  const bool is_busy = member.speaks == GroupProtocol::classic && !member.is_done;
  return !member.is_back && !member.is_gone && !member.is_released && !is_busy;
}

bool Move::may_end_phase() const {
  return is_described_ && (phase_ != MovePhase::watching || is_settled_) &&
         std::ranges::none_of(members_, [this](const auto& one) { return awaits(one.second); });
}

std::string Move::waits_for() const {
  if (may_end_phase()) return {};
  if (!is_described_) return "a description of the group";
  std::vector<std::pair<std::string_view, std::string_view>> awaited;
  for (const auto& [id, member] : members_) {
    if (awaits(member)) awaited.emplace_back(id, member.client);
  }
  const auto name = [](const auto& one) { return sdk::text(one.first, " (", one.second, ')'); };
  const std::string names = base::first_few(awaited | std::views::transform(name), named_members);
  if (phase_ == MovePhase::watching) {
    return is_settled_ ? "a heartbeat through Muster from " + names : "the group to be stable";
  }
  if (gives_back_) return "the return of the partitions to " + names;
  return (phase_ == MovePhase::revoking ? "the partitions of " : "the removal of ") + names;
}

void Move::enter(MovePhase next) {
  phase_ = next;
  gives_back_ = false;
  if (next == MovePhase::closed) is_described_ = false;  // Late members count again.
  for (auto& [id, member] : members_) {
    member.is_asked = false;
    if (member.speaks == GroupProtocol::classic) generation_ = std::max(generation_, member.epoch);
  }
}

}  // namespace muster::upstream_offsets
