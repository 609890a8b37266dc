// What a decision makes of one group, as far as it got. [shard]
#include "draft.hpp"

#include <common/metadata_hash.hpp>

#include <algorithm>

#include "assignment/advance.hpp"
#include "classic/server_assignment.hpp"

namespace muster::consumer {

void Draft::bump(std::uint64_t metadata_hash) {
  ++epoch_;
  metadata_hash_ = metadata_hash;
  records.group_epoch(epoch_, metadata_hash_);
  context.host.debug("group ", group_id, ": epoch ", epoch_);
}

std::uint64_t Draft::hash_after(const SubscriptionChange& change) const {
  return groups::metadata_hash(group.subscribed_topics().after(change), context.metadata());
}

bool Draft::is_assignable() const {
  return GroupDraft::is_assignable() && (is_of_copy || !awaits_downgrade(context, group_id, group));
}

void Draft::cancel_timers(std::string_view member) {
  for (const Timer timer : {Timer::session, Timer::rebalance, Timer::join, Timer::sync}) {
    cancel_timer(timer, member);
  }
  if (std::ranges::count(group.notes.successors.waiting, member) != 0)
    cancel_timer(Timer::successor, member);
}

void Draft::start_session(std::string_view member, const MemberMetadata& metadata) {
  start_timer(Timer::session, member,
              metadata.classic ? to_timeout(metadata.classic->session_timeout_ms)
                               : context.settings.session_timeout_ms(group_id));
}

void Draft::ask_to_rejoin(std::string_view member, const MemberMetadata& metadata) {
  if (group.asked_to_rejoin().contains(member)) return;
  start_timer(Timer::join, member, to_timeout(metadata.rebalance_timeout_ms));
  note(Notes::encode(group_id, RejoinNote{member, true}));
}

void Draft::end_rejoin(std::string_view member) {
  if (!group.asked_to_rejoin().contains(member)) return;
  cancel_timer(Timer::join, member);
  note(Notes::encode(group_id, RejoinNote{member, false}));
}

void Draft::answer(std::uint64_t token) { answer_waiting(*this, token); }

}  // namespace muster::consumer
