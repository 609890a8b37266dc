// The unsettled records of one ordered share partition, and which of them may be delivered.
// Owner: its Leader; changed by replay only. [shard]
//
// A record passes three stages, each in the order of offsets:
// 1. It is read, and waits in its batch as the log has it.
// 2. A worker splits it from the batch, which gives its key.
// 3. It is admitted to the share partition's window, and joins the queue of its key.
// It is deliverable while it is available and the first of its queue, and goes when it is settled.
// Since no stage skips a record, every earlier unsettled one of a key is in that queue.
#pragma once

#include <muster/protocol/types.hpp>
#include <muster/protocol/writer.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "ordering/cache_budget.hpp"
#include "ordering/keyed_records.hpp"
#include "partition/share_partition.hpp"

namespace muster::share {

// A split may always make this much of records.
inline constexpr std::int64_t least_split_memory = 64 << 10;

// Where and when a partition is read next.
struct ReadPosition {
  std::int64_t offset = 0;
  std::int64_t not_before_ms = 0;  // the partition that has waited longest is read first
  bool is_at_end = false;
  std::string problem{};  // of the last read

  static auto fields(auto& self) {
    return std::tie(self.offset, self.not_before_ms, self.is_at_end, self.problem);
  }
};

class KeyOrder {
 public:
  struct Queue {
    std::int64_t length = 0;
    std::int64_t first_offset = -1;
  };

  KeyOrder(const SharePartition& partition, CacheBudget& budget, std::int64_t& cache_holders,
           bool reads_committed)
      : is_read_committed(reads_committed),
        partition_(partition),
        cache_(budget, cache_holders),
        position_{partition.start_offset()},
        split_to_(partition.start_offset()),
        admitted_to_(partition.start_offset()) {}

  const bool is_read_committed;
  std::uint64_t split_run = 0;      // the epoch of the offload in flight, or 0
  std::int64_t log_checked_ms = 0;  // when the broker was last asked for the log start offset

  [[nodiscard]] const ReadPosition& position() const { return position_; }
  // The first offsets that have not passed the second and the third stage.
  [[nodiscard]] std::int64_t split_to() const { return split_to_; }
  [[nodiscard]] std::int64_t admitted_to() const { return admitted_to_; }
  [[nodiscard]] const std::deque<protocol::Buffer>& batches() const { return batches_; }
  [[nodiscard]] std::int64_t batch_bytes() const { return batch_bytes_; }
  [[nodiscard]] const std::map<std::int64_t, KeyedRecord>& records() const { return records_; }
  [[nodiscard]] const std::set<std::int64_t>& deliverable() const { return deliverable_; }
  // The records that wait for an earlier one of their key.
  [[nodiscard]] std::int64_t blocked() const { return queued_ - std::ssize(queues_); }
  [[nodiscard]] bool has_queue(std::uint64_t key) const { return queues_.contains(key); }
  [[nodiscard]] Queue longest_queue() const;
  [[nodiscard]] std::int64_t memory() const { return cache_.bytes(); }
  [[nodiscard]] std::int64_t read_room() const { return cache_.room(memory()); }
  // Batches do not count, or a large one would keep its own records waiting.
  [[nodiscard]] std::int64_t split_room() const { return cache_.room(memory() - batch_bytes_); }
  // The offset from which it must give memory back, if any.
  [[nodiscard]] std::optional<std::int64_t> excess_from() const;
  // Why it cannot be read, or empty.
  [[nodiscard]] const std::string& problem() const {
    return split_problem_.empty() ? position_.problem : split_problem_;
  }

  // The log has no other batches with deliverable records before `next.offset`.
  void add_batches(const std::vector<protocol::Bytes>& batches, ReadPosition next);
  // After a problem, the remaining batches are read again at `retry_at_ms`.
  void add_records(SplitRecords split, std::int64_t retry_at_ms);
  // For both, the partition has changed already.
  void admit(std::int64_t up_to);
  void follow(const PartitionChanges& changes);
  // Earlier records are settled or deleted. One that a member holds goes on blocking its key.
  void start_at(std::int64_t offset);
  // Drops the records and batches from this offset on, which are then read again.
  void trim(std::int64_t offset);

  // Equal ones write equal bytes.
  void write(protocol::Writer& out) const;

 private:
  using Record = std::map<std::int64_t, KeyedRecord>::iterator;

  [[nodiscard]] bool is_held(std::int64_t offset) const;
  void count_batch(std::int64_t bytes);
  void read_again(ReadPosition from);
  void advance_split(std::int64_t to);
  Record set_state(Record record, DeliveryState state);

  const SharePartition& partition_;
  CacheAccount cache_;
  ReadPosition position_;
  std::int64_t split_to_;
  std::int64_t admitted_to_;
  std::string split_problem_;
  std::deque<protocol::Buffer> batches_;
  std::map<std::int64_t, KeyedRecord> records_;
  // By key and offset: whether the record is available.
  std::unordered_map<std::uint64_t, std::map<std::int64_t, bool>> queues_;
  std::set<std::pair<std::size_t, std::uint64_t>> by_length_;  // of each queue, with its key
  std::set<std::int64_t> deliverable_;
  std::int64_t start_ = 0;
  std::int64_t ever_admitted_to_ = 0;  // each record before it is in its queue
  std::int64_t queued_ = 0;
  std::int64_t batch_bytes_ = 0;
};

}  // namespace muster::share
