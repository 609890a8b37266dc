// Finds the first record at or after an offset that a consumer would be given. It passes
// transaction markers, aborted batches, and offsets that were compacted away or deleted.
#pragma once

#include "admin/operations/failure.hpp"
#include "runtime/readable.hpp"

#include <cstdint>
#include <string>

namespace muster::host {

class Client;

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
