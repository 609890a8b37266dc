// One partition's log: segments, and in the database where it starts, its aborted ranges, how
// far it is compacted, and its producers while it has no segments. Threads: as the port says.
#pragma once

#include <memory>
#include <mutex>
#include <shared_mutex>

#include "log/aborted_ranges.hpp"
#include "log/log.hpp"
#include "log/log_volume.hpp"
#include "log/rocks_database.hpp"
#include "log/rocks_keys.hpp"
#include "log/segments.hpp"

namespace muster::embedded {

class DiskLog final : public PartitionLog {
 public:
  struct Parts {
    std::shared_ptr<RocksDatabase> database;
    std::shared_ptr<SegmentFiles> files;
    std::filesystem::path folder;  // of its segments
    PartitionKeys keys;
    std::string boot_id;  // of this run of the machine
    std::shared_ptr<LogVolume> volume;
    std::int32_t leader_epoch = 0;
  };

  static Stored<OpenedLog> open(Parts parts, const LogSurvey& survey,
                                std::int64_t producers_since_ms);
  ~DiskLog() override;

  LogOffsets offsets() const override;
  std::int64_t bytes() const override;
  Stored<void> append(LogAppend append) override;
  bool is_durable() const override { return true; }
  Stored<void> sync() override;
  Stored<void> trim(std::int64_t offset, const KnownProducers* known, bool sync) override;
  Stored<std::int64_t> end_of_epoch(std::int32_t leader_epoch) const override;
  Stored<std::vector<StoredPiece>> read(const ReadLimits& limits) const override;
  Stored<std::vector<IndexedBatch>> index(std::int64_t offset, std::size_t most) const override;
  Stored<std::optional<StoredBatch>> first_reaching(std::int64_t timestamp,
                                                    std::int64_t from) const override;
  Stored<std::optional<StoredBatch>> newest_by_timestamp(std::int64_t from,
                                                         std::int64_t to) const override;
  Stored<std::vector<AbortedRange>> aborted(std::int64_t from, std::int64_t to) const override;
  Stored<std::vector<SegmentSummary>> segments() const override;
  Stored<void> close_segment(const KnownProducers* known) override;
  Stored<std::unique_ptr<Replacement>> replace(LogOffsets range) override;
  std::int64_t cleaned_to() const override;
  Stored<void> mark_cleaned(std::int64_t offset) override;

 private:
  class Writer;

  struct State {
    LogOffsets offsets;
    std::int64_t bytes = 0;
    std::int64_t cleaned_to = 0;
  };

  // These four throw on errors.
  DiskLog(Parts parts, const LogSurvey& survey);
  std::vector<ProducerEntry> restore_producers(const LogSurvey& survey, std::int64_t since_ms);
  std::vector<ProducerEntry> producers_of_emptied_log() const;
  void restore_cleaned_mark();

  Stored<void> record_end(std::int64_t end, bool sync_database = false);
  Stored<void> record_abort(const std::optional<AbortedRange>& range, std::int64_t end);
  State state() const;

  const Parts parts_;
  bool restored_ = false;
  bool start_synced_ = true;  // only trim() uses it
  std::mutex sync_mutex_;     // makes the calls of sync() serial; taken before write_mutex_
  // Makes the changes of segments_ serial, and guards the next three. Taken before mutex_.
  std::mutex write_mutex_;
  std::int64_t synced_end_;   // at least that of record_
  LogRecord record_;          // the end offsets and boot in the database
  bool stray_abort_ = false;  // the database may have the range of a marker that was not appended
  Segments segments_;
  AbortedRanges aborted_;
  mutable std::shared_mutex mutex_;  // guards state_
  State state_;
};

}  // namespace muster::embedded
