// Remembers since when the hosts and commands of release 7be8ed3e have found the same offset with
// the same owner. Newer ones use LagWatch. In the shard's turn only.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

namespace muster::host {

class ProgressWatch {
 public:
  static constexpr std::size_t max_positions = 20'000;
  static constexpr std::int64_t forget_after_ms = 900'000;

  // Returns for how long the position, which is a fingerprint, has been seen.
  std::int64_t see(std::string_view group, std::int64_t position, std::int64_t now_ms) {
    if (now_ms - swept_ms_ > forget_after_ms / 15) {
      swept_ms_ = now_ms;
      std::erase_if(seen_,
                    [&](const auto& one) { return now_ms - one.second.last_ms > forget_after_ms; });
    }
    const Key key{std::hash<std::string_view>{}(group), position};
    // Offsets that move leave positions that were seen once, and those make room.
    if (seen_.size() >= max_positions && !seen_.contains(key)) {
      std::erase_if(seen_,
                    [](const auto& one) { return one.second.first_ms == one.second.last_ms; });
      if (seen_.size() > max_positions / 2) seen_.clear();
    }
    Seen& seen = seen_.try_emplace(key, now_ms, now_ms).first->second;
    seen.last_ms = now_ms;
    return now_ms - seen.first_ms;
  }

  void forget(std::string_view group) {
    const std::size_t hash = std::hash<std::string_view>{}(group);
    seen_.erase(seen_.lower_bound({hash, INT64_MIN}), seen_.upper_bound({hash, INT64_MAX}));
  }

 private:
  using Key = std::pair<std::size_t, std::int64_t>;  // the group's hash, and the position
  struct Seen {
    std::int64_t first_ms;
    std::int64_t last_ms;
  };

  std::map<Key, Seen> seen_;
  std::int64_t swept_ms_ = 0;
};

}  // namespace muster::host
