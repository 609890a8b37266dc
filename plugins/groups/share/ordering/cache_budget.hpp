// Divides the host's memory for ordered records equally among the groups of all shards, and a
// group's part equally among its partitions. Only those that hold records count.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace muster::share {

// Any thread.
struct CacheBudget {
  explicit CacheBudget(std::int64_t bytes) : limit(bytes) {}

  const std::int64_t limit;
  std::atomic<std::int64_t> used = 0;
  std::atomic<std::int64_t> groups = 0;
};

// The memory of one partition. [shard]
class CacheAccount {
 public:
  // The accounts of a group count in `holders` how many of them have memory.
  CacheAccount(CacheBudget& budget, std::int64_t& holders) : budget_(budget), holders_(holders) {}
  CacheAccount(const CacheAccount&) = delete;
  CacheAccount& operator=(const CacheAccount&) = delete;
  ~CacheAccount() { grow(-bytes_); }

  void grow(std::int64_t bytes) {
    if (bytes == 0) return;
    if (bytes_ == 0 && ++holders_ == 1) ++budget_.groups;
    bytes_ += bytes;
    budget_.used += bytes;
    if (bytes_ == 0 && --holders_ == 0) --budget_.groups;
  }

  [[nodiscard]] std::int64_t bytes() const { return bytes_; }
  // What it may hold whatever the others do. An eighth stays free, so that a group that only
  // holds a record now and then does not make the others give memory back.
  [[nodiscard]] std::int64_t part() const {
    const std::int64_t divided = budget_.limit / 8 * 7;
    if (holders_ == 0) return divided / (budget_.groups + 1);
    return divided / budget_.groups / (holders_ + (bytes_ == 0 ? 1 : 0));
  }
  // What it may add to `counted` bytes. Any partition may grow until the cache is half full.
  [[nodiscard]] std::int64_t room(std::int64_t counted) const {
    return std::max(part() - counted, (budget_.limit / 2) - budget_.used);
  }
  [[nodiscard]] bool must_shrink() const { return budget_.used > budget_.limit && bytes_ > part(); }

 private:
  CacheBudget& budget_;
  std::int64_t& holders_;
  std::int64_t bytes_ = 0;
};

}  // namespace muster::share
