// How long a released record waits for its next delivery. A value, any thread.
#pragma once

#include <algorithm>
#include <cstdint>

namespace muster::share {

struct Backoff {
  enum class Mode : std::uint8_t { off, fixed, exponential };

  Mode mode = Mode::off;
  std::int64_t first_ms = 0;  // at most INT32_MAX
  std::int64_t max_ms = 0;

  [[nodiscard]] std::int64_t delay_ms(std::int16_t deliveries) const {
    if (mode != Mode::exponential) return first_ms;
    return std::min(first_ms << std::clamp(deliveries - 1, 0, 31), max_ms);
  }
};

}  // namespace muster::share
