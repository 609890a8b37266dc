// Durations of group protocols, independent of steps of the system clock. [shard]
#pragma once

#include <muster/sdk/host.hpp>

#include <cstdint>

namespace muster::groups {

// The monotonic time of one callback, read on first use. It is positive, so 0 can mean "never".
// It may go into notes but not into records, because it has no meaning after a restart.
class CallbackTime {
 public:
  [[nodiscard]] std::int64_t monotonic_ms(const sdk::Host& host) const {
    if (ms_ == 0) ms_ = host.monotonic_us() / 1000 + 1;
    return ms_;
  }

 private:
  mutable std::int64_t ms_ = 0;
};

// The time since rate-limited work last ran, from its stored timestamp. A timestamp in the future
// counts as long ago, so that the work runs once and replaces it.
inline std::int64_t since_last_run_ms(const sdk::Host& host, std::int64_t timestamp_ms) {
  return host.age_ms(timestamp_ms).value_or(INT64_MAX);
}

}  // namespace muster::groups
