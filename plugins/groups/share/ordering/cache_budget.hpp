// Divides the host's memory for ordered records among the partitions of all shards. Any thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace muster::share {

class CacheBudget {
 public:
  explicit CacheBudget(std::int64_t limit) : limit_(limit) {}

  void resize(std::int64_t before, std::int64_t after) {
    used_ += after - before;
    if ((before == 0) != (after == 0)) holders_ += after == 0 ? -1 : 1;
  }
  // What a partition that holds `own` bytes may add; 0 or less if it may add nothing. One equal
  // part stays free, so that partitions that stand still leave room for another.
  [[nodiscard]] std::int64_t room(std::int64_t own) const {
    return std::min((limit_ / (holders_ + 1)) - own, limit_ - used_);
  }

 private:
  const std::int64_t limit_;
  std::atomic<std::int64_t> used_ = 0;
  std::atomic<std::int64_t> holders_ = 0;
};

}  // namespace muster::share
