// The one way in which C++ tests wait for another thread or process.
#pragma once

#include <chrono>
#include <functional>
#include <thread>

namespace muster::testing {

// Returns false if `holds` is still false after `limit`.
[[nodiscard]] inline bool eventually(const std::function<bool()>& holds,
                                     std::chrono::milliseconds limit = std::chrono::seconds(30)) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  while (!holds()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  return true;
}

}  // namespace muster::testing
