// Any bytes as the batches of an ordered share partition. The first three choose the first offset,
// the memory limit and the records to join. Lengths and checksums are repaired.
#include <codecs/codec.hpp>

#include <algorithm>
#include <cstdlib>
#include <span>
#include <vector>

#include "ordering/keyed_records.hpp"
#include "unit/share/fetching/keyed_batch.hpp"

namespace muster::share {
namespace {

void require(bool holds) {
  if (!holds) std::abort();
}

std::vector<protocol::Bytes> repaired_batches(std::span<std::uint8_t> rest) {
  std::vector<protocol::Bytes> batches;
  while (rest.size() >= protocol::batch_header_size) {
    const auto view = protocol::RecordBatchView::first({rest.data(), rest.size()});
    const std::size_t size = view ? view->size() : rest.size();
    repair_batch(rest.first(size));
    batches.emplace_back(rest.data(), size);
    rest = rest.subspan(size);
  }
  return batches;
}

// The split skips no record that the protocol's own reader finds in the first batch.
void check_complete(protocol::Bytes bytes, const SplitRecords& split) {
  const auto batch = protocol::RecordBatchView::first(bytes);
  if (!batch || split.next_offset == split.first_offset) return;
  const auto block = codecs::unpack(*batch, max_unpacked_batch_bytes).value_or(protocol::Buffer{});
  protocol::RecordReader reader(block, batch->record_count());
  for (protocol::Record record; reader.next(record);) {
    const std::int64_t offset = batch->offset_of(record);
    if (offset < split.first_offset || offset >= split.next_offset) continue;
    const auto found = std::ranges::lower_bound(split.records, offset, {}, &KeyedRecord::offset);
    require(found != split.records.end() && found->offset == offset);
    require(record.key.has_value() == (found->key != null_key));
  }
}

// Each joined batch is valid, and splits into the records that it was made of.
void check_join(std::span<const KeyedRecord* const> records) {
  const auto body = [](const KeyedRecord& record) {
    return std::span(record.bytes).subspan(protocol::batch_header_size);
  };
  const protocol::Buffer joined = join_records(records);
  for (const protocol::RecordBatchView& batch : protocol::Batches(joined)) {
    const SplitRecords again = split_records({0, INT64_MAX, {batch.bytes()}});
    require(again.problem.empty() && batch.compression() == protocol::Compression::none);
    for (const KeyedRecord& record : again.records) {
      require(!records.empty() && record.offset == records[0]->offset &&
              record.key == records[0]->key);
      require(std::ranges::equal(body(record), body(*records[0])));
      records = records.subspan(1);
    }
  }
  require(records.empty());
}

void split_and_join(protocol::Buffer input) {
  const SplitRequest request{input[0], input[1] * std::int64_t{16},
                             repaired_batches(std::span(input).subspan(3))};
  const SplitRecords split = split_records(request);
  std::vector<const KeyedRecord*> chosen;
  std::int64_t next = request.first_offset;
  std::int64_t memory = 0;
  for (const KeyedRecord& record : split.records) {
    require(record.offset >= next && (memory == 0 || memory < request.max_memory));
    next = record.offset + 1;
    memory += record.memory();
    if (((input[2] >> (record.offset % 8)) & 1) != 0) chosen.push_back(&record);
  }
  require(next <= split.next_offset);
  if (!request.batches.empty()) check_complete(request.batches.front(), split);
  check_join(chosen);
}

}  // namespace
}  // namespace muster::share

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size >= 3) muster::share::split_and_join({data, data + size});
  return 0;
}
