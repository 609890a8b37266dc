#include "runtime/tracked_clock.hpp"

#include <algorithm>
#include <cstdlib>
#include <ranges>

namespace muster::host {

TrackedClock::TrackedClock(Clock& source) : source_(source), offset_ms_(read_both().offset_ms()) {
  spans_.reserve(max_spans + 1);  // plugins read the clock through callbacks that must not throw
  service_ = {sizeof service_, this, [](void* self, std::int64_t timestamp_ms) {
                return static_cast<TrackedClock*>(self)->age_ms(timestamp_ms).value_or(-1);
              }};
}

std::int64_t TrackedClock::wall_ms() {
  const Reading now{source_.wall_ms(), source_.monotonic_ms()};
  if (!has_stepped(now)) return now.wall_ms;
  const std::lock_guard lock(mutex_);
  return track().wall_ms;
}

std::optional<std::int64_t> TrackedClock::age_ms(std::int64_t timestamp_ms) {
  timestamp_ms = std::max(timestamp_ms, INT64_MIN / 2);  // so that no difference overflows
  // The usual case takes no lock. track() publishes a span's start before its offset.
  if (const Reading quick{source_.wall_ms(), source_.monotonic_ms()};
      !has_stepped(quick) && timestamp_ms >= first_wall_ms_ && timestamp_ms <= quick.wall_ms) {
    return quick.wall_ms - timestamp_ms;
  }
  const std::lock_guard lock(mutex_);
  const Reading now = track();
  if (timestamp_ms >= first_wall_ms_ && timestamp_ms <= now.wall_ms + 2 * tolerance_ms) {
    return std::max<std::int64_t>(now.wall_ms - timestamp_ms, 0);
  }
  for (const Span& span : spans_ | std::views::reverse) {
    if (timestamp_ms < span.first_wall_ms || timestamp_ms > span.last_wall_ms) continue;
    const std::int64_t shown_ms = std::min(timestamp_ms - span.offset_ms, span.end_monotonic_ms);
    // The clock may have been ahead at the start, so an age beyond the uptime must also hold by
    // the present wall time.
    const std::int64_t uptime_ms = now.monotonic_ms - start_monotonic_ms_;
    return std::min(now.monotonic_ms - shown_ms, std::max(uptime_ms, now.wall_ms - timestamp_ms));
  }
  return std::nullopt;
}

// Reads again if the thread was preempted between the two clocks, which would look like a step.
TrackedClock::Reading TrackedClock::read_both() {
  for (;;) {
    const std::int64_t before_ms = source_.monotonic_ms();
    const Reading now{source_.wall_ms(), source_.monotonic_ms()};
    if (now.monotonic_ms - before_ms <= tolerance_ms / 5) return now;
  }
}

bool TrackedClock::has_stepped(const Reading& now) const {
  return std::abs(now.offset_ms() - offset_ms_) > tolerance_ms;
}

TrackedClock::Reading TrackedClock::track() {
  const Reading now = read_both();
  if (!has_stepped(now)) return now;
  spans_.push_back(
      {first_wall_ms_, now.monotonic_ms + offset_ms_ + tolerance_ms, offset_ms_, now.monotonic_ms});
  first_wall_ms_ = now.wall_ms - tolerance_ms;
  offset_ms_ = now.offset_ms();
  if (spans_.size() > max_spans) {
    const Span& oldest = spans_[0];
    Span& merged = spans_[1];
    merged.first_wall_ms = oldest.first_wall_ms;
    merged.last_wall_ms = std::max(merged.last_wall_ms, oldest.last_wall_ms);
    merged.offset_ms = std::min(merged.offset_ms, oldest.offset_ms);
    spans_.erase(spans_.begin());
  }
  return now;
}

}  // namespace muster::host
