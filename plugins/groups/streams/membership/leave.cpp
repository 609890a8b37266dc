// Members that go. [shard]
#include "membership/leave.hpp"

#include "classic/downgrade.hpp"

namespace muster::streams {

void remove_members(Draft& draft, const groups::LeavingMembers& leaving) {
  const Group& group = draft.group;
  if (try_downgrade(draft, leaving)) return;
  for (const std::string_view id : leaving) {
    draft.records.remove_member(id);
    draft.cancel_timers(id);
    // Classic members expect the host maps to lose an endpoint with its member.
    const auto& metadata = group.find_member(id)->metadata;
    if (group.classic_members() > 0 && metadata && metadata->user_endpoint)
      ++draft.notes.endpoint_epoch;
  }
  draft.bump();
  draft.explain_removal(*leaving.begin(), leaving.size());
  if (group.members().size() > leaving.size()) return;
  draft.records.target_metadata(draft.epoch(), 0);
  draft.notes.shutdown_requested_by.clear();
}

void leave_for_a_while(Draft& draft, std::string_view member_id) {
  CurrentAssignment departed = draft.group.find_member(member_id)->current;
  departed.epoch = static_leave_epoch;
  departed.pending_revocation = {};
  // Whoever takes its place has these tasks from the start.
  for (ActiveTask& one : departed.assigned.active) one.epoch = 0;
  draft.records.current(member_id, departed);
}

}  // namespace muster::streams
