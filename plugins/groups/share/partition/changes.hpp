// What a decision makes of a share partition's records in flight, as values that one apply carries
// out, and how they read and write as a note. Pure, any thread.
#pragma once

#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "state/state_batch.hpp"

namespace muster::share {

struct RunChange {
  enum class Kind : std::int8_t {
    add = 0,    // a batch that was not in flight, or part of an initial gap that becomes a batch
    set = 1,    // the whole of a batch, or part of it
    delay = 2,  // as `set`, to a lock that has no owner
    gap = 3,    // as `add`, for offsets after the window that have not been read
    take = 4,   // as `set`, for one record, whose holder can no longer acknowledge it
  };

  Kind kind = Kind::set;
  DeliveryState delivery_state = DeliveryState::available;
  std::int16_t delivery_count = 0;
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::int64_t locked_until_ms = 0;  // of acquired ones only, else 0

  friend bool operator==(const RunChange&, const RunChange&) = default;
};

struct PartitionChanges {
  std::string member;           // who holds what the runs acquire; empty: they acquire nothing
  std::int32_t node = -1;       // of the member's session
  std::vector<RunChange> runs;  // carried out in order
  std::optional<std::int64_t> log_start;
  bool locks_checked = false;  // every lock was looked at, so the next to expire is known

  [[nodiscard]] bool empty() const { return runs.empty() && !log_start && !locks_checked; }
  void clear();  // keeps its memory

  friend bool operator==(const PartitionChanges&, const PartitionChanges&) = default;
};

// Appended.
void write(const PartitionChanges& changes, protocol::Buffer& out);
protocol::Buffer to_bytes(const PartitionChanges& changes);
// Nothing: no such changes.
std::optional<PartitionChanges> read_changes(protocol::Bytes bytes);

}  // namespace muster::share
