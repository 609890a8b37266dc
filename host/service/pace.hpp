// Limits the share of time that observation takes.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace muster::host {

// Tells when repeated work is due again. One thread at a time.
class Pace {
 public:
  using Clock = std::chrono::steady_clock;

  struct Limits {
    // Over time, the work takes at most one part in this many.
    int one_in = 50;
    // After a rest, this much work causes no wait. It keeps small deployments current.
    Clock::duration burst = std::chrono::milliseconds(40);
    Clock::duration longest_wait = std::chrono::seconds(30);
  };

  // Elapsed time includes the wait for a busy machine, which must not make a small deployment's
  // readings stale. So work on `items` groups, members or partitions counts only up to this.
  [[nodiscard]] static Clock::duration capped(Clock::duration elapsed, std::size_t items) {
    constexpr std::chrono::microseconds per_item{20};
    return std::min<Clock::duration>(elapsed, per_item * static_cast<std::int64_t>(items));
  }

  Pace() = default;
  explicit Pace(Limits limits) : limits_(limits) {}

  [[nodiscard]] Clock::time_point due() const { return due_; }
  [[nodiscard]] bool is_due(Clock::time_point now = Clock::now()) const { return now >= due_; }
  void charge(Clock::duration cost, Clock::time_point now = Clock::now()) {
    const auto from = std::max(due_, now - limits_.burst * limits_.one_in);
    due_ = std::min(from + cost * limits_.one_in, now + limits_.longest_wait);
  }

 private:
  Limits limits_;
  Clock::time_point due_ = Clock::time_point::min();
};

}  // namespace muster::host
