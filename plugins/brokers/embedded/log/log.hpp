// The port between the broker and whatever keeps its batches. Batches are whole, valid, and stamped
// with their offset and leader epoch; they are stored byte by byte as they come.
// After a replacement the offsets of a log have gaps, and batches may have no records. Every offset
// below the end still has a batch at or after it.
// Threads: append and close_segment are serial per partition, and a partition has one trim and one
// replacement at a time. Everything else, including those two, may run beside them.
#pragma once

#include <cstdint>
#include <expected>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <muster/protocol/record_batch.hpp>
#include <muster/protocol/types.hpp>

#include "log/producer_entry.hpp"

namespace muster::embedded {

// The bytes live as long as the owner does, wherever they are kept.
struct StoredBatch {
  std::shared_ptr<const void> owner;
  protocol::Bytes bytes;
};

// A stretch of a log on its way out: in memory, or in a file that keeps it as long as the owner
// lives.
struct StoredPiece {
  std::shared_ptr<const void> owner;
  protocol::Bytes bytes;  // empty: in the file
  int file = -1;
  std::int64_t offset = 0;  // in the file
  std::int64_t size = 0;
};

// What a log indexes a batch by.
struct BatchRange {
  std::int64_t base_offset = 0;
  std::int64_t last_offset = 0;
  std::int64_t max_timestamp = -1;

  friend bool operator==(const BatchRange&, const BatchRange&) = default;
};

// Whether a batch of this size has no records.
constexpr bool is_empty_batch(std::int64_t size) {
  return size == std::int64_t{protocol::batch_header_size};
}

struct IndexedBatch {
  BatchRange range;
  std::int64_t size = 0;
  std::int64_t written_ms = 0;        // by the broker's clock; negative if unknown
  BatchKind kind = BatchKind::plain;  // a marker without its record counts as plain

  friend bool operator==(const IndexedBatch&, const IndexedBatch&) = default;
};

struct LogOffsets {
  std::int64_t start = 0;
  std::int64_t end = 0;  // of the next batch

  friend bool operator==(const LogOffsets&, const LogOffsets&) = default;
};

// An aborted transaction that wrote to the partition.
struct AbortedRange {
  std::int64_t producer_id = -1;
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;  // of its marker
  // The last stable offset just after the marker: the start of the oldest transaction that is
  // still open, or last_offset + 1. A search ends at the first range where this is high enough.
  std::int64_t stable_offset = 0;

  friend bool operator==(const AbortedRange&, const AbortedRange&) = default;
};

inline constexpr std::int64_t largest_segment_bytes = std::int64_t{64} << 20;
// An index entry has 13 bits for it.
inline constexpr std::int32_t largest_leader_epoch = (1 << 13) - 1;

struct LogAppend {
  StoredBatch batch;
  BatchRange range;                         // begins at offsets().end
  const ProducerEntry* producer = nullptr;  // of its producer from now on; null: it has none
  bool sync = false;                        // a call of sync() will follow soon
  std::int64_t written_ms = 0;              // by the broker's clock
  const KnownProducers* known = nullptr;    // before this batch; null: none
  BatchKind kind = BatchKind::plain;        // any other kind needs `producer`
  std::optional<AbortedRange> aborted{};    // for an abort marker that ends an open transaction
  // The batch begins a new segment if the newest has this size, or largest_segment_bytes.
  std::int64_t segment_bytes = largest_segment_bytes;
  std::int32_t leader_epoch = 0;  // with which the batch is stamped; it never falls within a log
};

// A segment is the unit of replacement. Each begins at the offset where the previous one ends.
struct SegmentSummary {
  LogOffsets offsets;  // the oldest segment may start below the log's start
  std::int64_t bytes = 0;
  std::int64_t first_written_ms = 0;  // of its first batch, by the broker's clock
  std::int64_t last_written_ms = 0;
  bool closed = false;  // it gets no more appends; true for all but the newest

  friend bool operator==(const SegmentSummary&, const SegmentSummary&) = default;
};

// Bytes from the batch that holds `offset`, below `upper_bound`. The last batch may be cut off, the
// first one not: nothing is given where it does not fit.
struct ReadLimits {
  std::int64_t offset = 0;
  std::int64_t upper_bound = 0;
  std::int64_t max_bytes = 0;
  bool at_least_one = false;  // even if it does not fit
  // Leaves out the batches without records, on which some clients crash or stall. One that ends at
  // `upper_bound` stays, because nothing else would take a consumer's position there.
  bool skip_empty = false;

  bool skips(const BatchRange& range, std::int64_t size) const {
    return skip_empty && is_empty_batch(size) && range.last_offset + 1 < upper_bound;
  }
};

// A sentence for the log, empty where it was said before: the client learns KAFKA_STORAGE_ERROR.
struct StorageError {
  std::string what;
};

template <class T>
using Stored = std::expected<T, StorageError>;

// The new content of some closed segments, which become one segment. It is written as it comes, so
// it takes constant memory on disk. Destroying it before commit() discards it. It must not outlive
// its log. After an error, only destroy it.
class Replacement {
 public:
  virtual ~Replacement() = default;

  // Adds one whole batch: valid, stamped, inside the range and after the previous one. It inherits
  // the write time of the batch that had its offsets.
  virtual Stored<void> add(protocol::Bytes batch) = 0;
  // Swaps the content atomically, also across a crash. Pieces that were read before stay valid.
  // - It first syncs the whole log, so that a power failure cannot take the newer records.
  // - If no added batch reaches the end of the range, the log adds a plain one without records.
  // - It drops the aborted range of each abort marker that was left out or emptied. So leave one
  //   out only if an EARLIER replacement has removed all records of its transaction.
  // Returns false, with the batches unchanged, if a trim has removed one of the segments meanwhile.
  virtual Stored<bool> commit() = 0;
};

class PartitionLog {
 public:
  virtual ~PartitionLog() = default;

  virtual LogOffsets offsets() const = 0;
  // Of the batches in it.
  virtual std::int64_t bytes() const = 0;

  // All of it or nothing: a failed append changed nothing that anybody can see. Appends succeed
  // again once the cause has passed.
  virtual Stored<void> append(LogAppend append) = 0;
  // False if sync() has nothing to do.
  virtual bool is_durable() const = 0;
  // Makes all that was appended before the call survive a power failure. Appends go on meanwhile.
  // After a failure the batches stay in the log, and a later call writes them again.
  virtual Stored<void> sync() = 0;
  // The log starts at `offset` from now on, which is not beyond its end; batches that lie below as
  // a whole are gone. A start that is there or later already stays. `known` has the producers as
  // they were when the log ended at `offset`, which outlive their batches; null: none. With `sync`,
  // the start survives a power failure.
  virtual Stored<void> trim(std::int64_t offset, const KnownProducers* known = nullptr,
                            bool sync = false) = 0;

  // In pieces that follow each other; perhaps fewer than there are.
  virtual Stored<std::vector<StoredPiece>> read(const ReadLimits& limits) const = 0;
  // The batches from the one that holds `offset`, at most so many.
  virtual Stored<std::vector<IndexedBatch>> index(std::int64_t offset, std::size_t most) const = 0;
  // The aborted ranges with last_offset >= from and first_offset < to, by ascending last offset.
  // Compaction and trims remove ranges, also between this call and a read().
  virtual Stored<std::vector<AbortedRange>> aborted(std::int64_t from, std::int64_t to) const = 0;
  // The base offset of the first batch with a higher leader epoch, or the end if there is none.
  virtual Stored<std::int64_t> end_of_epoch(std::int32_t leader_epoch) const = 0;
  // The next two skip batches without records.
  // The first batch that reaches to `from` or beyond and has a maximum timestamp of at least this.
  virtual Stored<std::optional<StoredBatch>> first_reaching(std::int64_t timestamp,
                                                            std::int64_t from) const = 0;
  // Of those that reach to `from` or beyond the first with the greatest maximum timestamp.
  // A durable log leaves out the batches from `to` on, which may be waiting for a sync.
  virtual Stored<std::optional<StoredBatch>> newest_by_timestamp(
      std::int64_t from, std::int64_t to = std::numeric_limits<std::int64_t>::max()) const = 0;

  // Oldest first. None is empty.
  virtual Stored<std::vector<SegmentSummary>> segments() const = 0;
  // Closes the newest segment, if it is open. `known` has the current producers; null: none.
  virtual Stored<void> close_segment(const KnownProducers* known) = 0;
  // `range` goes from the start of a closed segment to the end of the same or a later closed one.
  // Returns null if it does not, which a trim can cause.
  virtual Stored<std::unique_ptr<Replacement>> replace(LogOffsets range) = 0;
  // How far the log is compacted: 0 at first, and never beyond the end. A power failure may bring
  // back an earlier mark.
  virtual std::int64_t cleaned_to() const = 0;
  virtual Stored<void> mark_cleaned(std::int64_t offset) = 0;
};

// Copies the pieces into memory, back to back.
Stored<StoredBatch> copy_pieces(const std::vector<StoredPiece>& pieces);

// Copies whole batches into memory, back to back: those that read() gives with `at_least_one`.
// The bytes are empty if there are none. Iterate over them with protocol::Batches.
Stored<StoredBatch> copy_batches(const PartitionLog& log, std::int64_t offset,
                                 std::int64_t upper_bound, std::int64_t max_bytes);

struct OpenedLog {
  std::shared_ptr<PartitionLog> log;
  std::vector<ProducerEntry> producers;
  std::int32_t leader_epoch = 0;  // for its next batches; it rises after each power failure
};

// Where logs are, for people.
struct StoragePlace {
  std::string folder;
  std::int64_t total_bytes = -1;  // of the volume; -1: not known
  std::int64_t usable_bytes = -1;
};

class LogStorage {
 public:
  virtual ~LogStorage() = default;

  // An empty log if there is none; nothing is written. That a topic is gone comes with the change
  // of the metadata; its logs that are still held cause no harm.
  // Producers that wrote nothing since then are left out, unless they have an open transaction.
  virtual Stored<OpenedLog> open(const protocol::Uuid& topic, std::int32_t partition,
                                 std::int64_t producers_since_ms) = 0;
  virtual StoragePlace place() const = 0;
  // Why writes currently fail, or empty.
  virtual std::string not_ready() const { return {}; }
};

}  // namespace muster::embedded
