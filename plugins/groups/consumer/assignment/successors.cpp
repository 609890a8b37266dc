// In a rolling deploy, a new member waits with an empty assignment, and inherits the target of the
// next member that leaves. Neither step runs the assignor, so it works for one that is not sticky.
// Any run that does happen sees the waiting members, and ends their wait. [shard]
#include <common/history.hpp>
#include <common/member_tags.hpp>
#include <common/metadata_hash.hpp>
#include <common/scheduler.hpp>

#include <algorithm>
#include <cassert>
#include <string>
#include <utility>
#include <vector>

#include "classic/server_assignment.hpp"
#include "draft.hpp"

namespace muster::consumer {
namespace {

bool can_succeed(const MemberMetadata& newcomer, const MemberMetadata& leaver,
                 const groups::MemberTags& tags) {
  return newcomer.names() == leaver.names() && newcomer.regex() == leaver.regex() &&
         newcomer.server_assignor == leaver.server_assignor &&
         newcomer.prefers_range() == leaver.prefers_range() && !tags.differ(newcomer, leaver);
}

}  // namespace

bool Draft::has_current_target() const {
  return epoch_ == group.epoch && group.epoch == group.assignment_epoch && !notes.refresh_wanted &&
         !context.is_steered(group_id) && !groups::is_frozen(group.made_by);
}

bool Draft::wait_as_successor(std::string_view member, const MemberMetadata& metadata) {
  const std::int64_t wait_ms = context.settings.successor_wait_ms(group_id);
  if (wait_ms == 0 || metadata.instance_id) return false;
  base::Successors& successors = notes.successors;
  successors.note_join(context.monotonic_ms(), wait_ms);
  if (!has_current_target() || !successors.has_room(context.monotonic_ms(), member_count()))
    return false;
  const groups::MemberTags tags(context.settings.member_tags(group_id));
  const auto is_predecessor = [&](const auto& entry) {
    return group.targets().contains(entry.first) &&
           can_succeed(metadata, entry.second.metadata, tags);
  };
  if (std::ranges::none_of(group.members(), is_predecessor)) return false;
  successors.waiting.emplace_back(member);
  start_timer(Timer::successor, member, static_cast<std::uint32_t>(wait_ms));
  // The wait is only a note. A host that loads the group finds this hash, and runs the assignor.
  metadata_hash_ = groups::stale_metadata_hash;
  records.group_epoch(epoch_, metadata_hash_);
  context.host.info("group ", group_id, ": member ", member, " waits up to ", wait_ms,
                    " ms for the partitions of a member that leaves");
  return true;
}

bool Draft::hand_to_successors(const LeavingMembers& leaving, std::uint64_t hash) {
  base::Successors& successors = notes.successors;
  successors.note_leave(context.monotonic_ms());
  if (successors.waiting.empty()) return false;
  const groups::MemberTags tags(context.settings.member_tags(group_id));
  const std::size_t gone_waiting = std::erase_if(
      successors.waiting, [&](const std::string& id) { return leaving.contains(id); });
  std::vector<std::pair<std::string_view, std::string_view>> pairs;  // leaver, successor
  for (const std::string_view id : leaving) {
    if (!group.targets().contains(id)) continue;
    const auto successor = successors.take([&](const std::string& newcomer) {
      return can_succeed(group.find_member(newcomer)->metadata, group.find_member(id)->metadata,
                         tags);
    });
    if (!successor) continue;
    pairs.emplace_back(id, group.members().find(*successor)->first);
    set_target(pairs.back().second, group.target_of(id));
    cancel_timer(Timer::successor, *successor);
  }
  if (pairs.size() + gone_waiting < leaving.size() || !has_current_target()) return false;
  assert(leaving.size() < member_count());  // A successor or a predecessor stays.

  metadata_hash_ = successors.waiting.empty() ? hash : groups::stale_metadata_hash;
  republish_target();
  explain_removal(*leaving.begin(), leaving.size());
  context.rebalances.add(1);
  std::vector<muster_move> moves;
  for (const auto& [leaver, successor] : pairs) {
    context.host.info("group ", group_id, ": member ", successor, " succeeds ", leaver);
    for (const auto& at : groups::name_partitions(context.metadata(), group.target_of(leaver)))
      moves.push_back(
          {sdk::to_str(at.topic), sdk::to_str(leaver), sdk::to_str(successor), at.partition});
  }
  groups::GroupHistory(context.host, context.settings.type(), group_id)
      .add_succession(next, std::exchange(next.schedule.pending, {}),
                      member_count() - leaving.size(), moves);
  // As for a static member's replacement, an assignor that may care who it is gets a second look.
  groups::Scheduler scheduler(*this);
  for (const auto& [leaver, successor] : pairs) {
    const MemberMetadata& before = group.find_member(leaver)->metadata;
    const MemberMetadata& after = group.find_member(successor)->metadata;
    scheduler.on_member_updated(successor, before, after);
    if (next.schedule.wants_recheck || before.rack_id != after.rack_id)
      scheduler.recheck(successor);
  }
  start_timer(Timer::review, {}, 0);
  return true;
}

void Draft::end_successor_wait(std::string_view member) {
  if (!notes.successors.expire(member, context.monotonic_ms())) return;
  context.host.info("group ", group_id, ": no member has left for ", member,
                    ", so newcomers do not wait in the next ten minutes");
  metadata_hash_ = hash_after({});
  groups::Scheduler(*this).reassign(Cause::join, member);
}

}  // namespace muster::consumer
