// See fetch_sessions.hpp.
#include "apis/fetch_sessions.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <tuple>

namespace muster::embedded {

std::int32_t FetchSessions::open(const FetchPlan& plan, const FetchReads& reads, Time now) {
  const std::size_t partitions = reads.partitions.size();
  const std::lock_guard lock(mutex_);
  if (entries_.size() >= slots_) {
    const auto victim = evictable(partitions, now);
    if (victim == entries_.end()) return 0;
    entries_.erase(victim);
  }
  const std::int32_t id = new_id();
  entries_[id] = {std::make_shared<FetchSession>(id, plan, reads), partitions, now, now,
                  plan.principal};
  return id;
}

std::shared_ptr<FetchSession> FetchSessions::find(std::int32_t id,
                                                  std::string_view principal) const {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second.principal != principal) return nullptr;
  return found->second.session;
}

void FetchSessions::used(std::int32_t id, std::size_t partitions, Time now) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end()) return;
  found->second.partitions = partitions;
  found->second.used = now;
}

void FetchSessions::drop(std::int32_t id) {
  const std::lock_guard lock(mutex_);
  entries_.erase(id);
}

std::int32_t FetchSessions::new_id() const {
  for (;;) {
    std::array<std::uint8_t, sizeof(std::int32_t)> bytes;
    host_.fill_random(bytes);
    std::int32_t id = 0;
    std::memcpy(&id, bytes.data(), sizeof id);
    id &= 0x7fff'ffff;
    if (id != 0 && !entries_.contains(id)) return id;
  }
}

FetchSessions::Entries::iterator FetchSessions::evictable(std::size_t partitions, Time now) {
  const auto stale =
      std::ranges::min_element(entries_, {}, [](const auto& entry) { return entry.second.used; });
  if (stale == entries_.end() || now - stale->second.used > eviction_ms) return stale;
  // The young come last, as if they were larger than any.
  const auto worth = [&](const auto& entry) {
    return std::pair(now - entry.second.created <= eviction_ms, entry.second.partitions);
  };
  const auto least = std::ranges::min_element(entries_, {}, worth);
  return worth(*least) < std::pair(false, partitions) ? least : entries_.end();
}

}  // namespace muster::embedded
