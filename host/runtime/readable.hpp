// Finds the first record in a Fetch response that a consumer would be given. [pure]
#pragma once

#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <cstdint>
#include <optional>

namespace muster::host {

inline constexpr std::int16_t newest_fetch_by_name = 12;

// The values of Fetch's isolation_level. Only read_committed passes aborted batches.
enum class ReadIsolation : std::int8_t { read_uncommitted, read_committed };

struct Readable {
  // The record's batch, which points into the response. Empty if the response has no such record.
  std::optional<protocol::RecordBatchView> batch = {};
  // The record's offset, or where to look next. Nothing is decompressed, so in a compressed batch
  // it is the first offset that may hold a record: compaction may have removed it and all after it.
  std::int64_t offset = 0;
  // Negative if there is none. In a compressed batch, it is that of the batch's first record.
  std::int64_t timestamp_ms = -1;
};

// Looks in one partition of a Fetch response.
[[nodiscard]] Readable readable_in(const protocol::FetchResponse::PartitionData& fetched,
                                   std::int64_t offset);

}  // namespace muster::host
