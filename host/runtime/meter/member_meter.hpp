// What the commits of one member show of its speed, while its partitions stay the same.
// docs/advice.md says what each figure means. [pure]
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace muster::host {

class MemberMeter {
 public:
  // The most that Java's consumer returns from one poll by default. It commits between polls.
  static constexpr double records_of_poll = 500;
  // A clean window is at least this long.
  static constexpr std::int64_t least_window_ms = 15'000;
  // Older commits are forgotten, except the last few.
  static constexpr std::int64_t memory_ms = 180'000;

  // A sample in which one of the member's offsets had changed.
  struct Commit {
    std::int64_t at_ms = 0;
    std::int64_t done = -1;    // offsets since the commit before; -1 if that is unknown
    std::int64_t arrived = 0;  // the sum of its partitions' readable ends
    // Of the partitions that have advanced: the greatest age before, and by how much the greatest
    // age is still too high for a member that keeps up.
    std::int64_t cleared_ms = 0;
    std::int64_t late_ms = 0;
    std::int64_t standing_ms = 0;  // the greatest age in the others

    [[nodiscard]] bool had_work() const { return late_ms > 0; }
  };
  // The time in which the member has had work at each commit, up to its last one.
  struct CleanWindow {
    double speed = 0;   // in offsets a second
    double growth = 0;  // of the backlog, in offsets
    double error = 0;   // by how many offsets its commits may be ahead of or behind its work
    std::int64_t length_ms = 0;
  };

  // The commits of a member that may commit late, in which a partition has caught up after it had
  // stood still at earlier ones.
  struct Batches {
    int count = 0;
    std::int64_t longest_ms = 0;  // the greatest age that they have cleared
  };

  explicit MemberMeter(std::int64_t since_ms) : since_ms_(since_ms) {}

  void add(const Commit& commit);

  // `may_lead` is true for a KIP-848 member, whose commits may be a poll ahead of its work.
  [[nodiscard]] std::optional<CleanWindow> clean_window(std::int64_t now_ms, bool may_lead) const;
  // Since the last commit, or since the samples began.
  [[nodiscard]] std::int64_t silence_ms(std::int64_t now_ms) const {
    return now_ms - (commits_.empty() ? since_ms_ : commits_.back().at_ms);
  }
  // If it has committed once: the time before or after that, whichever is longer.
  [[nodiscard]] std::int64_t longest_silence_ms(std::int64_t now_ms) const {
    return std::max(silence_ms(now_ms), now_ms - since_ms_ - silence_ms(now_ms));
  }
  [[nodiscard]] bool has_committed() const { return !commits_.empty(); }
  [[nodiscard]] bool had_work() const { return has_committed() && commits_.back().had_work(); }
  // Whether it had none at its last three commits. One may have been ahead of its work.
  [[nodiscard]] bool is_calm() const;
  // Whether it commits whole polls of Java's consumer while it is behind.
  [[nodiscard]] bool commits_polls() const;
  // Whether each commit has covered all that had arrived by the commit before. Such a member may
  // keep up, and commit only finished batches, as a sink does with closed files.
  [[nodiscard]] bool may_commit_late() const;
  // Whether each commit of about two minutes has covered all partitions, but clearly less than
  // what had arrived.
  [[nodiscard]] bool loses_steadily() const;
  [[nodiscard]] std::optional<Batches> batches() const;
  [[nodiscard]] std::int64_t most_late_ms() const;
  // When it last committed with nothing left to do.
  [[nodiscard]] std::optional<std::int64_t> caught_up_ms() const;
  // These need two commits. The rate is in offsets a second.
  [[nodiscard]] std::optional<double> rate_done() const;
  [[nodiscard]] std::optional<std::int64_t> usual_gap_ms() const;
  [[nodiscard]] std::optional<std::int64_t> longest_gap_ms() const;

 private:
  [[nodiscard]] std::vector<std::int64_t> sorted_gaps() const;

  std::int64_t since_ms_;
  std::vector<Commit> commits_;
};

}  // namespace muster::host
