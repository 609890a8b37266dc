// The clock and the trace of a run, which all its hosts share. Tests only; one thread.
#pragma once

#include "support/manual_world.hpp"

#include "random.hpp"
#include "trace.hpp"

namespace muster::simulation {

class Stage {
 public:
  // Lets pass() set the wall clock wrong now and then, by up to `max_ms` in either direction.
  void jump_clock(std::uint64_t seed, std::int64_t max_ms) {
    jumps_ = Random(~seed);
    max_jump_ms_ = max_ms;
  }
  void pass(std::int64_t ms) {
    if (jumps_.chance(30)) clock.wall_shift_ms = jumps_.between(-max_jump_ms_, max_jump_ms_);
    clock.now_ms += ms;
  }

  testing::ManualClock clock;
  Trace trace{[this] { return clock.now_ms; }};
  bool holds_timers = false;  // SimHost::settle then wakes no shard

 private:
  Random jumps_{0};  // separate, so that jumps do not change a run's other events
  std::int64_t max_jump_ms_ = 0;
};

}  // namespace muster::simulation
