// Tells from samples of a group whether a swap has made it clearly worse. It reads no clock.
// docs/decisions/watched-swaps.md has the reasons for its rules. Pure.
#pragma once

#include "admin/operations/group_verdict.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace muster::host {

struct SwapSample {
  struct Partition {
    PartitionName name;
    std::string owner;  // empty if it has none
    std::int64_t committed = -1;
    std::int64_t end = 0;
    std::int64_t records = 0;            // that wait to be read
    std::optional<std::int64_t> age_ms;  // of the first of them
  };

  std::int64_t at_ms = 0;  // on a monotonic clock
  std::set<std::string> members;
  std::vector<Partition> partitions;
  // Those that had a reader before the swap and have none now. Nothing if that is unknown.
  std::optional<std::set<PartitionName>> unread;
  std::size_t moves = 0;  // since the swap
  bool warms_up = false;  // Tasks wait to be moved.
};

struct SwapVerdict {
  // In ascending order. A doubt needs more samples to be resolved.
  enum class Kind : std::uint8_t { fine, doubtful, worse };

  Kind kind = Kind::fine;
  std::string why = {};
};

// Give it samples until knows_group(), then call on_swap(), and ask for a verdict after each
// further sample. Its times leave out the gaps in which there were no samples.
class SwapJudge {
 public:
  explicit SwapJudge(std::int64_t max_lag_ms);

  void observe(const SwapSample& sample);
  [[nodiscard]] bool knows_group() const;
  // False if records wait and nobody commits regularly, so that the lag tells nothing.
  [[nodiscard]] bool can_judge() const;
  void on_swap();
  [[nodiscard]] SwapVerdict verdict() const;

  // Since the first sample, or since the swap.
  [[nodiscard]] std::int64_t elapsed_ms() const { return now_ms_ - swap_ms_.value_or(0); }
  // The time after which a doubt that is still open counts for nothing.
  [[nodiscard]] std::int64_t longest_doubt_ms() const { return 2 * patience_ms(); }
  // The longest wait of a member. It is unknown while one of them has none.
  [[nodiscard]] std::optional<std::int64_t> lag_ms() const;

 private:
  struct Partition {
    std::int64_t end = 0;
    std::optional<std::int64_t> alive_ms;  // when it last had no records, or its member committed
    std::string former_owner = {};
  };
  // A member before the swap, and how it would be doing now with its former partitions.
  struct Former {
    std::optional<double> speed;  // if it was behind
    double least_speed = 0;       // that it has shown since
    double unprocessed = 0;
  };

  // Moves that neither the swap nor a member's joining or leaving has asked for.
  struct Round {
    std::int64_t at_ms = 0;
    std::int64_t lag_ms = 0;  // at that time
    std::size_t moves = 0;
  };

  void advance_clock(std::int64_t at_ms);
  void measure(const SwapSample& sample);
  void count_members(const std::set<std::string>& members);
  void follow_former_placement(double seconds);
  void follow_moves(const SwapSample& sample);
  [[nodiscard]] std::int64_t assumed_interval_ms() const;
  // A member that has not committed for this long has stopped working.
  [[nodiscard]] std::int64_t patience_ms() const;
  [[nodiscard]] SwapVerdict judge_lag() const;
  [[nodiscard]] SwapVerdict judge_moves() const;
  [[nodiscard]] SwapVerdict judge_members() const;
  [[nodiscard]] SwapVerdict judge_unread() const;

  std::int64_t max_lag_ms_;
  std::int64_t unit_ms_;  // of the sampling, which need not grow with a generous max_lag_ms_
  std::int64_t now_ms_ = 0;
  std::optional<std::int64_t> last_sample_ms_;  // on the samples' clock
  std::int64_t usual_gap_ms_ = 0;
  std::optional<std::int64_t> swap_ms_;

  GroupMeter meter_;
  std::vector<MemberFigures> figures_;  // of the members that own something
  std::map<PartitionName, Partition> partitions_;
  std::int64_t stalled_ms_ = 0;  // the longest that a partition has not been alive

  // These describe the group before the swap.
  std::int64_t interval_ms_ = 0;  // between commits; 0 if it is unknown
  std::int64_t former_lag_ms_ = 0;
  std::size_t former_members_ = SIZE_MAX;
  std::map<std::string, Former> former_;  // by id
  double slowest_ = 0;                    // the least speed that the meter has last shown
  double former_work_s_ = 0;              // the most that one of them would have left by now

  std::size_t moves_ = 0;
  std::int64_t last_lag_ms_ = 0;  // that was known
  std::int64_t prompted_ms_ = 0;  // when there was last another reason for moves than the lag
  std::deque<Round> rounds_;      // that have not yet paid off, and still may
  std::size_t futile_moves_ = 0;
  int futile_rounds_ = 0;  // less those that have paid off

  std::set<std::string> members_;
  std::int64_t complete_ms_ = 0;    // when no member was missing, or one joined
  std::int64_t incomplete_ms_ = 0;  // when one was last missing
  std::map<PartitionName, std::int64_t> unread_since_ms_;
};

}  // namespace muster::host
