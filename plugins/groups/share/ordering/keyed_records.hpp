// Takes batches apart into single records, and builds batches from some of those. Pure, any thread.
#pragma once

#include <muster/protocol/types.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <vector>

namespace muster::share {

inline constexpr std::size_t max_unpacked_batch_bytes = std::size_t{64} << 20;
inline constexpr std::size_t max_split_records = 10'000;
inline constexpr std::uint64_t null_key = 0;

struct KeyedRecord {
  std::int64_t offset = 0;
  std::uint64_t key = null_key;  // a hash; keys that collide only wait for each other
  protocol::Buffer bytes;        // its batch's header, and then the record

  // With its entries in the indexes.
  [[nodiscard]] std::int64_t memory() const { return std::ssize(bytes) + 256; }
  static auto fields(auto& self) { return std::tie(self.offset, self.key, self.bytes); }
};

struct SplitRecords {
  std::int64_t first_offset = 0;
  std::int64_t next_offset = 0;  // the log has no other records from `first_offset` up to this one
  std::vector<KeyedRecord> records{};
  std::string problem{};  // why the next batch cannot be read

  static auto fields(auto& self) {
    return std::tie(self.first_offset, self.next_offset, self.records, self.problem);
  }
};

struct SplitRequest {
  std::int64_t first_offset = 0;
  std::int64_t max_memory = 0;             // the first record may exceed it
  std::vector<protocol::Bytes> batches{};  // ascending

  static auto fields(auto& self) {
    return std::tie(self.first_offset, self.max_memory, self.batches);
  }
};

// Returns no record of a batch unless the keys of all its records can be read.
SplitRecords split_records(const SplitRequest& request);

// Returns an uncompressed batch for each source batch of the ascending records. The headers keep
// their offsets, timestamps and producer, so that clients read them as compacted batches.
protocol::Buffer join_records(std::span<const KeyedRecord* const> records);

}  // namespace muster::share
