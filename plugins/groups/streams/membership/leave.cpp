// Members that go. [shard]
#include "membership/leave.hpp"

#include "classic/downgrade.hpp"
#include "membership/shutdown.hpp"

namespace muster::streams {

void remove_members(Draft& draft, const groups::LeavingMembers& leaving, Cause cause) {
  const Group& group = draft.group;
  if (try_downgrade(draft, leaving)) return;
  for (const std::string_view id : leaving) {
    draft.records.remove_member(id);
    draft.cancel_timers(id);
    end_shutdown_of(draft, id);
  }
  draft.outdate_endpoints();
  draft.bump();
  draft.explain_removal(*leaving.begin(), leaving.size(), cause);
  if (group.members().size() > leaving.size()) return;
  draft.records.target_metadata(draft.epoch(), 0);
  draft.notes.shutdown_requested_by.clear();
  draft.put_held_back({});
}

void leave_for_a_while(Draft& draft, std::string_view member_id) {
  CurrentAssignment departed = draft.group.find_member(member_id)->current;
  departed.epoch = static_leave_epoch;
  departed.pending_revocation = {};
  // Whoever takes its place has these tasks from the start.
  for (ActiveTask& one : departed.assigned.active) one.epoch = 0;
  draft.records.current(member_id, departed);
  draft.outdate_endpoints();
  end_shutdown_of(draft, member_id);
}

}  // namespace muster::streams
