// One partition: its log, its producers, and the fetches that wait for its next batch. Lives as
// long as somebody holds it; a deleted topic's partitions are closed, not gone. Any thread.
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
  std::string fault{};  // of the storage; for the log, not for the client
  Wakeups wakeups{};    // the caller must wake them
};

struct AppendTerms {
  BrokerTime now = 0;
  // Records after which what was appended is forced to the disk.
  std::int64_t flush_messages = std::numeric_limits<std::int64_t>::max();
  std::uint64_t guard = 0;  // from start_verification, once the coordinator has agreed
  std::int64_t segment_bytes = largest_segment_bytes;  // as in LogAppend
};

// The offsets of a partition at one moment.
struct PartitionOffsets {
  std::int64_t start = -1;
  std::int64_t end = -1;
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
  // Nobody else ever led it.
  static constexpr std::int32_t leader_epoch = 0;

  Partition(OpenedLog opened, std::int64_t producer_expiration_ms)
      : log_(std::move(opened.log)),
        producer_expiration_ms_(producer_expiration_ms),
        producers_(opened.producers) {
    publish_oldest_transaction();
  }

  // Stamps and stores; repeats of an idempotent producer are answered as the first time.
  Appended append(const CheckedBatch& batch, const AppendTerms& terms);
  // As ProducerStates::start_verification, for a transactional batch.
  std::uint64_t start_verification(const CheckedBatch& batch, bool bumps_epoch,
                                   const BrokerTime& now);
  // Appends the control batch that ends a transaction, whether or not that wrote here.
  Appended append_marker(const Marker& marker, const AppendTerms& terms);
  // Records below `offset` are gone from here on, even those of an open transaction.
  Trimmed trim(std::int64_t offset);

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
  static constexpr std::int64_t no_transaction = std::numeric_limits<std::int64_t>::max();

  // Runs `write` under the append lock, and returns the fetches that wait for what it stored.
  template <class Write>
  Appended write_and_announce(std::size_t size, Write write);
  Appended append_locked(const CheckedBatch& batch, const AppendTerms& terms);
  Appended append_marker_locked(const Marker& marker, const CheckedBatch& batch,
                                const AppendTerms& terms);
  // `append` has what is known of the batch's producer; the rest is filled in here.
  Appended store(const CheckedBatch& batch, LogAppend append, const LogOffsets& offsets,
                 const AppendTerms& terms);
  void publish_oldest_transaction() {
    oldest_transaction_ = producers_.oldest_transaction().value_or(no_transaction);
  }
  void expire_producers(const BrokerTime& now);

  const std::shared_ptr<PartitionLog> log_;
  const std::int64_t producer_expiration_ms_;
  Arrivals arrivals_;
  std::atomic<bool> closed_{false};
  // The first offset of the oldest open transaction. It is set before that batch is in the log, and
  // moves on after the marker is, so that a reader without the lock never sees too much as stable.
  std::atomic<std::int64_t> oldest_transaction_{no_transaction};

  std::mutex append_mutex_;
  ProducerStates producers_;
  std::int64_t expiry_checked_ms_ = 0;
  std::int64_t unflushed_ = 0;  // records
};

// A client's opinion about the leader epoch, -1 for none.
inline protocol::Error leader_epoch_fault(std::int32_t current_leader_epoch) {
  if (current_leader_epoch == -1 || current_leader_epoch == Partition::leader_epoch) {
    return protocol::Error::none;
  }
  return current_leader_epoch < Partition::leader_epoch ? protocol::Error::fenced_leader_epoch
                                                        : protocol::Error::unknown_leader_epoch;
}

}  // namespace muster::embedded
