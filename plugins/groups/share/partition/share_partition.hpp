// A share partition as its leader holds it: which records of the window from start to end offset
// are delivered to whom, how often, until when. Const functions decide, apply() carries out. Owner:
// the shard's delivery; built from what is stored, itself not stored. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/writer.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "acknowledging/check_batches.hpp"
#include "partition/changes.hpp"
#include "partition/in_flight.hpp"
#include "partition/outcome.hpp"
#include "state/state_batch.hpp"

namespace muster::share {

// The most offsets that the window of a group with delays or order spans.
inline constexpr std::int64_t max_window_span = 100'000;

class SharePartition {
 public:
  // What is stored may have holes: records that were delivered and not acknowledged; they are
  // fetched again. Nothing: it cannot be (a batch below the start offset, one that ends before it
  // begins, overlaps another or has an unknown state; more records than any window has).
  static std::optional<SharePartition> load(std::int64_t start_offset,
                                            std::span<const StateBatch> batches);

  [[nodiscard]] std::int64_t start_offset() const { return start_offset_; }
  // The last offset in flight; with none in flight the next to be fetched.
  [[nodiscard]] std::int64_t end_offset() const { return end_offset_; }
  [[nodiscard]] std::int64_t next_fetch_offset() const;
  // Gaps and settled ones inside the window included.
  [[nodiscard]] std::int64_t in_flight_records() const;
  // The first offset after the window.
  [[nodiscard]] std::int64_t window_end() const { return start_offset_ + in_flight_records(); }
  // Those that members hold.
  [[nodiscard]] std::int64_t acquired_records() const { return acquired_; }
  [[nodiscard]] std::int64_t available_records() const { return available_; }
  [[nodiscard]] std::int64_t delayed_records() const { return delayed_; }
  [[nodiscard]] std::int64_t unsettled_records() const { return available_ + acquired_ + delayed_; }
  // An offset that is not in flight reads as archived.
  [[nodiscard]] Delivery delivery_at(std::int64_t offset) const;
  // Calls visit(member, node, when its newest lock expires) for each session that holds locks.
  void each_holder(const auto& visit) const {
    for (const Member& one : members_) {
      if (one.held > 0) visit(one.id, one.node, one.newest_lock_ms);
    }
  }
  [[nodiscard]] std::size_t in_flight_batches() const { return batches_.size(); }
  // Settled records from start to end offset.
  [[nodiscard]] std::int32_t delivery_complete_count() const;
  // False: the window is full and nothing in it is available, so that it need not be fetched.
  [[nodiscard]] bool can_acquire(std::int32_t max_record_locks) const;
  [[nodiscard]] std::int64_t held_by(std::string_view member) const;
  // Never later than the first lock expires, and known exactly after an expire(). Nothing: no lock.
  [[nodiscard]] std::optional<std::int64_t> next_lock_expiry_ms() const;

  // From what the log gave for limits.fetch_offset, ascending.
  void acquire(std::string_view member, const AcquireLimits& limits,
               std::span<const FetchedBatch> fetched, Acquisition& out) const;
  // A member may acknowledge at any node what it acquired at another.
  // All of it or, with an error, nothing. [errors: INVALID_REQUEST, INVALID_RECORD_STATE]
  protocol::Error acknowledge(std::string_view member, std::span<const AcknowledgeBatch> batches,
                              const DeliveryRules& rules, Outcome& out) const;
  // All that the member's session at rules.node holds, as that session is closed.
  void release(std::string_view member, const DeliveryRules& rules, Outcome& out) const;
  // The locks that are due.
  void expire(std::int64_t now_ms, const DeliveryRules& rules, Outcome& out) const;
  // Ends the delays that last longer than one that started now would.
  void end_long_delays(const DeliveryRules& rules, Outcome& out) const;
  // Puts the ascending `records` in flight without acquiring them, and archives the other offsets
  // from `first` to `last` unless a member holds them. No offset before `first` may be unread.
  void admit(std::int64_t first, std::int64_t last, std::span<const std::int64_t> records,
             Outcome& out) const;
  // Archives a record that is not settled, whoever holds it. It may lie after the window.
  void skip(std::int64_t offset, Outcome& out) const;
  // How many of these records skip() has taken from the member. acknowledge() passes over them.
  [[nodiscard]] std::int64_t taken_from(std::string_view member, std::int64_t first,
                                        std::int64_t last) const;
  // The log has lost what lies below. Not stored; empty if the window begins there or behind.
  void move_log_start(std::int64_t offset, PartitionChanges& out) const;
  // What of them is ARCHIVING is in the dead-letter queue, or could not be brought there. Any
  // order.
  void letters_sent(std::span<const DeadLetters> letters, Outcome& out) const;
  // Those that are ARCHIVING, for who resumes after a load; why is guessed from their count.
  [[nodiscard]] std::vector<DeadLetters> unsent_letters(std::int32_t delivery_count_limit) const;

  // The only writer. False: the changes do not fit, the share partition is of no use any more.
  [[nodiscard]] bool apply(const PartitionChanges& changes);

  // Equal ones write equal bytes.
  void write(protocol::Writer& out) const;

 private:
  struct Member {
    std::string id;
    std::int32_t node = -1;  // a member has one place for each session that holds locks
    std::int64_t held = 0;   // 0: the place is free
    std::int64_t newest_lock_ms = 0;
  };
  struct Acknowledging;
  class Acquiring;

  explicit SharePartition(std::int64_t start_offset)
      : start_offset_(start_offset), end_offset_(start_offset), available_from_(start_offset) {}

  [[nodiscard]] std::int32_t find_member(std::string_view member, std::int32_t node) const;
  [[nodiscard]] InFlight::const_iterator find(std::int64_t offset) const {
    return find_batch(batches_, offset);
  }
  protocol::Error acknowledge(const AcknowledgeBatch& batch, Acknowledging& state) const;
  protocol::Error acknowledge(const Run& run, const AcknowledgeBatch& batch,
                              Acknowledging& state) const;
  void give_back(const Run& run, const DeliveryRules& rules, Outcome& out) const;
  void give_up(const Run& run, bool rejected, const DeliveryRules& rules, Outcome& out) const;
  void release_run(const Run& run, const DeliveryRules& rules, Outcome& out) const;
  void admit_run(Run run, bool has_records, Outcome& out) const;
  void settle(const Run& run, DeliveryState to, Outcome& out) const;
  void begin_write(Outcome& out) const;

  std::int32_t place_of(std::string_view member, std::int32_t node);
  [[nodiscard]] bool add(const RunChange& change, const Delivery& delivery);
  [[nodiscard]] bool set(const RunChange& change, const Delivery& delivery);
  void remember_holder(std::int64_t offset);
  void count(const Run& run, std::int64_t sign);
  void cut_below(std::int64_t log_start);
  void move_start();
  void find_next_lock();

  InFlight batches_;
  std::vector<Member> members_;
  std::vector<std::pair<std::int64_t, std::string>> taken_;  // offset and member, oldest first
  std::int64_t start_offset_;
  std::int64_t end_offset_;
  std::int64_t complete_ = 0;
  std::int64_t available_ = 0;
  std::int64_t acquired_ = 0;
  std::int64_t delayed_ = 0;
  std::int64_t available_from_;  // nothing below is available
  std::int64_t next_lock_ms_ = no_lock;

  static constexpr std::int64_t no_lock = INT64_MAX;
};

}  // namespace muster::share
