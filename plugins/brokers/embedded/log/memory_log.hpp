// The log in memory: batches in the order they came, gone with the process.
#pragma once

#include <deque>
#include <limits>
#include <ranges>
#include <shared_mutex>

#include "log.hpp"

namespace muster::embedded {

class MemoryLog : public PartitionLog {
 public:
  LogOffsets offsets() const override;
  std::int64_t bytes() const override;
  Stored<void> append(LogAppend append) override;
  bool is_durable() const override { return false; }
  Stored<void> sync() override { return {}; }
  Stored<void> trim(std::int64_t offset, const KnownProducers* known = nullptr,
                    bool sync = false) override;
  // It does not outlive its first epoch.
  Stored<std::int64_t> end_of_epoch(std::int32_t) const override { return offsets().end; }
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

  static constexpr std::int64_t no_timestamp = std::numeric_limits<std::int64_t>::min();

  struct Entry {
    StoredBatch batch;
    BatchRange range;
    // The greatest timestamp up to and with this batch: never falls, so it can be searched.
    std::int64_t greatest_timestamp = no_timestamp;
    std::int64_t written_ms = 0;
    BatchKind kind = BatchKind::plain;
    bool empty = false;  // it has no records

    std::int64_t timestamp() const { return empty ? no_timestamp : range.max_timestamp; }
  };
  using Entries = std::deque<Entry>;

  Entries::const_iterator holding(std::int64_t offset) const;
  // From entry `from` on. It stops early only at or after entry `changed_to`.
  void raise_timestamps(std::size_t from, std::size_t changed_to);
  using Summaries = std::deque<SegmentSummary>;
  // Empty unless `range` is a run of closed segments.
  std::ranges::subrange<Summaries::iterator> closed_segments(LogOffsets range);
  bool install(LogOffsets range, Entries entries);

  mutable std::shared_mutex mutex_;  // guards everything
  Entries entries_;
  LogOffsets offsets_;
  std::int64_t bytes_ = 0;
  Summaries segments_;
  std::deque<AbortedRange> aborted_;  // ascending by last offset
  std::int64_t cleaned_to_ = 0;
};

// The logs live in the partitions that hold them.
class MemoryLogs final : public LogStorage {
 public:
  Stored<OpenedLog> open(const protocol::Uuid& topic, std::int32_t partition,
                         std::int64_t producers_since_ms) override;
  StoragePlace place() const override { return {.folder = "memory"}; }
};

}  // namespace muster::embedded
