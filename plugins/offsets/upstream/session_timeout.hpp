// The session timeout of placeholders: the configured one, or else another that the upstream
// accepts. Reading its limits would need a further right, so values are tried. Any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include <upstream/placeholder_sessions.hpp>

namespace muster::upstream_offsets {

class SessionTimeout {
 public:
  explicit SessionTimeout(std::int64_t configured_ms)
      : candidates_(upstream::placeholder_sessions_ms(configured_ms)) {}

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
