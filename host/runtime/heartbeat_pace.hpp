// Chooses heartbeat intervals from the number of members and from recent delays. See
// docs/decisions/hand-over.md. Any thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <mutex>

namespace muster::host {

class HeartbeatPace {
 public:
  static constexpr std::int64_t heartbeats_per_second = 20'000;
  // librdkafka disconnects if a response takes a whole interval.
  static constexpr std::int64_t intervals_per_delay = 3;
  // Intervals are multiples of this, because a Java client restarts its timer on each change.
  static constexpr std::int64_t step_ms = 250;
  static constexpr std::int64_t window_ms = 1000;
  // A delay counts for one to two such periods, which is more than the time between two commits.
  static constexpr std::int64_t delay_period_ms = 6000;

  // Counts one heartbeat, whose client is `delay_ms` slower than the others.
  std::uint32_t interval_ms(std::int64_t now_ms, std::int64_t delay_ms, std::uint32_t shortest_ms,
                            std::uint32_t longest_ms) {
    const std::int64_t wanted_ms =
        std::max(floor_ms(now_ms), in_steps(delay_ms * intervals_per_delay));
    const std::int64_t chosen_ms =
        std::min<std::int64_t>(std::max<std::int64_t>(wanted_ms, shortest_ms), longest_ms);
    given_ms_.fetch_add(chosen_ms, std::memory_order_relaxed);
    return static_cast<std::uint32_t>(chosen_ms);
  }
  // Something that responses wait for has taken this long.
  void note_delay(std::int64_t now_ms, std::int64_t delay_ms) {
    if (delay_ms * intervals_per_delay <= step_ms) return;
    const std::lock_guard lock(mutex_);
    advance(now_ms);
    delay_ms_ = std::max(delay_ms_, delay_ms);
    publish();
  }
  // The shortest interval that the host can bear.
  std::int64_t floor_ms(std::int64_t now_ms) {
    if (now_ms - window_start_ms_.load(std::memory_order_relaxed) >= window_ms) {
      const std::lock_guard lock(mutex_);
      advance(now_ms);
    }
    return floor_ms_.load(std::memory_order_relaxed);
  }

 private:
  static std::int64_t in_steps(std::int64_t ms) { return (ms + step_ms - 1) / step_ms * step_ms; }

  void advance(std::int64_t now_ms) {
    const std::int64_t elapsed_ms = now_ms - window_start_ms_;
    if (elapsed_ms < window_ms) return;
    window_start_ms_ = now_ms;
    // Each member is given as much time as passes. The estimate falls slowly, because members with
    // long intervals may come in waves.
    constexpr std::int64_t falling_ms = 8000;
    const std::int64_t seen = given_ms_.exchange(0) / elapsed_ms;
    members_ = std::max(
        seen, members_ + (seen - members_) * std::min(elapsed_ms, falling_ms) / falling_ms);
    if (const std::int64_t age_ms = now_ms - delay_start_ms_; age_ms >= delay_period_ms) {
      earlier_delay_ms_ = age_ms < 2 * delay_period_ms ? delay_ms_ : 0;
      delay_ms_ = 0;
      delay_start_ms_ = now_ms;
    }
    publish();
  }
  void publish() {
    const std::int64_t for_delay_ms = std::max(delay_ms_, earlier_delay_ms_) * intervals_per_delay;
    floor_ms_ =
        in_steps(std::max({step_ms, members_ * 1000 / heartbeats_per_second, for_delay_ms}));
  }

  std::atomic<std::int64_t> given_ms_{0};  // the sum of this window's intervals
  std::mutex mutex_;  // guards what follows; the atomics may be read without it
  std::atomic<std::int64_t> window_start_ms_{0};
  std::atomic<std::int64_t> floor_ms_{step_ms};
  std::int64_t members_ = 0;
  std::int64_t delay_start_ms_ = 0;
  std::int64_t delay_ms_ = 0;
  std::int64_t earlier_delay_ms_ = 0;
};

}  // namespace muster::host
