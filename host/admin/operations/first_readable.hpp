// Finds the first record at or after an offset that a consumer would be given. It passes
// transaction markers, aborted batches, and offsets that were compacted away or deleted.
#pragma once

#include "admin/operations/failure.hpp"

#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace muster::host {

class Client;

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

// Looks in one partition of a Fetch response. [pure]
[[nodiscard]] Readable readable_in(const protocol::FetchResponse::PartitionData& fetched,
                                   std::int64_t offset);

struct FirstReadable {
  protocol::Buffer batch;   // whole, for RecordBatchView::first; empty if nothing is left to read
  std::int64_t offset = 0;  // as in Readable; without a batch, where the search ended
  bool open_transaction = false;  // there is no batch, because a transaction is open at `offset`
};

// Fetches from the partition's leader until it finds the record. It fails if `offset` is beyond the
// log's end, or after 1,000 fetches of 1 MiB. Over TCP it needs READ on the topic.
[[nodiscard]] Outcome<FirstReadable> first_readable(
    Client& client, const std::pair<std::string, std::int32_t>& partition, std::int64_t offset,
    ReadIsolation isolation = ReadIsolation::read_committed);

}  // namespace muster::host
