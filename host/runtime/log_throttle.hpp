// Keeps a message that clients can provoke from filling the log. Any thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace muster::host {

class LogThrottle {
 public:
  // Returns true for about the first ten calls in each second.
  bool allows(std::int64_t monotonic_ms) {
    const std::int64_t second = monotonic_ms / 1000;
    if (second_.exchange(second) != second) calls_ = 0;
    return ++calls_ <= 10;
  }

 private:
  std::atomic<std::int64_t> second_{0};
  std::atomic<std::uint64_t> calls_{0};
};

}  // namespace muster::host
