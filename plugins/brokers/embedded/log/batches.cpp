// See batches.hpp. Also has copy_pieces and copy_batches of log.hpp.
#include "log/batches.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include <muster/protocol/crc32c.hpp>
#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

// Leaves the entry plain and without a producer if the batch holds no transaction marker.
void describe_marker(const protocol::RecordBatchView& batch, IndexEntry& entry) {
  protocol::Record record;
  if (!protocol::RecordReader(batch.records(), batch.record_count()).next(record)) return;
  const auto type = record.key ? protocol::control_type(*record.key) : std::nullopt;
  if (type != protocol::ControlType::abort && type != protocol::ControlType::commit) return;
  protocol::Reader value(record.value.value_or(protocol::Bytes{}));
  value.read_int16();  // version
  entry.first_sequence = value.read_int32();
  entry.kind = type == protocol::ControlType::abort ? BatchKind::abort : BatchKind::commit;
  entry.producer_id = batch.producer_id();
  entry.producer_epoch = batch.producer_epoch();
}

Stored<void> copy_piece(const StoredPiece& piece, std::uint8_t* into) {
  std::ranges::copy(piece.bytes, into);
  for (std::int64_t done = std::ssize(piece.bytes); done < piece.size;) {
    const ssize_t got = ::pread(piece.file, into + done,
                                static_cast<std::size_t>(piece.size - done), piece.offset + done);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) {
      return std::unexpected(
          StorageError{"a segment could not be read: " +
                       std::generic_category().message(got < 0 ? errno : ENODATA)});
    }
    done += got;
  }
  return {};
}

}  // namespace

IndexEntry describe_batch(const protocol::RecordBatchView& batch) {
  IndexEntry entry{.range = {batch.base_offset(), batch.last_offset(), batch.max_timestamp()},
                   .size = static_cast<std::int32_t>(batch.size()),
                   .empty = batch.record_count() == 0,
                   .leader_epoch = batch.partition_leader_epoch()};
  if (batch.is_control()) {
    describe_marker(batch, entry);
    return entry;
  }
  entry.producer_id = batch.producer_id();
  entry.producer_epoch = batch.producer_epoch();
  entry.first_sequence = batch.base_sequence();
  if (batch.is_transactional()) entry.kind = BatchKind::transactional;
  return entry;
}

Stored<IndexEntry> describe_replacing(protocol::Bytes batch, LogOffsets free) {
  const auto view = protocol::RecordBatchView::first(batch);
  if (!view || view->size() != batch.size() || !view->validate() ||
      view->partition_leader_epoch() < 0 || view->partition_leader_epoch() > largest_leader_epoch) {
    return std::unexpected(
        StorageError{sdk::text("the batch at or after offset ", free.start,
                               " is corrupt and cannot be part of a replacement")});
  }
  if (view->base_offset() < free.start || view->base_offset() >= free.end ||
      view->last_offset() >= free.end) {
    return std::unexpected(StorageError{
        sdk::text("a replacement got a batch with offsets ", view->base_offset(), " to ",
                  view->last_offset(), ", but has room from ", free.start, " to ", free.end - 1)});
  }
  return describe_batch(*view);
}

protocol::Buffer batch_without_records(std::int64_t first, std::int64_t count,
                                       std::int32_t leader_epoch) {
  protocol::Buffer checked, batch;
  {
    protocol::Writer out(checked);
    out.write_int16(0);  // attributes
    out.write_int32(static_cast<std::int32_t>(count - 1));
    out.write_int64(-1);  // base timestamp
    out.write_int64(-1);  // maximum timestamp
    out.write_int64(-1);  // producer id
    out.write_int16(-1);  // producer epoch
    out.write_int32(-1);  // base sequence
    out.write_int32(0);   // record count
  }
  {
    protocol::Writer out(batch);
    out.write_int64(first);
    out.write_int32(protocol::batch_header_size - sizeof(std::int64_t) - sizeof(std::int32_t));
    out.write_int32(leader_epoch);
    out.write_int8(2);  // magic
    out.write_uint32(protocol::crc32c(checked));
  }
  batch.insert(batch.end(), checked.begin(), checked.end());
  return batch;
}

Stored<StoredBatch> copy_pieces(const std::vector<StoredPiece>& pieces) {
  std::size_t size = 0;
  for (const StoredPiece& piece : pieces) size += static_cast<std::size_t>(piece.size);
  const auto bytes = std::make_shared_for_overwrite<std::uint8_t[]>(size);
  std::uint8_t* into = bytes.get();
  for (const StoredPiece& piece : pieces) {
    if (auto done = copy_piece(piece, into); !done) return std::unexpected(done.error());
    into += piece.size;
  }
  return StoredBatch{bytes, {bytes.get(), size}};
}

Stored<StoredBatch> copy_batches(const PartitionLog& log, std::int64_t offset,
                                 std::int64_t upper_bound, std::int64_t max_bytes) {
  const auto pieces = log.read({offset, upper_bound, max_bytes, true});
  if (!pieces) return std::unexpected(pieces.error());
  const auto copy = copy_pieces(*pieces);
  if (!copy) return std::unexpected(copy.error());
  const std::size_t size = copy->bytes.size();
  auto at = protocol::Batches(copy->bytes).begin();
  while (at != std::default_sentinel) ++at;
  // Only the last batch may be cut off, and never the first.
  const bool cut_off = at.rest().size() < size && std::cmp_greater_equal(size, max_bytes);
  if (!at.rest().empty() && !cut_off)
    return std::unexpected(
        StorageError{sdk::text("a batch at or after offset ", offset, " is corrupt")});
  return StoredBatch{copy->owner, copy->bytes.first(size - at.rest().size())};
}

}  // namespace muster::embedded
