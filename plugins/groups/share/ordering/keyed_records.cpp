#include "ordering/keyed_records.hpp"

#include <codecs/codec.hpp>
#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/record_batch.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <expected>
#include <optional>
#include <string_view>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace muster::share {
namespace keyed_records {
namespace {

using protocol::batch_header_size;
using protocol::Bytes;
using Checked = std::expected<void, std::string>;

Checked unpack(const protocol::RecordBatchView& batch, protocol::Buffer& out) {
  const auto source =
      codecs::open_stream(static_cast<std::uint8_t>(batch.compression()), batch.records());
  if (source == nullptr) return std::unexpected("its compression codec is unknown");
  while (const auto piece = source->next()) {
    if (piece->empty()) return {};
    if (out.size() + piece->size() > max_unpacked_batch_bytes) {
      return std::unexpected(
          sdk::text("it expands beyond ", max_unpacked_batch_bytes >> 20, " MiB"));
    }
    out.insert(out.end(), piece->begin(), piece->end());
  }
  return std::unexpected("its compressed records are corrupt");
}

// Calls visit(offset, key, bytes). Values and headers are not parsed, since only clients need them.
Checked each_record(const protocol::RecordBatchView& batch, Bytes block, const auto& visit) {
  protocol::Reader in(block);
  std::int32_t last_delta = -1;
  for (std::int32_t left = batch.record_count(); left > 0; --left) {
    const Bytes rest = block.last(in.remaining());
    protocol::Reader record(in.read_raw(static_cast<std::uint32_t>(in.read_varint())));
    static_cast<void>(record.read_int8());     // attributes
    static_cast<void>(record.read_varlong());  // timestamp
    const std::int32_t delta = record.read_varint();
    std::optional<Bytes> key;
    if (const std::int32_t size = record.read_varint(); size >= 0) {
      key = record.read_raw(static_cast<std::size_t>(size));
    }
    if (!in.ok() || !record.ok()) return std::unexpected("a record is malformed");
    if (delta <= last_delta || delta > batch.last_offset_delta()) {
      return std::unexpected("a record's offset is out of order");
    }
    last_delta = delta;
    visit(batch.base_offset() + delta, key, rest.first(rest.size() - in.remaining()));
  }
  if (in.remaining() != 0) return std::unexpected("it has more records than it declares");
  return {};
}

class Splitter {
 public:
  explicit Splitter(const SplitRequest& request)
      : out{request.first_offset, request.first_offset}, memory_left_(request.max_memory) {}

  Checked add(const protocol::RecordBatchView& batch) {
    if (const auto valid = batch.validate(); !valid)
      return std::unexpected(std::string(name(valid.error())));
    if (batch.base_offset() < 0 || batch.next_offset() <= batch.base_offset()) {
      return std::unexpected("its offsets are out of range");
    }
    Bytes block = batch.records();
    protocol::Buffer unpacked;
    if (batch.compression() != protocol::Compression::none && batch.record_count() > 0) {
      if (Checked done = unpack(batch, unpacked); !done) return done;
      block = unpacked;
    } else if (batch.record_count() == 0) {
      block = {};
    }
    if (Checked valid = each_record(batch, block, [](const auto&...) {}); !valid) return valid;
    std::int64_t next_offset = batch.next_offset();
    Checked done =
        each_record(batch, block, [&](std::int64_t offset, std::optional<Bytes> key, Bytes bytes) {
          if (offset < out.next_offset) return;
          if (!is_full()) return keep(batch.bytes().first(batch_header_size), offset, key, bytes);
          next_offset = std::min(next_offset, offset);
        });
    out.next_offset = std::max(out.next_offset, next_offset);
    return done;
  }

  [[nodiscard]] bool is_full() const {
    return !out.records.empty() && (memory_left_ <= 0 || out.records.size() == max_split_records);
  }

  SplitRecords out;

 private:
  void keep(Bytes header, std::int64_t offset, std::optional<Bytes> key, Bytes bytes) {
    KeyedRecord& record = out.records.emplace_back();
    record.offset = offset;
    if (key) record.key = XXH3_64bits(key->data(), key->size()) | 1U;
    record.bytes.resize(header.size() + bytes.size());
    std::ranges::copy(bytes, std::ranges::copy(header, record.bytes.begin()).out);
    memory_left_ -= record.memory();
  }

  std::int64_t memory_left_;
};

// Rewrites the header's length, compression, record count and checksum.
void seal(std::span<std::uint8_t> batch, std::size_t count) {
  const auto put = [&](std::size_t at, std::size_t value) {
    for (std::size_t i = 0; i < 4; ++i)
      batch[at + i] = static_cast<std::uint8_t>(value >> (24 - (8 * i)));
  };
  constexpr std::size_t length_at = 8, crc_at = 17, attributes_at = 21, count_at = 57;
  put(length_at, batch.size() - length_at - 4);
  batch[attributes_at + 1] &= 0xF8U;
  put(count_at, count);
  put(crc_at, protocol::crc32c(Bytes{batch.data() + attributes_at, batch.size() - attributes_at}));
}

}  // namespace
}  // namespace keyed_records

SplitRecords split_records(const SplitRequest& request) {
  keyed_records::Splitter splitter(request);
  for (const protocol::Bytes bytes : request.batches) {
    const auto batch = protocol::RecordBatchView::first(bytes);
    if (!batch || splitter.is_full()) break;
    if (const auto added = splitter.add(*batch); !added) {
      splitter.out.problem =
          sdk::text("cannot decode the batch with the offsets ", batch->base_offset(), " to ",
                    batch->last_offset(), ": ", added.error());
      break;
    }
  }
  return std::move(splitter.out);
}

protocol::Buffer join_records(std::span<const KeyedRecord* const> records) {
  constexpr auto header_size = static_cast<std::ptrdiff_t>(protocol::batch_header_size);
  protocol::Buffer out;
  while (!records.empty()) {
    const std::size_t start = out.size();
    const auto header = records.front()->bytes.begin();
    std::size_t count = 0;
    for (; count < records.size() &&
           std::equal(header, header + header_size, records[count]->bytes.begin());
         ++count) {
      const protocol::Buffer& bytes = records[count]->bytes;
      out.insert(out.end(), bytes.begin() + (count == 0 ? 0 : header_size), bytes.end());
    }
    keyed_records::seal(std::span(out).subspan(start), count);
    records = records.subspan(count);
  }
  return out;
}

}  // namespace muster::share
