#include "runtime/meter/arrivals.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <limits>

namespace muster::host {
namespace {

// When the end offset passed `offset`, if records arrived evenly between two points.
double arrival_ms(const auto& before, const auto& after, double offset) {
  const auto records = static_cast<double>(after.end - before.end);
  const double part = (offset - static_cast<double>(before.end)) / records;
  return static_cast<double>(before.at_ms) + part * static_cast<double>(after.at_ms - before.at_ms);
}

}  // namespace

// When it is full, it drops the point that its neighbours predict best.
void Arrivals::note_end(std::int64_t at_ms, std::int64_t end, std::int64_t first_needed) {
  const auto after = std::ranges::upper_bound(points_, first_needed, {}, &Point::end);
  if (after - points_.begin() > 1) {
    points_.erase(points_.begin(), after - 1);
    starts_with_record_ = false;
  }
  const Point point{at_ms, end};
  if (points_.size() >= max_points) {
    std::size_t dropped = 1;
    double least_error = std::numeric_limits<double>::infinity();
    for (std::size_t i = 1; i < points_.size(); ++i) {
      const Point& next = i + 1 == points_.size() ? point : points_[i + 1];
      const double error =
          next.end == points_[i - 1].end
              ? 0
              : std::abs(arrival_ms(points_[i - 1], next, static_cast<double>(points_[i].end)) -
                         static_cast<double>(points_[i].at_ms));
      if (error >= least_error) continue;
      least_error = error;
      dropped = i;
    }
    points_.erase(points_.begin() + static_cast<std::ptrdiff_t>(dropped));
  }
  points_.push_back(point);
}

// Producers set timestamps freely, so one counts only if the samples cannot tell and allow it.
void Arrivals::note_record(std::int64_t at_ms, std::int64_t offset) {
  const auto first_sample = points_.begin() + (starts_with_record_ ? 1 : 0);
  if (first_sample == points_.end() || offset >= first_sample->end) return;
  if (at_ms > first_sample->at_ms) return;
  points_.insert(points_.erase(points_.begin(), first_sample), {at_ms, offset});
  starts_with_record_ = true;
}

Arrivals::Time Arrivals::time_of(std::int64_t offset) const {
  assert(offset < end());
  const auto after = std::ranges::upper_bound(points_, offset, {}, &Point::end);
  if (after == points_.begin()) return {after->at_ms, true};
  if (starts_with_record_ && offset == points_.front().end) return {points_.front().at_ms};
  return {std::llround(arrival_ms(*(after - 1), *after, static_cast<double>(offset) + 0.5))};
}

}  // namespace muster::host
