// A clock that remembers the steps of its source's wall time, so that it can tell the true age of
// every timestamp that it has returned. See docs/decisions/clocks.md. Any thread.
#pragma once

#include <muster/abi/timestamp_age.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "runtime/ports.hpp"

namespace muster::host {

class TrackedClock : public Clock {
 public:
  // Smaller steps are treated as jitter until they add up to this.
  static constexpr std::int64_t tolerance_ms = 50;
  // Beyond this, the oldest spans are merged, which can only lower an age.
  static constexpr std::size_t max_spans = 256;

  explicit TrackedClock(Clock& source);

  std::int64_t wall_ms() override;
  std::int64_t monotonic_ms() override { return source_.monotonic_ms(); }
  std::int64_t monotonic_us() override { return source_.monotonic_us(); }

  // As muster_timestamp_age_v1::age_ms.
  std::optional<std::int64_t> age_ms(std::int64_t timestamp_ms);
  const muster_timestamp_age_v1* service() const { return &service_; }

 private:
  struct Reading {
    std::int64_t wall_ms;
    std::int64_t monotonic_ms;

    std::int64_t offset_ms() const { return wall_ms - monotonic_ms; }
  };
  // A past period in which the wall clock did not step.
  struct Span {
    std::int64_t first_wall_ms;
    std::int64_t last_wall_ms;
    std::int64_t offset_ms;
    std::int64_t end_monotonic_ms;
  };

  Reading read_both();
  bool has_stepped(const Reading& now) const;
  // Reads the time and ends the current span after a step. Requires `mutex_`.
  Reading track();

  Clock& source_;
  const std::int64_t start_monotonic_ms_ = source_.monotonic_ms();
  muster_timestamp_age_v1 service_{};
  std::mutex mutex_;                     // guards what follows; the atomics may be read without it
  std::atomic<std::int64_t> offset_ms_;  // wall minus monotonic time in the current span
  std::atomic<std::int64_t> first_wall_ms_ = INT64_MIN;  // of the current span
  std::vector<Span> spans_;                              // oldest first
};

}  // namespace muster::host
