// What was committed and confirmed.
#include "offset_ledger.hpp"

#include <algorithm>

namespace muster::simulation {

std::uint64_t OffsetLedger::order_of(const OffsetKey& key, std::int64_t offset) const {
  if (!history_.contains(key)) return 0;
  for (const auto& [order, known] : history_.at(key)) {
    if (known == offset) return order;
  }
  return 0;
}

void OffsetLedger::served(const OffsetKey& key, std::int64_t offset, std::uint64_t epoch) {
  history_[key][++order_] = offset;
  // With several hosts this is called when the shard decides, and the topic's deletion may be
  // waiting behind the commit in the shard's queue.
  if (epoch != 0 && offset <= last_offset_at_deletion_[key.topic]) forgotten_[key.topic] = order_;
}

bool OffsetLedger::confirmed(const OffsetKey& key, std::int64_t offset, std::uint64_t epoch) {
  const std::uint64_t order = order_of(key, offset);
  std::uint64_t& newest = confirmed_[key][epoch];
  newest = std::max(newest, order);
  return order != 0;
}

void OffsetLedger::refused(const OffsetKey& key, std::int64_t offset) {
  if (const std::uint64_t order = order_of(key, offset)) history_.at(key).erase(order);
}

std::uint64_t OffsetLedger::floor(const OffsetKey& key, std::uint64_t epoch) const {
  const auto found = confirmed_.find(key);
  if (found == confirmed_.end()) return 0;
  const auto later = found->second.upper_bound(epoch);
  if (later == found->second.begin()) return 0;
  const std::uint64_t newest = std::prev(later)->second;
  const auto forgotten = forgotten_.find(key.topic);
  const bool is_old = forgotten != forgotten_.end() && newest <= forgotten->second;
  return is_old ? 0 : newest;
}

bool OffsetLedger::allows(const OffsetKey& key, std::uint64_t floor, std::int64_t offset) const {
  const auto forgotten = forgotten_.find(key.topic);
  const bool may_be_gone =
      floor == 0 || (forgotten != forgotten_.end() && forgotten->second >= floor);
  if (offset == -1) return may_be_gone;
  if (resets_.contains(offset)) return true;
  const auto found = history_.find(key);
  if (found == history_.end()) return false;
  return std::ranges::any_of(found->second, [&](const auto& commit) {
    return commit.second == offset && commit.first >= floor;
  });
}

}  // namespace muster::simulation
