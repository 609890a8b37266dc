// Members that go. [shard]
#include "membership/leave.hpp"

namespace muster::streams {

void remove_member(Draft& draft, std::string_view member_id) {
  draft.records.remove_member(member_id);
  draft.cancel_timers(member_id);
  draft.bump();
  draft.explain_removal(member_id);
  if (draft.group.members().size() > 1) return;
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
