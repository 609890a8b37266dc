// The part of a group's state that the Scheduler works on. Only replay changes it. [shard]
#pragma once

#include <cstdint>
#include <tuple>

namespace muster::groups {

// It is a note, so a load resets it. Times are monotonic, and 0 means never.
struct Schedule {
  std::int32_t asked_epoch = 0;  // the newest epoch that an assignor is running for, or 0
  std::int64_t asked_at_ms = 0;
  std::int64_t failed_at_ms = 0;  // when the last run ended without an assignment

  static auto fields(auto& self) {
    return std::tie(self.asked_epoch, self.asked_at_ms, self.failed_at_ms);
  }
  friend bool operator==(const Schedule&, const Schedule&) = default;
};

struct AssignmentState {
  std::int32_t assignment_epoch = 1;
  std::int64_t assignment_timestamp_ms = 0;  // 0: the next assignment may be made at once
  Schedule schedule;
};

}  // namespace muster::groups
