#include "classic/sparing.hpp"

#include <muster/sdk/history.hpp>

#include <algorithm>

#include "classic/downgrade.hpp"

namespace muster::consumer {
namespace {

// A custom assignor's user data arrives only with a join.
bool allows_sparing(const Context& context, std::string_view group_id, const Group& group) {
  return group.custom_members() == 0 && context.settings.assigns_classic_members(group_id);
}

}  // namespace

Duty duty_of(const Context& context, std::string_view group_id, const Group& group,
             std::string_view member_id) {
  const Member& member = *group.find_member(member_id);
  const CurrentAssignment& current = member.current;
  if (!allows_sparing(context, group_id, group) || current.epoch <= 0 ||
      current.state == MemberState::unknown || !current.pending_revocation.empty() ||
      group.asked_to_rejoin().contains(member_id) ||
      context.monotonic_ms() < group.notes.spares_from_ms) {
    return Duty::rejoin;
  }
  if (member.spared_epoch == group.assignment_epoch) return Duty::none;
  Partitions room;
  const Partitions& target = context.steered(group_id, group.target_of(member_id), room);
  if (!std::ranges::includes(target, current.assigned, {}, {}, &AssignedPartition::place))
    return Duty::rejoin;
  if (target.size() == current.assigned.size()) return Duty::none;
  const auto is_free = [&](const TopicPartition& at) { return group.owners().is_free(at); };
  return std::ranges::any_of(target, is_free) ? Duty::rejoin : Duty::wait;
}

void spare(Draft& draft, std::string_view member_id) {
  const std::int32_t epoch = draft.group.assignment_epoch;
  if (draft.group.find_member(member_id)->spared_epoch == epoch) return;
  draft.note(Notes::encode(draft.group_id, SparedNote{member_id, epoch}));
  if (epoch == draft.epoch() && sdk::History(draft.context.host).is_kept())
    draft.start_timer(Timer::settle, {}, 0);
}

bool end_sparing(Draft& draft, const LeavingMembers& leaving) {
  // Each retry of the join renews this.
  constexpr std::int64_t unspared_ms = 60'000;
  const Group& group = draft.group;
  const auto is_behind = [&](const auto& entry) {
    return !leaving.contains(entry.first) && entry.second.current.epoch < group.assignment_epoch;
  };
  if (!allows_sparing(draft.context, draft.group_id, group) ||
      std::ranges::none_of(group.members(), is_behind) || common_generation(draft, leaving)) {
    return false;
  }
  draft.notes.spares_from_ms = draft.context.monotonic_ms() + unspared_ms;
  draft.context.settings.timing().sessions().changed(draft.group_id);
  return true;
}

}  // namespace muster::consumer
