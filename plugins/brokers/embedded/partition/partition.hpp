// One partition: its log, its producers, and the fetches that wait for its next batch. Lives as
// long as somebody holds it; a deleted topic's partitions are closed, not gone. Any thread.
//
// A batch is first appended and then confirmed. Only confirmed batches are below the end that
// offsets() reports, the high watermark, so no client can depend on the others. A batch that needs
// a sync, or follows one that does, is confirmed by sync(). Any other is confirmed by its append.
#pragma once

#include <atomic>
#include <cstdint>
#include <limits>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "log/log.hpp"
#include "partition/arrivals.hpp"
#include "partition/producer_states.hpp"
#include "records/batch_check.hpp"

namespace muster::embedded {

// How an append went, as a produce response says it.
struct Appended {
  protocol::Error error = protocol::Error::none;
  std::int64_t base_offset = -1;
  std::int64_t append_time_ms = -1;
  std::int64_t log_start_offset = -1;
  bool stored = false;  // not where it was refused, or a repeat
  // The response must wait for a sync() that begins after this, and depends on its result.
  bool awaits_sync = false;
  std::string fault{};  // of the storage; for the log, not for the client
  Wakeups wakeups{};    // the caller must wake them
};

struct AppendTerms {
  BrokerTime now = 0;
  // The append awaits a sync if this many records have been appended since the last that did.
  std::int64_t flush_messages = std::numeric_limits<std::int64_t>::max();
  std::uint64_t guard = 0;  // from start_verification, once the coordinator has agreed
  std::int64_t segment_bytes = largest_segment_bytes;  // as in LogAppend
};

// The offsets of a partition at one moment.
struct PartitionOffsets {
  std::int64_t start = -1;
  std::int64_t end = -1;     // the high watermark
  std::int64_t stable = -1;  // the last stable offset: no transaction is open below it

  // Where a reader with this isolation level has to stop.
  std::int64_t readable_end(bool read_committed) const { return read_committed ? stable : end; }

  friend bool operator==(const PartitionOffsets&, const PartitionOffsets&) = default;
};

// How a trim went.
struct Trimmed {
  protocol::Error error = protocol::Error::none;
  std::int64_t start = -1;  // of the log from now on
  std::string fault{};      // of the storage; for the log, not for the client
};

class Partition {
 public:
  Partition(OpenedLog opened, std::int64_t producer_expiration_ms);

  std::int32_t leader_epoch() const { return leader_epoch_; }
  // Judges a client's opinion about the leader epoch, -1 for none.
  protocol::Error leader_epoch_fault(std::int32_t current_leader_epoch) const;
  // Where the records of that epoch end. A consumer that is further has read records that are lost.
  Stored<std::int64_t> end_of_epoch(std::int32_t leader_epoch) const;

  // Stamps and stores; repeats of an idempotent producer are answered as the first time.
  Appended append(const CheckedBatch& batch, const AppendTerms& terms);
  // As ProducerStates::start_verification, for a transactional batch.
  std::uint64_t start_verification(const CheckedBatch& batch, bool bumps_epoch,
                                   const BrokerTime& now);
  // Appends the control batch that ends a transaction, whether or not that wrote here.
  Appended append_marker(const Marker& marker, const AppendTerms& terms);
  // Syncs and confirms all that awaits a sync, and returns the fetches to wake. Appends go on
  // meanwhile, but after a failure they are refused until a call succeeds. One call at a time.
  Stored<Wakeups> sync();
  // Records below `offset` are gone from here on, even those of an open transaction. With `sync`,
  // that holds after a power failure too.
  Trimmed trim(std::int64_t offset, bool sync = false);

  std::vector<ProducerStates::Summary> producers(const BrokerTime& now);

  // For compaction, which must not append to the log or trim it.
  PartitionLog& log_to_compact() { return *log_; }
  Stored<void> close_segment();
  std::vector<ProducerEntry> producer_entries(const BrokerTime& now);

  PartitionOffsets offsets() const;
  std::int64_t last_stable_offset() const { return offsets().stable; }
  const PartitionLog& log() const { return *log_; }
  Arrivals& arrivals() { return arrivals_; }

  bool closed() const { return closed_.load(std::memory_order_acquire); }
  // Once this returns nothing is appended any more, so that the log can be removed. Then, or if it
  // could not be removed:
  void close();
  void announce_end() { arrivals_.announce_end(); }
  void reopen();

 private:
  // The log up to one of its batches.
  struct Extent {
    std::int64_t end = 0;
    std::int64_t stable = 0;
    std::int64_t bytes = 0;  // appended since the partition was opened
  };

  // Runs `write` under the append lock, and confirms what it stored unless that awaits a sync.
  template <class Write>
  Appended write_and_announce(const AppendTerms& terms, Write write);
  Appended append_locked(const CheckedBatch& batch, const AppendTerms& terms);
  Appended append_marker_locked(const Marker& marker, const CheckedBatch& batch,
                                const AppendTerms& terms);
  // `append` has what is known of the batch's producer; the rest is filled in here.
  Appended store(const CheckedBatch& batch, LogAppend append, const LogOffsets& offsets,
                 const AppendTerms& terms);
  // Requires append_mutex_. Returns what to announce once that is released.
  Arrival confirm(const Extent& extent);
  void expire_producers(const BrokerTime& now);

  const std::shared_ptr<PartitionLog> log_;
  const std::int64_t producer_expiration_ms_;
  const std::int32_t leader_epoch_;
  Arrivals arrivals_;
  std::atomic<bool> closed_{false};

  std::mutex trim_mutex_;    // makes trims serial; taken before append_mutex_
  std::mutex append_mutex_;  // guards the members up to confirmed_mutex_
  ProducerStates producers_;
  std::int64_t expiry_checked_ms_ = 0;
  std::int64_t unflushed_ = 0;  // records since the last one that needed a sync
  Extent appended_;
  // A count of the appends that needed a sync, and how many of them have had it.
  std::uint64_t syncs_needed_ = 0, syncs_done_ = 0;
  bool sync_failed_ = false;

  mutable std::mutex confirmed_mutex_;  // a change of confirmed_ takes this and append_mutex_
  Extent confirmed_;
};

}  // namespace muster::embedded
