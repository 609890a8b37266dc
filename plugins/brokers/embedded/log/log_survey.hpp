// Decides what the files of one partition hold and what opening them must change, without changing
// anything. Segments::restore carries the result out.
#pragma once

#include <string>
#include <vector>

#include "log/rocks_database.hpp"
#include "log/rocks_keys.hpp"
#include "log/segment_reader.hpp"

namespace muster::embedded {

// What the database knows about a partition. The end offsets are lower bounds.
struct LogRecord {
  std::int64_t start = 0;
  std::int64_t synced_end = 0;  // survives a power failure
  std::int64_t end = 0;         // the files must reach this offset
  bool same_boot = false;       // no power failure can have happened since the last append
  bool end_unknown = false;     // appended to by a release that recorded no end offsets
  // The database has the aborted ranges below this offset. Unlike `end`, it holds after a reboot.
  std::int64_t aborts_end = 0;
};

// Throws if the database cannot be read.
LogRecord read_log_record(RocksDatabase& database, const PartitionKeys& keys,
                          const std::string& boot_id);
// Adds the end offsets to `batch`, with the boot in which `end` is valid.
void put_log_ends(rocksdb::WriteBatch& batch, const PartitionKeys& keys, const LogRecord& record,
                  const std::string& boot_id);

struct LogSurvey {
  struct Segment {
    SegmentName name;
    SegmentReader::Run run;
    bool verified = false;  // every batch was read
    bool mend = false;      // the log has a tail to cut, or the index is incomplete

    LogOffsets offsets() const {
      return name.cleaned()
                 ? name.offsets
                 : LogOffsets{run.first->range.base_offset, run.last->range.last_offset + 1};
    }
    std::int64_t end_position() const {
      return name.cleaned() ? name.end_position : name.base + run.bytes;
    }
  };

  LogRecord record;
  std::vector<Segment> segments;
  bool closed = false;                // an intact producer snapshot follows the newest segment
  std::vector<std::string> obsolete;  // files to delete, in this order
  std::vector<std::string> notes;
  std::string damage;  // names the file; if set, the log must not be opened

  std::int64_t end() const {
    return segments.empty() ? record.start : segments.back().offsets().end;
  }
};

// Verifies all batches of suspect segments, and of others while `budget_bytes` lasts. Throws on
// I/O errors.
LogSurvey survey_log(const std::string& folder, const LogRecord& record,
                     std::int64_t& budget_bytes);

}  // namespace muster::embedded
