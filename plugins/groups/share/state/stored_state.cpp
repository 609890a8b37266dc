// What is durable of one share partition. Any thread.
#include "state/stored_state.hpp"

#include <algorithm>

namespace muster::share {

void advance(StateHeader& state, const Progress& progress) {
  if (progress.start_offset > state.start_offset) {
    state.start_offset = progress.start_offset;
    state.delivery_complete_count = progress.delivery_complete_count;
  } else if (progress.start_offset == state.start_offset) {
    state.delivery_complete_count =
        std::max(state.delivery_complete_count, progress.delivery_complete_count);
  }
}

std::int64_t first_unsettled(const StoredState& state) {
  std::int64_t offset = state.start_offset;
  for (const StateBatch& batch : state.batches) {
    const bool is_settled = batch.delivery_state == DeliveryState::acknowledged ||
                            batch.delivery_state == DeliveryState::archived;
    if (!is_settled || batch.first_offset != offset || batch.last_offset == INT64_MAX) break;
    offset = batch.last_offset + 1;
  }
  return offset;
}

}  // namespace muster::share
