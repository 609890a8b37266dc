// A member that goes. [shard]
#include "membership/leave.hpp"

namespace muster::share {

void remove_member(Draft& draft, std::string_view member_id) {
  draft.records.remove_member(member_id);
  groups::SubscriptionChange change;
  change.by_name(draft.group.find_member(member_id)->metadata.names(), -1);
  draft.bump(draft.hash_after(change));
  draft.explain_removal(member_id);
  draft.wake_delivery();
  draft.cancel_timer(Timer::session, member_id);
}

}  // namespace muster::share
