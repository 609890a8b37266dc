#include "state/skipped_record.hpp"

#include <algorithm>
#include <utility>

#include "partition/share_partition.hpp"
#include "state/merge_batches.hpp"

namespace muster::share {
namespace {

bool awaits_delivery(const StoredState& state, std::int64_t offset) {
  const auto batch = std::ranges::lower_bound(state.batches, offset, {}, &StateBatch::last_offset);
  return offset >= state.start_offset &&
         (batch == state.batches.end() || batch->first_offset > offset ||
          batch->delivery_state <= DeliveryState::acquired);
}

ChangedState with_record_as(StoredState state, std::int64_t offset, DeliveryState to) {
  // A merge keeps the later of two deliveries, so the record is cut out of its batch first.
  std::vector<StateBatch> parts{{offset, offset, to}};
  for (const StateBatch& batch : std::exchange(state.batches, {})) {
    parts.emplace_back(batch).last_offset = std::min(batch.last_offset, offset - 1);
    parts.emplace_back(batch).first_offset = std::max(batch.first_offset, offset + 1);
  }
  merge_batches(state.batches, parts, state.start_offset);
  const auto loaded = SharePartition::load(state.start_offset, state.batches);
  if (!loaded) return std::unexpected("the group is too far beyond the record");
  state.start_offset = loaded->start_offset();
  state.delivery_complete_count = loaded->delivery_complete_count();
  return state;
}

}  // namespace

ChangedState archive_record(StoredState state, std::int64_t from, std::int64_t offset) {
  if (!awaits_delivery(state, offset)) {
    return std::unexpected("the group has already accepted or given up the record at offset " +
                           std::to_string(offset));
  }
  if (from <= first_unsettled(state)) state.start_offset = offset;
  return with_record_as(std::move(state), offset, DeliveryState::archived);
}

ChangedState restore_record(StoredState state, std::int64_t offset) {
  if (awaits_delivery(state, offset)) return std::unexpected("the record is no longer archived");
  if (offset < state.start_offset) {
    state.batches.push_back({offset, state.start_offset - 1, DeliveryState::archived});
    state.start_offset = offset;
  }
  return with_record_as(std::move(state), offset, DeliveryState::available);
}

}  // namespace muster::share
