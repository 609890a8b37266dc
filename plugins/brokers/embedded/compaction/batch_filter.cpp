// See batch_filter.hpp.
#include "compaction/batch_filter.hpp"

#include <algorithm>
#include <cassert>
#include <codecs/compressor.hpp>

#include <muster/protocol/crc32c.hpp>
#include <muster/sdk/text.hpp>

#include "records/record_scanner.hpp"

namespace muster::embedded {
namespace {

constexpr std::int16_t codec_bits = 0x07;
constexpr std::int16_t delete_horizon_bit = 0x40;
constexpr std::string_view unreadable_records = "has records that cannot be read";

// The header fields that compaction changes.
struct HeaderChange {
  std::int16_t attributes = 0;
  std::int64_t base_timestamp = -1;
  std::int64_t max_timestamp = -1;
  std::int32_t record_count = 0;
};

// Fills in the header of `batch`, which has room for one before its records.
void write_changed_header(protocol::Buffer& batch, const protocol::RecordBatchView& original,
                          const HeaderChange& change) {
  constexpr std::size_t length_at = 8, crc_at = 17, attributes_at = 21, base_timestamp_at = 27,
                        max_timestamp_at = 35, count_at = 57;
  const auto put = [&](std::size_t at, auto value) {
    for (std::size_t i = 0; i < sizeof value; ++i) {
      batch[at + i] = static_cast<std::uint8_t>(value >> (8 * (sizeof value - 1 - i)));
    }
  };
  std::ranges::copy(original.bytes().first(protocol::batch_header_size), batch.begin());
  put(length_at, static_cast<std::int32_t>(batch.size() - length_at - sizeof(std::int32_t)));
  put(attributes_at, change.attributes);
  put(base_timestamp_at, change.base_timestamp);
  put(max_timestamp_at, change.max_timestamp);
  put(count_at, change.record_count);
  put(crc_at, protocol::crc32c(protocol::Bytes(batch).subspan(attributes_at)));
}

// The decompressed records of a batch. After a failure, it returns nothing but zeros.
class RecordBytes {
 public:
  explicit RecordBytes(const protocol::RecordBatchView& batch)
      : source_(
            codecs::open_stream(static_cast<std::uint8_t>(batch.compression()), batch.records())),
        failed_(source_ == nullptr) {}

  [[nodiscard]] bool failed() const { return failed_; }
  [[nodiscard]] std::int64_t position() const { return position_; }

  // Returns at least one byte and at most `most`, unless the stream has failed.
  protocol::Bytes take(std::int64_t most) {
    if (piece_.empty() && !failed_) piece_ = source_->next().value_or(protocol::Bytes{});
    failed_ = piece_.empty();
    const auto taken = piece_.first(std::min(piece_.size(), static_cast<std::size_t>(most)));
    piece_ = piece_.subspan(taken.size());
    position_ += std::ssize(taken);
    return taken;
  }
  std::uint8_t byte() {
    const protocol::Bytes one = take(1);
    return one.empty() ? 0 : one[0];
  }
  std::uint64_t unsigned_varlong() {
    std::uint64_t value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint8_t next = byte();
      value |= std::uint64_t{next & 0x7FU} << shift;
      if (next < 0x80) break;
    }
    return value;
  }

 private:
  std::unique_ptr<codecs::ByteSource> source_;
  bool failed_;
  protocol::Bytes piece_;
  std::int64_t position_ = 0;
};

// A record up to its timestamp. The rest is copied without being parsed.
struct RecordStart {
  std::uint8_t attributes = 0;
  std::uint64_t timestamp_delta = 0;  // unsigned, because a producer's timestamps may overflow
  std::int64_t rest_bytes = 0;

  explicit RecordStart(RecordBytes& in) {
    const std::int64_t size = static_cast<std::uint32_t>(in.unsigned_varlong()) >> 1;
    const std::int64_t end = in.position() + size;
    attributes = in.byte();
    const std::uint64_t zigzag = in.unsigned_varlong();
    timestamp_delta = (zigzag >> 1) ^ (0U - (zigzag & 1U));
    rest_bytes = end - in.position();
  }

  void write(protocol::Buffer& to) const {
    const auto delta = static_cast<std::int64_t>(timestamp_delta);
    protocol::Writer out(to);
    out.write_varlong(1 + static_cast<std::int64_t>(protocol::size_of_varlong(delta)) + rest_bytes);
    out.write_int8(static_cast<std::int8_t>(attributes));
    out.write_varlong(delta);
  }
};

}  // namespace

std::unexpected<StorageError> batch_error(std::int64_t offset, std::string_view problem) {
  return std::unexpected(StorageError{sdk::text("the batch at offset ", offset, " ", problem)});
}

Stored<void> scan_keys(const protocol::RecordBatchView& batch, KeyHasher& hasher,
                       const std::function<void(const KeyedRecord&)>& see) {
  RecordScanner scanner(batch, [&](protocol::Bytes piece) { hasher.add(piece); });
  for (std::int32_t previous = -1;;) {
    const auto next = scanner.next();
    if (!next) return batch_error(batch.base_offset(), unreadable_records);
    if (!*next) return {};
    const ScannedRecord& record = **next;
    if (record.offset_delta <= previous || record.offset_delta > batch.last_offset_delta()) {
      return batch_error(batch.base_offset(), unreadable_records);
    }
    previous = record.offset_delta;
    see({.offset = batch.base_offset() + record.offset_delta,
         .timestamp = record.timestamp,
         .key = record.key_size < 0 ? std::nullopt : std::optional(hasher.finish()),
         .tombstone = record.value_size < 0});
  }
}

void RecordSelection::add(bool stay, std::int64_t timestamp) {
  stays.push_back(stay);
  if (!stay) return;
  ++count;
  max_timestamp = std::max(max_timestamp, timestamp);
}

Stored<protocol::Buffer> rebuild_batch(const protocol::RecordBatchView& batch,
                                       const RecordSelection& selection,
                                       std::optional<std::int64_t> delete_horizon_ms) {
  assert(selection.count > 0 && std::ssize(selection.stays) == batch.record_count());
  const HeaderChange change{
      static_cast<std::int16_t>(batch.attributes() | (delete_horizon_ms ? delete_horizon_bit : 0)),
      delete_horizon_ms.value_or(batch.base_timestamp()), selection.max_timestamp, selection.count};
  const std::uint64_t timestamp_shift = static_cast<std::uint64_t>(batch.base_timestamp()) -
                                        static_cast<std::uint64_t>(change.base_timestamp);
  // The producer may have compressed far better than the default level does.
  const std::size_t size_limit = std::max(std::size_t{32} << 20, 4 * batch.size());
  protocol::Buffer rebuilt(protocol::batch_header_size);
  const auto out =
      codecs::open_compressor(static_cast<codecs::Codec>(batch.compression()), rebuilt);
  RecordBytes in(batch);
  if (out == nullptr) return batch_error(batch.base_offset(), unreadable_records);
  std::size_t unpacked = 0;
  const auto write = [&](protocol::Bytes bytes) {
    unpacked += bytes.size();
    out->write(bytes);
  };
  protocol::Buffer start_bytes;
  for (const bool stays : selection.stays) {
    RecordStart start(in);
    if (stays) {
      start.timestamp_delta += timestamp_shift;
      start_bytes.clear();
      start.write(start_bytes);
      write(start_bytes);
    }
    while (start.rest_bytes > 0 && !in.failed() && rebuilt.size() <= size_limit) {
      const protocol::Bytes piece = in.take(start.rest_bytes);
      start.rest_bytes -= std::ssize(piece);
      if (stays) write(piece);
    }
    if (rebuilt.size() > size_limit) {
      return batch_error(batch.base_offset(),
                         sdk::text("would exceed ", size_limit, " bytes when compressed again"));
    }
    if (in.failed() || start.rest_bytes != 0) {
      return batch_error(batch.base_offset(), unreadable_records);
    }
  }
  out->finish();
  if (unpacked > codecs::max_unpacked_size(rebuilt.size() - protocol::batch_header_size)) {
    return batch_error(batch.base_offset(), "would exceed the limit on decompressed bytes");
  }
  write_changed_header(rebuilt, batch, change);
  return rebuilt;
}

protocol::Buffer emptied_batch(const protocol::RecordBatchView& batch) {
  protocol::Buffer emptied(protocol::batch_header_size);
  write_changed_header(emptied, batch,
                       {.attributes = static_cast<std::int16_t>(batch.attributes() & ~codec_bits &
                                                                ~delete_horizon_bit),
                        .max_timestamp = batch.max_timestamp()});
  return emptied;
}

}  // namespace muster::embedded
