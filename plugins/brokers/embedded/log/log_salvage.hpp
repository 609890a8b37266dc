// Copies the intact batches of a damaged partition to new segments. They keep their offsets: a
// batch without records, as compaction leaves it, covers each lost range.
#pragma once

#include <muster/sdk/storage.hpp>

#include "log/log_survey.hpp"

namespace muster::embedded {

struct LogSalvage {
  std::string name;  // of the partition, for the report
  std::string from, to;
  LogRecord record;
};

// Leaves `from` unchanged and `to` synced. Throws on I/O errors.
void salvage_log(const LogSalvage& job, const sdk::Findings& out);

}  // namespace muster::embedded
