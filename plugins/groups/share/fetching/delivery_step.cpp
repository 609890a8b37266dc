#include "fetching/delivery_step.hpp"

#include <upstream/client_ids.hpp>

#include <utility>

#include "fetching/delivery_keys.hpp"

namespace muster::share {

void DeliveryStep::note(const DeliveryChange& change) {
  const groups::NoteBytes bytes = to_bytes(group_id, change);
  decision.note(protocol::Bytes(bytes.key), protocol::Bytes(*bytes.value));
}

void DeliveryStep::finish() {
  writes_.emit(decision);
  if (freed_ && !group.waiting.empty()) wake();
}

std::uint64_t DeliveryStep::call(DeliveryCall call, const Request& request) {
  const std::uint64_t token = new_token();
  for (const PartitionRead& read : call.reads) take(read.id);
  call.since_ms = context.monotonic_ms();
  note(CallMade{token, std::move(call)});
  decision.call({token, true, request.api_key, request.version, protocol::Bytes(request.body),
                 upstream::charged_client_id(request.client_id)});
  return token;
}

const SharePartition* DeliveryStep::partition(const TopicPartition& id) const {
  const auto changed = changed_.find(id);
  if (changed != changed_.end()) return &changed->second;
  const Leader* leader = group.find_leader(id);
  return leader == nullptr || !leader->partition ? nullptr : &*leader->partition;
}

void DeliveryStep::change(const TopicPartition& id, const PartitionChanges& changes) {
  protocol::Buffer& bytes = context.scratch.changes;
  bytes.clear();
  write(changes, bytes);
  note(LeaderChanged{id, bytes});
  if (!sees_own_changes_) return;
  SharePartition& after = changed_.try_emplace(id, *partition(id)).first->second;
  if (!after.apply(changes))
    throw sdk::Failure(MUSTER_INTERNAL,
                       "the changes are inconsistent with the share partition's state");
}

void DeliveryStep::wake() { wake_at(context.monotonic_ms()); }

void DeliveryStep::wake_at(std::int64_t at_ms) {
  if (at_ms >= wake_at_ms_) return;
  wake_at_ms_ = at_ms;
  decision.timer(wake_key(group_id), static_cast<std::uint32_t>(std::max<std::int64_t>(
                                         at_ms - context.monotonic_ms(), 0)));
}

void DeliveryStep::wake_others_than(std::uint64_t token) {
  const std::size_t own = group.waiting.contains(token) ? 1 : 0;
  if (group.waiting.size() > own) wake();
}

}  // namespace muster::share
