#include "runtime/readable.hpp"

#include <muster/protocol/aborted_batches.hpp>

#include <algorithm>

namespace muster::host {
namespace {

std::optional<Readable> readable_in_batch(const protocol::RecordBatchView& batch,
                                          std::int64_t offset) {
  if (batch.compression() == protocol::Compression::none) {
    protocol::RecordReader reader(batch.records(), batch.record_count());
    for (protocol::Record record; reader.next(record);) {
      if (batch.offset_of(record) < offset) continue;
      return Readable{batch, batch.offset_of(record), batch.timestamp_of(record)};
    }
    // A consumer fails at a malformed batch, so that one is not passed.
    if (reader.ok()) return std::nullopt;
  }
  return Readable{batch, std::max(offset, batch.base_offset()),
                  batch.has_delete_horizon() ? batch.max_timestamp() : batch.timestamp_of({})};
}

}  // namespace

Readable readable_in(const protocol::FetchResponse::PartitionData& fetched, std::int64_t offset) {
  protocol::AbortedBatches aborted(
      fetched.aborted_transactions.value_or(std::vector<protocol::AbortedBatches::Transaction>{}));
  for (const auto& batch : protocol::Batches(fetched.records.value_or(protocol::Bytes{}))) {
    const bool is_aborted = aborted.has(batch);
    if (batch.next_offset() <= offset) continue;
    if (!is_aborted && !batch.is_control() && batch.record_count() > 0) {
      if (const auto found = readable_in_batch(batch, offset)) return *found;
    }
    offset = batch.next_offset();
  }
  return {.offset = offset};
}

}  // namespace muster::host
