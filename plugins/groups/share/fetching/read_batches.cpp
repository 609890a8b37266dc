#include "fetching/read_batches.hpp"

#include <muster/protocol/aborted_batches.hpp>

namespace muster::share {

std::vector<ReadBatch> read_batches(const ReadResult& read) {
  std::vector<ReadBatch> batches;
  protocol::AbortedBatches aborted(read.aborted);
  std::size_t position = 0;
  std::int64_t next_offset = 0;
  for (const protocol::RecordBatchView& batch : protocol::Batches(read.records)) {
    const std::int64_t last = batch.last_offset();
    if (batch.base_offset() < next_offset || last < batch.base_offset()) break;
    batches.push_back({batch.base_offset(), last, position, batch.size(), aborted.has(batch)});
    position += batch.size();
    next_offset = batch.next_offset();
    if (next_offset < last) break;
  }
  return batches;
}

protocol::Bytes slice(protocol::Bytes records, std::span<const ReadBatch> batches,
                      std::int64_t first_offset, std::int64_t last_offset) {
  if (batches.empty()) return {};
  if (batches.size() == 1) return records.subspan(0, batches.front().size);
  // As in Kafka: the last batch that begins at the first offset or before it.
  std::size_t first = 0;
  while (first + 1 < batches.size() && batches[first + 1].base_offset <= first_offset) ++first;
  std::size_t last = first;
  while (last + 1 < batches.size() && batches[last + 1].base_offset <= last_offset) ++last;
  const std::size_t from = batches[first].position;
  return records.subspan(from, batches[last].position + batches[last].size - from);
}

}  // namespace muster::share
