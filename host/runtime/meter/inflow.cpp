#include "runtime/meter/inflow.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <utility>

namespace muster::host {
namespace inflow {
namespace {

// Times are in seconds. A surge has ended after the first, and is the new traffic after the second.
constexpr double calm_time = 10;
constexpr double lasting_time = 45;
// The command samples for at least this long if a verdict is open.
constexpr double patience = 170;

struct Span {
  [[nodiscard]] double rate() const { return offsets / seconds; }

  double offsets = 0;
  double seconds = 0;
  double excess = 0;  // the offsets beyond what chance and ordinary changes explain
  double end_s = 0;
};

}  // namespace
}  // namespace inflow

Inflow::Interval Inflow::open_interval() const {
  return {static_cast<float>(latest_.end - cut_.end),
          static_cast<float>(latest_.at_ms - cut_.at_ms) / 1000};
}

void Inflow::note_end(std::int64_t at_ms, std::int64_t end) {
  latest_ = {at_ms, end};
  if (cut_.end < 0) cut_ = latest_;
  if (at_ms - cut_.at_ms < interval_ms) return;
  if (closed_.size() == max_intervals) closed_.erase(closed_.begin());
  closed_.push_back(open_interval());
  cut_ = latest_;
}

std::optional<Inflow::Rate> Inflow::rate() const {
  using inflow::Span;
  auto rates = closed_ |
               std::views::transform([](Interval one) { return one.offsets / one.seconds; }) |
               std::ranges::to<std::vector>();
  std::ranges::sort(rates);
  const double low_rate = rates.size() < 2 ? HUGE_VAL : rates[(rates.size() - 1) / 4];

  // `surge` is the row of high intervals with the greatest excess.
  Span all;
  Span row;
  Span surge;
  const auto add = [&](Interval one) {
    const double usual = low_rate * one.seconds;
    const double excess = std::max(one.offsets - 1.5 * usual - 4 * std::sqrt(usual) - 10, 0.0);
    for (Span* span : {&all, &row}) {
      span->offsets += one.offsets;
      span->seconds += one.seconds;
      span->excess += excess;
    }
    row.end_s = all.seconds;
    if (excess == 0) row = {};
    if (row.excess > surge.excess) surge = row;
  };
  std::ranges::for_each(closed_, add);
  if (latest_.at_ms > cut_.at_ms) add(open_interval());
  if (all.seconds == 0) return std::nullopt;
  if (surge.excess <= 0.8 * all.excess) return Rate{all.rate()};

  const bool is_surging = all.seconds - surge.end_s < inflow::calm_time;
  const bool is_rough = all.seconds < inflow::patience;
  if (is_surging && surge.seconds >= inflow::lasting_time)
    return Rate{.per_second = surge.rate(), .is_rough = is_rough};
  // The rest may be a pause of the producers.
  if (2 * surge.seconds > all.seconds) return Rate{.per_second = all.rate(), .is_rough = is_rough};
  const double steady = (all.offsets - surge.offsets) / (all.seconds - surge.seconds);
  return Rate{steady, surge.offsets - steady * surge.seconds, is_surging, is_rough};
}

}  // namespace muster::host
