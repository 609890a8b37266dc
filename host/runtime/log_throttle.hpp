// Keeps a message that clients can provoke from filling the log. Any thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace muster::host {

class LogThrottle {
 public:
  LogThrottle() = default;
  LogThrottle(std::uint64_t limit, std::int64_t interval_ms)
      : limit_(limit), interval_ms_(interval_ms) {}

  // Returns true for about the first `limit` calls in each interval.
  bool allows(std::int64_t monotonic_ms) {
    const std::int64_t interval = monotonic_ms / interval_ms_;
    if (interval_.exchange(interval) != interval) calls_ = 0;
    return ++calls_ <= limit_;
  }

 private:
  std::uint64_t limit_ = 10;
  std::int64_t interval_ms_ = 1000;
  std::atomic<std::int64_t> interval_{0};
  std::atomic<std::uint64_t> calls_{0};
};

}  // namespace muster::host
