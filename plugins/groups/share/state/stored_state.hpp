// What is durable of one share partition (a group's view of a partition): the share coordinator's
// state. Changed in replay only. A value, any thread.
#pragma once

#include <cstdint>
#include <vector>

#include "state/state_batch.hpp"

namespace muster::share {

inline constexpr std::int64_t uninitialized_start_offset = -1;
inline constexpr std::int32_t uninitialized_complete_count = -1;

// All but the batches: what checks and the next record need.
struct StateHeader {
  std::int32_t snapshot_epoch = 0;
  std::int32_t state_epoch = 0;
  std::int32_t leader_epoch = 0;
  std::int64_t start_offset = uninitialized_start_offset;
  // Terminal records at or after the start offset.
  std::int32_t delivery_complete_count = uninitialized_complete_count;
  std::int64_t create_timestamp_ms = 0;
  std::int64_t write_timestamp_ms = 0;
  std::int32_t updates = 0;  // records since the snapshot

  friend bool operator==(const StateHeader&, const StateHeader&) = default;
};

struct StoredState : StateHeader {
  std::vector<StateBatch> batches;  // ascending, disjoint, equal neighbours joined

  friend bool operator==(const StoredState&, const StoredState&) = default;
};

// What a write brings of a share partition.
struct Progress {
  std::int64_t start_offset = uninitialized_start_offset;
  std::int32_t delivery_complete_count = uninitialized_complete_count;
};

// The start offset never goes back; of one start offset the higher count is the later one, that of
// a lower start offset is out of date. Independent of order, so that updates may be replayed in
// any.
void advance(StateHeader& state, const Progress& progress);

// A write has the start offset from before its acknowledgements. This is the one after them.
std::int64_t first_unsettled(const StoredState& state);

}  // namespace muster::share
