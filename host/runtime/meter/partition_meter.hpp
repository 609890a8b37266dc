// What samples of one partition's offsets show of a group's work on it. docs/advice.md says what
// each figure means. [pure]
#pragma once

#include "runtime/lag.hpp"
#include "runtime/meter/arrivals.hpp"
#include "runtime/meter/inflow.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace muster::host {

// One sample of a partition. An unknown offset is -1.
struct PartitionSample {
  std::int64_t committed = -1;
  std::int64_t end = -1;
  std::int64_t stable = -1;  // where the first open transaction begins
  std::uint64_t owner = 0;   // the same number for the same member, or 0
};

// Its times are monotonic, except `advanced_wall_ms`.
class PartitionMeter {
 public:
  // The rate done so far weighs as much as a new interval of at most this length.
  static constexpr std::int64_t smoothing_ms = 20'000;
  // Before two commits, the rate done is 0 once nothing has been committed for this long.
  static constexpr std::int64_t still_ms = 60'000;

  // What a sample shows of the commits of the partition's owner, in ascending order.
  enum class Commit : std::uint8_t {
    none,
    counted,    // An offset has advanced.
    uncounted,  // A partition has got its first offset, or gone back, so the amount is unknown.
  };
  struct Age {
    std::int64_t ms = 0;
    bool is_at_least = false;  // The record was there before the first sample.
  };

  [[nodiscard]] Commit commit_in(const PartitionSample& sample) const;
  // `commit` is the highest commit_in() of the owner's partitions. Returns the offsets done.
  std::int64_t add(const PartitionSample& sample, Commit commit, std::int64_t at_ms,
                   std::int64_t wall_ms);

  // What a fetch at `offset` has found. The first record to read is at `next`, or is not there yet.
  // It is ignored if fetch_offset() has changed meanwhile.
  void note_fetch(std::int64_t offset, std::int64_t next, bool has_record);
  // The same for a fetch that has read from fetch_offset() to the first record or the end. The age
  // is that record's at the last sample.
  void note_reading(bool has_record, std::optional<std::int64_t> age_ms);

  [[nodiscard]] std::uint64_t owner() const { return owner_; }
  [[nodiscard]] std::int64_t committed() const { return committed_; }
  [[nodiscard]] std::int64_t end() const { return latest_.end; }
  [[nodiscard]] std::int64_t readable_end() const { return arrivals_.end(); }
  [[nodiscard]] bool reads_uncommitted() const { return reads_uncommitted_; }
  // The committed offset. Without one, only what has arrived since the first sample is known to be
  // unread.
  [[nodiscard]] std::int64_t start() const { return committed_ >= 0 ? committed_ : origin_; }
  // The offsets from the first that may be a record up to the readable end.
  [[nodiscard]] std::int64_t backlog() const { return lag_between(position(), readable_end()); }
  // `unknown` means that the backlog may consist of transaction markers and aborted records.
  [[nodiscard]] Backlog work() const;
  // Whether the offset stands still, and only a fetch can tell if a record follows it.
  [[nodiscard]] bool needs_fetch() const;
  [[nodiscard]] std::int64_t fetch_offset() const { return is_presumed_ ? start() : position(); }
  [[nodiscard]] bool is_older_than_samples() const { return start() < first_end_; }

  // Of the first uncommitted record, or 0 without one. It needs an end offset.
  [[nodiscard]] Age age() const;
  // The same, but a backlog of unknown age is taken to have arrived at today's rate.
  [[nodiscard]] Age estimated_age() const;
  // The greatest age at its owner's commits. It fades by half a second each second.
  [[nodiscard]] std::int64_t delay_ms() const { return delay_ms_; }
  // How long there has been a backlog or an open transaction, and no advance.
  [[nodiscard]] std::int64_t standstill_ms() const { return latest_.at_ms - waits_since_ms_; }
  [[nodiscard]] std::int64_t advanced_wall_ms() const { return advanced_wall_ms_; }
  // In offsets a second.
  [[nodiscard]] std::optional<Inflow::Rate> inflow() const { return inflow_.rate(); }
  [[nodiscard]] std::optional<double> rate_in() const {
    return inflow().transform([](const Inflow::Rate& rate) { return rate.per_second; });
  }
  [[nodiscard]] std::optional<double> rate_done() const;

 private:
  struct End {
    std::int64_t at_ms = 0;
    std::int64_t end = -1;
  };

  [[nodiscard]] std::int64_t position() const { return std::max(start(), first_record_); }
  std::int64_t note_commit(std::int64_t offset, Commit commit, std::int64_t wall_ms);
  void note_end(const PartitionSample& sample);

  std::uint64_t owner_ = 0;
  Arrivals arrivals_;
  Inflow inflow_;
  End latest_;
  std::int64_t first_end_ = -1;
  std::int64_t origin_ = -1;

  std::int64_t committed_ = -1;
  std::int64_t committed_ms_ = 0;  // when the owner was last seen to commit
  std::int64_t advanced_wall_ms_ = 0;
  std::int64_t gap_ms_ = 0;     // between the owner's last two commits
  std::int64_t weight_ms_ = 0;  // of `rate_`, or 0 while that is unknown
  double rate_ = 0;

  std::int64_t delay_ms_ = 0;
  std::int64_t waits_since_ms_ = 0;
  std::int64_t end_at_standstill_ = 0;
  std::int64_t first_record_ = -1;  // There is none between start() and this.
  bool is_presumed_ = false;        // `first_record_` is a guess
  bool has_record_ = false;         // at position(), as a fetch has shown
  bool has_seen_commit_ = false;
  bool is_sampled_ = false;
  bool has_lacked_commit_ = false;
  bool reads_uncommitted_ = false;
};

}  // namespace muster::host
