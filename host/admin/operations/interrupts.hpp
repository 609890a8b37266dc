// Lets a command that waits report on SIGINT what has become of its order. One thread.
#pragma once

#include <atomic>
#include <csignal>

namespace muster::host {

// Catches the first SIGINT while it lives. A second one ends the process.
class InterruptGuard {
 public:
  InterruptGuard() {
    struct sigaction action{};
    action.sa_handler = [](int) { is_caught = true; };
    action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
    ::sigaction(SIGINT, &action, &before_);
  }
  InterruptGuard(const InterruptGuard&) = delete;
  InterruptGuard& operator=(const InterruptGuard&) = delete;
  ~InterruptGuard() { ::sigaction(SIGINT, &before_, nullptr); }

  [[nodiscard]] static bool has_caught() { return is_caught; }

 private:
  static inline std::atomic<bool> is_caught{false};
  struct sigaction before_{};
};

}  // namespace muster::host
