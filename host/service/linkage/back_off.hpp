// The pause after an action that must not repeat quickly, such as stepping aside. [pure]
#pragma once

#include <algorithm>
#include <cstdint>

namespace muster::host {

class BackOff {
 public:
  static constexpr std::int64_t first_ms = 10'000;
  static constexpr std::int64_t longest_ms = 300'000;
  static constexpr std::int64_t memory_ms = 600'000;

  // The action happens now. Its pause is twice the last one, unless that is forgotten.
  void repeat() {
    pause_ms_ = is_forgotten() ? first_ms : std::min(2 * pause_ms_, longest_ms);
    since_ms_ = 0;
  }
  void pass(std::int64_t elapsed_ms) { since_ms_ += elapsed_ms; }

  [[nodiscard]] std::int64_t pause_ms() const { return pause_ms_; }
  [[nodiscard]] bool is_over() const { return since_ms_ >= pause_ms_; }
  [[nodiscard]] bool is_forgotten() const { return pause_ms_ == 0 || since_ms_ >= memory_ms; }

 private:
  std::int64_t pause_ms_ = 0;
  std::int64_t since_ms_ = 0;
};

// For how long a condition has held without a break.
class Streak {
 public:
  // Returns that time, or 0.
  std::int64_t count(bool holds, std::int64_t elapsed_ms) {
    return ms_ = holds ? ms_ + elapsed_ms : 0;
  }

 private:
  std::int64_t ms_ = 0;
};

}  // namespace muster::host
