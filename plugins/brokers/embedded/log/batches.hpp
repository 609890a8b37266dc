// What both logs need to know of the batch format. Pure functions.
#pragma once

#include <muster/protocol/record_batch.hpp>

#include "log/index_entry.hpp"

namespace muster::embedded {

// The entry of a batch, without its position, write time and greatest timestamp.
IndexEntry describe_batch(const protocol::RecordBatchView& batch);

// Checks a batch for Replacement::add, and describes it. `free` is what is left of the range.
Stored<IndexEntry> describe_replacing(protocol::Bytes batch, LogOffsets free);

// A plain batch that covers `count` offsets, so that consumers move past them.
protocol::Buffer batch_without_records(std::int64_t first, std::int64_t count,
                                       std::int32_t leader_epoch = 0);

}  // namespace muster::embedded
