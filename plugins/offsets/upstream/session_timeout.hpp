// The session timeout of placeholders: the configured one, or else another that the upstream
// accepts. Reading its limits would need a further right, so values are tried. Any thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

namespace muster::upstream_offsets {

class SessionTimeout {
 public:
  // The steps find any range whose upper limit is a third above its lower one.
  explicit SessionTimeout(std::int64_t configured_ms) : candidates_{configured_ms} {
    constexpr std::int64_t shortest_ms = 6'000;  // Kafka's default limits
    constexpr std::int64_t longest_ms = 1'800'000;
    for (std::int64_t ms = configured_ms; ms > shortest_ms;) {
      candidates_.push_back(ms = std::max(ms * 3 / 4, shortest_ms));
    }
    for (std::int64_t ms = configured_ms; ms < longest_ms;) {
      candidates_.push_back(ms = std::min(ms * 4 / 3, longest_ms));
    }
  }

  // The number of values that have been refused. A join remembers it.
  [[nodiscard]] std::uint64_t attempt() const { return attempt_; }
  [[nodiscard]] std::int64_t ms(std::uint64_t attempt) const {
    return candidates_[attempt % candidates_.size()];
  }
  // Moves on, unless another group's join has done so. Returns false once all have been refused.
  bool refuse(std::uint64_t attempt) const {
    const std::uint64_t next = attempt + 1;
    attempt_.compare_exchange_strong(attempt, next);
    return next - accepted_ < candidates_.size() || next <= accepted_;
  }
  // Returns true if this value has not been accepted before.
  bool accept(std::uint64_t attempt) const { return accepted_.exchange(attempt) != attempt; }

 private:
  std::vector<std::int64_t> candidates_;
  mutable std::atomic<std::uint64_t> attempt_{0};
  mutable std::atomic<std::uint64_t> accepted_{0};
};

}  // namespace muster::upstream_offsets
