// What a decision makes of one group, as far as it got. [shard]
#include "draft.hpp"

#include <upstream/client_ids.hpp>

#include "assignment/advance.hpp"

namespace muster::streams {

void Draft::bump() {
  ++metadata.epoch;
  records.group_metadata(metadata);
  context.host.debug("group ", group_id, ": epoch ", metadata.epoch);
}

void Draft::cancel_timers(std::string_view member) {
  cancel_timer(Timer::session, member);
  cancel_timer(Timer::rebalance, member);
  const Member* known = group.find_member(member);
  if (known == nullptr || classic_of(*known) == nullptr) return;
  cancel_timer(Timer::join, member);
  cancel_timer(Timer::sync, member);
}

void Draft::start_session(std::string_view member, const MemberMetadata& of) {
  if (!of.classic) return start_session(member);
  start_timer(Timer::session, member, groups::to_timeout(of.classic->session_timeout_ms));
}

void Draft::put_offsets(std::string_view member, TaskOffsets offsets) {
  note(Notes::encode(group_id, OffsetsNote{member, std::move(offsets)}));
}

void Draft::put_creation(std::string_view topic, std::optional<Creation> creation) {
  note(Notes::encode(group_id, CreationNote{topic, creation}));
  creations_.insert_or_assign(std::string(topic), std::move(creation));
}

const Creation* Draft::creation(std::string_view topic) const {
  const auto drafted = creations_.find(topic);
  if (drafted != creations_.end()) return drafted->second ? &*drafted->second : nullptr;
  const auto known = group.creations.find(topic);
  return known == group.creations.end() ? nullptr : &known->second;
}

void Draft::emit(sdk::Decision& decision) const {
  GroupDraft::emit(decision);
  if (held_back_) groups::emit(decision, Notes::encode(group_id, HeldBackNote{*held_back_}));
  for (const Call& one : calls_) {
    sdk::Call call{one.token, true, one.api_key, one.version, one.body};
    if (one.client_id) call.client_id = upstream::charged_client_id(*one.client_id);
    decision.call(call);
  }
}

void Draft::answer(std::uint64_t token) { answer_waiting(*this, token); }

}  // namespace muster::streams
