// Builds record batches from a string of keys. Tests only.
#pragma once

#include <codecs/compressor.hpp>
#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/record_batch.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace muster::share {

inline void overwrite_int32(std::span<std::uint8_t> at, std::size_t value) {
  for (std::size_t i = 4; i-- > 0; value >>= 8) at[i] = static_cast<std::uint8_t>(value);
}

// Makes the length and the checksum match the bytes, which must include a whole header.
inline void repair_batch(std::span<std::uint8_t> batch) {
  overwrite_int32(batch.subspan(8), batch.size() - 12);
  overwrite_int32(batch.subspan(17),
                  protocol::crc32c(protocol::Bytes{batch.data() + 21, batch.size() - 21}));
}

struct KeyedBatch {
  // One character for each offset: its key, '-' for a null key, or '.' for a compacted record.
  std::string keys;
  codecs::Codec codec = codecs::Codec::none;
  std::int64_t producer = -1;  // of a transaction
  std::size_t padding = 0;     // of each value

  // A record's timestamp is its offset, and its value starts with that.
  [[nodiscard]] protocol::Buffer bytes(std::int64_t offset) const {
    protocol::BatchBuilder builder(
        {.base_offset = offset, .producer_id = producer, .transactional = producer >= 0});
    protocol::Buffer block;
    const auto compressor = codecs::open_compressor(codec, block);
    std::size_t count = 0;
    for (const char letter : keys) {
      const std::string key(1, letter);
      const std::string value = std::to_string(offset).append(padding, ' ');
      const protocol::RecordHeader headers[] = {{"h", protocol::as_bytes(key)}};
      protocol::NewRecord record{offset++, {}, protocol::as_bytes(value), headers};
      if (letter != '-') record.key = protocol::as_bytes(key);
      const std::size_t start = builder.block().size();
      builder.add(record);
      if (letter == '.') continue;
      compressor->write(builder.block().subspan(start));
      ++count;
    }
    compressor->finish();
    protocol::Buffer out;
    builder.finish(out, static_cast<protocol::Compression>(codec), block);
    overwrite_int32(std::span(out).subspan(57), count);
    repair_batch(out);
    return out;
  }
};

}  // namespace muster::share
