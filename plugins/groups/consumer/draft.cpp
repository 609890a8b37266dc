// What a decision makes of one group, as far as it got. [shard]
#include "draft.hpp"

#include <common/metadata_hash.hpp>

namespace muster::consumer {
namespace {

std::string key_of(const Draft& draft, Timer timer, std::string_view member) {
  std::string key;
  append_key(key, {timer, draft.group_id, member});
  return key;
}

}  // namespace

Draft::Draft(const Context& of, std::string_view id, const Group& before)
    : context(of),
      group_id(id),
      group(before),
      notes(before.notes),
      records(group_id),
      epoch_(before.epoch),
      metadata_hash_(before.metadata_hash) {}

void Draft::bump(std::uint64_t metadata_hash) {
  ++epoch_;
  metadata_hash_ = metadata_hash;
  records.group_epoch(epoch_, metadata_hash_);
  context.host.debug("group ", group_id, ": epoch ", epoch_);
}

std::uint64_t Draft::hash_after(const SubscriptionChange& change) const {
  return groups::metadata_hash(group.subscribed_topics().after(change), context.metadata());
}

void Draft::start_timer(Timer timer, std::string_view member, std::uint32_t after_ms) {
  effects_.timer(key_of(*this, timer, member), after_ms);
}

void Draft::cancel_timer(Timer timer, std::string_view member) {
  effects_.cancel(key_of(*this, timer, member));
}

void Draft::cancel_timers(std::string_view member) {
  for (const Timer timer : {Timer::session, Timer::rebalance, Timer::join, Timer::sync}) {
    cancel_timer(timer, member);
  }
}

void Draft::start_session(std::string_view member, const MemberMetadata& metadata) {
  start_timer(Timer::session, member,
              metadata.classic ? to_timeout(metadata.classic->session_timeout_ms)
                               : context.settings.session_timeout_ms(group_id));
}

void Draft::ask_to_rejoin(std::string_view member, const MemberMetadata& metadata) {
  if (group.asked_to_rejoin().contains(member)) return;
  start_timer(Timer::join, member, to_timeout(metadata.rebalance_timeout_ms));
  rejoins_.emplace_back(member, true);
}

void Draft::end_rejoin(std::string_view member) {
  if (!group.asked_to_rejoin().contains(member)) return;
  cancel_timer(Timer::join, member);
  rejoins_.emplace_back(member, false);
}

void Draft::offload(Offload offload, std::string kind) {
  effects_.offload(to_text({offload, group_id}), std::move(kind));
}

void Draft::park(std::uint64_t token, std::uint32_t deadline_ms, WaitingHeartbeat waiting) {
  effects_.park(token, deadline_ms);
  waiting_.emplace_back(token, std::move(waiting));
}

void Draft::overtake_waiting(std::string_view member_id) {
  for (const auto& [token, waiting] : group.waiting) {
    if (waiting.member_id != member_id || waiting.member_epoch == overtaken_epoch) continue;
    auto& overtaken = waiting_.emplace_back(token, waiting).second;
    overtaken->member_epoch = overtaken_epoch;
  }
}

void Draft::complete(std::uint64_t token, protocol::Buffer body) {
  effects_.complete(token, std::move(body));
  waiting_.emplace_back(token, std::nullopt);
}

void Draft::emit_notes(sdk::Decision& decision) const {
  if (notes != group.notes) groups::emit(decision, to_bytes(GroupNote{group_id, notes}));
  for (const auto& [token, waiting] : waiting_) {
    groups::emit(decision, to_bytes(WaitingNote{group_id, token, waiting}));
  }
  for (const auto& [member, asked] : rejoins_) {
    groups::emit(decision, to_bytes(RejoinNote{group_id, member, asked}));
  }
}

void Draft::emit(sdk::Decision& decision) const {
  if (taken_over_ && taken_over_->remove(group_id) != 0) {
    throw sdk::Failure(
        MUSTER_INTERNAL,
        sdk::text("group ", group_id, " could not be removed from its previous protocol"));
  }
  records.emit(decision);
  emit_notes(decision);
  effects_.emit(decision, epoch());
}

}  // namespace muster::consumer
