// Tells from samples of a group whether a swap has made it clearly worse. It reads no clock.
// docs/decisions/watched-swaps.md has the reasons for its rules. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::host {

using PartitionName = std::pair<std::string, std::int32_t>;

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
  [[nodiscard]] bool can_judge() const { return interval_ms_ != 0 || !has_records_; }
  void on_swap();
  [[nodiscard]] SwapVerdict verdict() const;

  // Since the first sample, or since the swap.
  [[nodiscard]] std::int64_t elapsed_ms() const { return now_ms_ - swap_ms_.value_or(0); }
  // The time after which a doubt that is still open counts for nothing.
  [[nodiscard]] std::int64_t longest_doubt_ms() const { return 2 * patience_ms(); }
  // The largest age that a partition's first unread record had at its last commit. It is unknown
  // until each partition has been measured once.
  [[nodiscard]] std::optional<std::int64_t> lag_ms() const {
    return knows_lag_ ? std::optional(lag_ms_) : std::nullopt;
  }

 private:
  struct Point {
    std::int64_t at_ms = 0;
    std::int64_t count = 0;
  };
  // Between two commits, the lag rises even if the member keeps up. So a partition is measured
  // only at a commit, or once that is overdue.
  struct Partition {
    std::int64_t committed = -1;
    std::int64_t waits_since_ms = 0;  // for a commit
    std::int64_t end = 0;             // as last measured
    Point records;                    // the same
    Point behind_since;               // the records when it fell behind
    std::int64_t age_ms = 0;
    std::optional<Point> first_done;       // the offset at its first commit
    std::optional<std::int64_t> alive_ms;  // when it last had no records, or its member committed
    bool is_measured = false;

    [[nodiscard]] bool is_behind() const;
  };
  // Over the partitions' last measurements.
  struct Totals {
    std::int64_t at_ms = 0;
    double measured_ms = 0;  // their mean time
    std::int64_t backlog = 0;
    std::int64_t produced = 0;  // since the first sample
  };
  struct Commits {
    std::int64_t last_ms = 0;
    std::int64_t shortest_gap_ms = 0;  // 0 before the second
  };

  void advance_clock(std::int64_t at_ms);
  void measure(const SwapSample& sample);
  void learn_interval(const SwapSample& sample, const std::set<std::string_view>& committers);
  void count_members(const std::set<std::string>& members);
  [[nodiscard]] std::int64_t assumed_interval_ms() const;
  // After this time, a partition is measured when its member commits another.
  [[nodiscard]] std::int64_t overdue_ms() const;
  // After this time, it is measured in every sample.
  [[nodiscard]] std::int64_t patience_ms() const;
  [[nodiscard]] std::int64_t step_ms() const;
  // Over how many of the last steps, up to two, the backlog has grown.
  [[nodiscard]] int steps_of_growth() const;
  // The most that the former assignor would plausibly have led to by now.
  [[nodiscard]] double expected_backlog() const;
  [[nodiscard]] SwapVerdict judge_lag() const;
  [[nodiscard]] SwapVerdict judge_members() const;
  [[nodiscard]] SwapVerdict judge_unread() const;

  std::int64_t max_lag_ms_;
  std::int64_t unit_ms_;  // of the sampling, which need not grow with a generous max_lag_ms_
  std::int64_t now_ms_ = 0;
  std::optional<std::int64_t> last_sample_ms_;  // on the samples' clock
  std::int64_t usual_gap_ms_ = 0;
  std::optional<std::int64_t> swap_ms_;

  std::map<PartitionName, Partition> partitions_;
  // The records of the partitions that are behind, at each change.
  std::vector<Point> backlog_{Point{}};
  std::int64_t behind_since_ms_ = 0;  // when the backlog was last 0
  std::int64_t lag_ms_ = 0;
  std::int64_t unmeasured_ms_ = 0;  // the longest that records have waited without being measured
  std::int64_t stalled_ms_ = 0;     // the longest that a partition has not been alive
  bool has_records_ = false;
  bool knows_lag_ = false;
  Totals totals_;
  Totals start_;  // from which the growth counts
  std::int64_t recovers_until_ms_ = 0;

  // These describe the group before the swap.
  std::map<std::string, Commits, std::less<>> commits_;  // by member
  std::int64_t interval_ms_ = 0;                         // between commits; 0 if it is unknown
  bool awaits_commits_ = false;
  bool was_behind_ = false;
  std::int64_t former_lag_ms_ = 0;
  std::size_t former_members_ = SIZE_MAX;
  double former_growth_ = 0;      // records a millisecond
  double former_throughput_ = 0;  // the same

  std::set<std::string> members_;
  std::int64_t complete_ms_ = 0;    // when no member was missing, or one joined
  std::int64_t incomplete_ms_ = 0;  // when one was last missing
  std::map<PartitionName, std::int64_t> unread_since_ms_;
};

}  // namespace muster::host
