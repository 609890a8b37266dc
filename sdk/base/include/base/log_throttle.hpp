// Keeps a message that recurs, or that clients can provoke, from filling the log. Any thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace muster::base {

class LogThrottle {
 public:
  LogThrottle() = default;
  LogThrottle(std::uint64_t limit, std::int64_t interval_ms)
      : limit_(limit), interval_ms_(interval_ms) {}

  // Returns true for the first `limit` calls of an interval. The first call after an interval
  // starts the next one. If threads race for that, a limit above 1 is approximate.
  bool allows(std::int64_t monotonic_ms) {
    std::int64_t end_ms = end_ms_;
    if (monotonic_ms < end_ms ||
        !end_ms_.compare_exchange_strong(end_ms, monotonic_ms + interval_ms_)) {
      return ++repeats_ < limit_;
    }
    repeats_ = 0;
    return true;
  }

  // Whether it would act as a new one does, so that a map of throttles can drop it.
  [[nodiscard]] bool is_idle(std::int64_t monotonic_ms) const { return monotonic_ms >= end_ms_; }

 private:
  std::uint64_t limit_ = 10;
  std::int64_t interval_ms_ = 1000;
  std::atomic<std::int64_t> end_ms_{INT64_MIN};
  std::atomic<std::uint64_t> repeats_{0};
};

}  // namespace muster::base
