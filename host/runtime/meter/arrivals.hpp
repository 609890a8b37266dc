// When the records of one partition arrived, from samples of its end offset. Its size is bounded.
// [pure]
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace muster::host {

class Arrivals {
 public:
  static constexpr std::size_t max_points = 12;

  struct Time {
    std::int64_t at_ms = 0;
    bool is_at_most = false;  // The record was there before the first sample.
  };

  // It forgets the records before `first_needed`.
  void note_end(std::int64_t at_ms, std::int64_t end, std::int64_t first_needed);
  // Takes the timestamp of a record that was there before the first sample.
  void note_record(std::int64_t at_ms, std::int64_t offset);

  // The last end offset, or -1.
  [[nodiscard]] std::int64_t end() const { return points_.empty() ? -1 : points_.back().end; }
  // `offset` must be below end().
  [[nodiscard]] Time time_of(std::int64_t offset) const;

 private:
  struct Point {
    std::int64_t at_ms;
    std::int64_t end;
  };

  std::vector<Point> points_;
  bool starts_with_record_ = false;  // and not with a sample
};

}  // namespace muster::host
