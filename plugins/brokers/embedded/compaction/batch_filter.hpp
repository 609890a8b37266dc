// Reads the keys of a stored batch, and rebuilds the batch with some of its records. Records are
// streamed, so memory does not grow with the decompressed size. One thread at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include <muster/protocol/record_batch.hpp>

#include "compaction/key_map.hpp"
#include "log/log.hpp"

namespace muster::embedded {

struct KeyedRecord {
  std::int64_t offset = 0;
  std::int64_t timestamp = 0;
  std::optional<KeyDigest> key;  // nothing for a null key
  bool tombstone = false;
};

// Calls `see` for each record, in order. After an error, `hasher` must not be used again.
Stored<void> scan_keys(const protocol::RecordBatchView& batch, KeyHasher& hasher,
                       const std::function<void(const KeyedRecord&)>& see);

// Which records of a batch stay.
struct RecordSelection {
  std::vector<bool> stays;  // for each record
  std::int32_t count = 0;   // of those that stay
  std::int64_t max_timestamp = -1;

  void add(bool stay, std::int64_t timestamp);
};

// Returns the batch with the selected records, in the same codec. Offsets, timestamps, the producer
// and its sequence range are unchanged. A `delete_horizon_ms` takes the place of the base
// timestamp, as in Kafka. At least one record must stay.
Stored<protocol::Buffer> rebuild_batch(const protocol::RecordBatchView& batch,
                                       const RecordSelection& selection,
                                       std::optional<std::int64_t> delete_horizon_ms);

// Returns the batch's header as a batch without records.
protocol::Buffer emptied_batch(const protocol::RecordBatchView& batch);

// "the batch at offset N", followed by `problem`.
std::unexpected<StorageError> batch_error(std::int64_t offset, std::string_view problem);

}  // namespace muster::embedded
