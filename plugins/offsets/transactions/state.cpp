#include "state.hpp"

#include <limits>

#include "committed_offsets.hpp"

namespace muster::offsets {

namespace {

constexpr std::int64_t lowest_producer_id = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t highest_producer_id = std::numeric_limits<std::int64_t>::max();

}  // namespace

OffsetPlace PendingKey::place() const { return {group, topic, partition}; }

void PendingOffsets::put(const PendingKey& key, PendingOffset offset) {
  const auto [entry, added] = offsets_.insert_or_assign(key, std::move(offset));
  if (added) by_producer_[key.producer_id].insert(&*entry);
}

void PendingOffsets::erase(const PendingKey& key) {
  const auto entry = offsets_.find(key);
  if (entry == offsets_.end()) return;
  const auto indexed = by_producer_.find(key.producer_id);
  indexed->second.erase(&*entry);
  if (indexed->second.empty()) by_producer_.erase(indexed);
  offsets_.erase(entry);
}

PendingOffsets::Range PendingOffsets::at(const OffsetPlace& place) const {
  // Plain commits come through here, and most shards have no transaction.
  if (offsets_.empty()) return {offsets_.end(), offsets_.end()};
  PendingKey key{std::string{place.group}, std::string{place.topic}, place.partition,
                 lowest_producer_id};
  const auto first = offsets_.lower_bound(key);
  key.producer_id = highest_producer_id;
  return {first, offsets_.upper_bound(key)};
}

PendingOffsets::Range PendingOffsets::of_group(std::string_view group) const {
  if (offsets_.empty()) return {offsets_.end(), offsets_.end()};
  PendingKey key{std::string{group}, "", std::numeric_limits<std::int32_t>::min(),
                 lowest_producer_id};
  const auto first = offsets_.lower_bound(key);
  key.group.push_back('\0');  // the next possible id
  return {first, offsets_.lower_bound(key)};
}

std::vector<const PendingOffsets::Entry*> PendingOffsets::of_producer(
    std::int64_t producer_id) const {
  const auto found = by_producer_.find(producer_id);
  if (found == by_producer_.end()) return {};
  return {found->second.begin(), found->second.end()};
}

}  // namespace muster::offsets
