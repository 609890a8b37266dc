// What a decision makes of one group, as far as it got. [shard]
#include "draft.hpp"

namespace muster::streams {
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
      metadata(before.metadata),
      notes(before.notes),
      records(group_id) {}

void Draft::bump() {
  ++metadata.epoch;
  records.group_metadata(metadata);
  context.host.debug("group ", group_id, ": epoch ", metadata.epoch);
}

void Draft::start_timer(Timer timer, std::string_view member, std::uint32_t after_ms) {
  effects_.timer(key_of(*this, timer, member), after_ms);
}

void Draft::cancel_timer(Timer timer, std::string_view member) {
  effects_.cancel(key_of(*this, timer, member));
}

void Draft::cancel_timers(std::string_view member) {
  cancel_timer(Timer::session, member);
  cancel_timer(Timer::rebalance, member);
}

void Draft::start_session(std::string_view member) {
  start_timer(Timer::session, member, context.settings.session_timeout_ms(group_id));
}

void Draft::put_offsets(std::string_view member, TaskOffsets offsets) {
  offsets_.emplace_back(member, std::move(offsets));
}

void Draft::put_creation(std::string_view topic, std::optional<Creation> creation) {
  creations_.insert_or_assign(std::string(topic), std::move(creation));
}

const Creation* Draft::creation(std::string_view topic) const {
  const auto drafted = creations_.find(topic);
  if (drafted != creations_.end()) return drafted->second ? &*drafted->second : nullptr;
  const auto known = group.creations.find(topic);
  return known == group.creations.end() ? nullptr : &known->second;
}

void Draft::call(std::uint64_t token, std::int16_t api_key, std::int16_t version,
                 protocol::Buffer body) {
  effects_.call(token, api_key, version, std::move(body));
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
  if (configured_with_)
    groups::emit(decision, to_bytes(ConfiguredNote{group_id, *configured_with_}));
  for (const auto& [member, offsets] : offsets_) {
    groups::emit(decision, to_bytes(OffsetsNote{group_id, member, offsets}));
  }
  for (const auto& [topic, creation] : creations_) {
    groups::emit(decision, to_bytes(CreationNote{group_id, topic, creation}));
  }
  for (const auto& [token, waiting] : waiting_) {
    groups::emit(decision, to_bytes(WaitingNote{group_id, token, waiting}));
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

}  // namespace muster::streams
