// The pause between two polls of a command that waits.
#pragma once

#include "admin/operations/interrupts.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

namespace muster::host {

// Four times what the last poll took, so that a wait uses at most a fifth of a thread of the host.
// The upper bound keeps a poll that was held up, as by a failover, from delaying the next for long.
constexpr std::chrono::steady_clock::duration pause_after(std::chrono::steady_clock::duration cost,
                                                          std::chrono::milliseconds shortest) {
  return std::clamp<std::chrono::steady_clock::duration>(4 * cost, shortest,
                                                         std::chrono::seconds(5));
}

// Sleeps after a poll that began at `began`. The deadline or SIGINT ends the pause, but not before
// `shortest` has passed.
inline void pause_after_poll(std::chrono::steady_clock::time_point began,
                             std::chrono::milliseconds shortest,
                             std::chrono::steady_clock::time_point deadline) {
  using Clock = std::chrono::steady_clock;
  const auto now = Clock::now();
  const auto until = std::min(now + pause_after(now - began, shortest), deadline);
  std::this_thread::sleep_for(shortest);
  while (!InterruptGuard::has_caught() && Clock::now() < until)
    std::this_thread::sleep_until(std::min(until, Clock::now() + shortest));
}

}  // namespace muster::host
