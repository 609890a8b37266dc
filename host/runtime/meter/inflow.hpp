// How fast records arrive in one partition, from samples of its end offset.
//
// Suppose 2 records arrive each second, and an import adds 1,000 within a minute of samples. The
// mean is 19 a second, but the group has to sustain only 2. So a single surge counts as a backlog.
// Bursts that come again, and a rise that lasts, count as traffic. [pure]
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace muster::host {

class Inflow {
 public:
  struct Rate {
    double per_second = 0;
    double surge = 0;         // the offsets that `per_second` leaves out
    bool is_surging = false;  // That surge has not ended.
    bool is_rough = false;  // More samples may show that it is traffic, or that the traffic is one.
  };

  void note_end(std::int64_t at_ms, std::int64_t end);
  // It needs two samples.
  [[nodiscard]] std::optional<Rate> rate() const;

 private:
  static constexpr std::int64_t interval_ms = 15'000;
  static constexpr std::size_t max_intervals = 16;

  struct End {
    std::int64_t at_ms = 0;
    std::int64_t end = -1;
  };
  struct Interval {
    float offsets = 0;
    float seconds = 0;
  };

  [[nodiscard]] Interval open_interval() const;

  std::vector<Interval> closed_;  // They end at `cut_`.
  End cut_, latest_;
};

}  // namespace muster::host
