// Lets the worker pool take a spare worker back from an assignor's run, which starts anew later
// (docs/decisions/running-assignors.md). The pool sets the limit, the supervisor of the run's child
// enforces it, and the job discards the outcome.
#pragma once

#include <atomic>
#include <chrono>

namespace muster::host {

struct TimeSlice {
  using Duration = std::chrono::steady_clock::duration;

  // [worker] Whether the caller must now end a callback that has taken this long.
  bool ends(Duration elapsed) {
    if (can_repeat && elapsed >= limit.load()) has_ended = true;
    return has_ended;
  }

  // That of the calling thread's job. It is null unless that has a spare worker.
  static inline thread_local TimeSlice* current = nullptr;

  std::atomic<Duration> limit{Duration::max()};
  std::atomic<bool> is_in_child{false};  // Only such a run can be ended.
  bool can_repeat = false;               // [worker] The job says so.
  bool has_ended = false;                // [worker]
};

}  // namespace muster::host
