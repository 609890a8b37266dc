// A stored batch of an exact size, for tests of the log, which never looks at the records.
#pragma once

#include <memory>

#include "kit.hpp"

namespace muster::embedded::test {

// The header and checksum are valid. Every other byte is the low byte of `offset`.
inline StoredBatch filled_batch(std::size_t size, std::int64_t offset, int records = 1) {
  auto bytes = std::make_shared<Buffer>(batch(records));
  bytes->resize(protocol::batch_header_size);
  bytes->resize(size, static_cast<std::uint8_t>(offset));
  put(*bytes, 8, static_cast<std::int32_t>(size - 12));
  fix_crc(*bytes);
  protocol::stamp(*bytes, offset, 0);
  return {bytes, Bytes(*bytes)};
}

}  // namespace muster::embedded::test
