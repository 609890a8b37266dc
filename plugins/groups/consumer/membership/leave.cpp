// Members that go. [shard]
#include "membership/leave.hpp"

#include "classic/co_partitioning.hpp"
#include "classic/server_assignment.hpp"

namespace muster::consumer {

void remove_members(Draft& draft, const LeavingMembers& leaving) {
  const Group& group = draft.group;
  if (leaving.empty()) return;
  if (may_downgrade(draft.context, group, leaving)) {
    if (!stays_server_assigned(draft, leaving)) return static_cast<void>(downgrade(draft, leaving));
    if (!draft.context.assigns_classic_members(draft.group_id))
      draft.start_timer(Timer::convert, {}, 0);
  }
  SubscriptionChange change;
  Group::Counts regexes;  // how many of the leaving have each
  for (const std::string_view id : leaving) {
    const MemberMetadata& metadata = group.find_member(id)->metadata;
    draft.records.remove_member(id);
    change.by_name(metadata.names(), -1);
    if (!metadata.regex().empty()) ++regexes[std::string(metadata.regex())];
    draft.cancel_timers(id);
  }
  for (const auto& [regex, count] : regexes) {
    if (group.subscribers_of(regex) > count) continue;
    draft.records.remove_regex(regex);
    if (const ResolvedRegex* resolved = group.resolved(regex)) {
      change.by_regex(resolved->topics, -1);
    }
  }
  const std::uint64_t hash = draft.hash_after(change);
  if (draft.hand_to_successors(leaving, hash)) return;
  draft.bump(hash);
  draft.explain_removal(*leaving.begin(), leaving.size());
  if (group.members().size() > leaving.size()) return keep_target_current(draft);
  // A restart of the application must neither end a freeze nor make the group a new one.
  const bool remembers_assignor =
      draft.context.misses_assignor(draft.group_id) ||
      (may_rely_on_range(group) && may_go_on_splitting(draft.context, draft.group_id, group));
  draft.records.target_metadata(draft.epoch(), 0,
                                remembers_assignor ? group.made_by : std::nullopt);
}

void leave_for_a_while(Draft& draft, std::string_view member_id) {
  CurrentAssignment departed = draft.group.find_member(member_id)->current;
  departed.epoch = static_leave_epoch;
  departed.pending_revocation.clear();
  // Whoever takes its place holds these partitions from the start.
  for (AssignedPartition& one : departed.assigned) one.epoch = 0;
  draft.records.current(member_id, departed);
}

}  // namespace muster::consumer
