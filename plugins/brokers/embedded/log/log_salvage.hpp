// Copies the intact batches of a damaged partition to new segments. They keep their offsets: a
// batch without records, as compaction leaves it, covers each lost range and each gap.
// A lost transaction marker is written again if the index or the database still knows it.
#pragma once

#include <muster/sdk/storage.hpp>

#include "log/aborted_ranges.hpp"
#include "log/log_survey.hpp"

namespace muster::embedded {

struct LogSalvage {
  std::string name;  // of the partition, for the report
  std::string from, to;
  LogRecord record;
  const AbortedRanges& aborted;
};

// Leaves `from` unchanged and `to` synced. Throws on I/O errors.
void salvage_log(const LogSalvage& job, const sdk::Findings& out);

}  // namespace muster::embedded
