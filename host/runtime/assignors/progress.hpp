// Derives muster_progress from the offsets that a group's runs read. See
// docs/decisions/running-assignors.md.
#pragma once

#include <muster/abi/assignor.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace muster::host {

inline constexpr muster_progress unknown_progress{-1, 0, -1, 0, 0};

// MUSTER_ASSIGNOR_WANTS_PROGRESS has two bits, of which one is that of the loads.
constexpr bool wants_progress(std::uint32_t flags) {
  return (flags & MUSTER_ASSIGNOR_WANTS_PROGRESS & ~MUSTER_ASSIGNOR_WANTS_LOADS) != 0;
}

// One group's history of one partition. Its size is bounded.
class OffsetHistory {
 public:
  static constexpr std::size_t max_points = 12;
  // The commit rate so far weighs as much as a new interval of at most this length.
  static constexpr std::int64_t smoothing_ms = 20'000;
  // An offset that has yet to advance twice has a commit rate of 0 once it stands still this long.
  static constexpr std::int64_t still_ms = 60'000;

  // Records the offsets of `load`, which were read at `monotonic_ms`, and returns the progress.
  // `now_ms` is that time since 1970. Samples may come a little out of order.
  muster_progress sample(const muster_load& load, std::int64_t monotonic_ms, std::int64_t now_ms);
  // The progress as of the last sample, from the last offsets that were known.
  [[nodiscard]] muster_progress latest() const;

 private:
  struct Point {
    std::int64_t at_ms;
    std::int64_t end_offset;
  };

  void note_end(std::int64_t offset);
  void note_commit(std::int64_t offset, std::int64_t now_ms);
  [[nodiscard]] muster_progress progress(bool has_commit, bool has_end) const;
  [[nodiscard]] double commit_rate() const;

  std::int64_t sampled_ms_ = 0;
  std::vector<Point> ends_;  // At most the first is of a time before the first uncommitted record.
  std::int64_t committed_ = -1;
  std::int64_t committed_ms_ = 0;  // when that offset was first seen
  std::int64_t advanced_ms_ = 0;   // the same since 1970, or 0 if that was no advance
  std::int64_t gap_ms_ = 0;        // between the last two advances
  std::int64_t weight_ms_ = 0;     // of `rate_`, or 0 while that is unknown
  double rate_ = 0;
  bool has_advanced_ = false;
};

// A group's histories, by topic and partition.
using OffsetHistories = std::map<std::string, std::vector<OffsetHistory>, std::less<>>;

// The progress of a task that reads both partitions. What is unknown for one is left out.
muster_progress joined_progress(const muster_progress& a, const muster_progress& b);

}  // namespace muster::host
