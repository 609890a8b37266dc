#include "runtime/assignors/progress.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace muster::host {
namespace {

// When the end offset passed `offset`, if records arrived evenly between two points.
double arrival_ms(const auto& before, const auto& after, double offset) {
  const auto records = static_cast<double>(after.end_offset - before.end_offset);
  const double part = (offset - static_cast<double>(before.end_offset)) / records;
  return static_cast<double>(before.at_ms) + part * static_cast<double>(after.at_ms - before.at_ms);
}

}  // namespace

muster_progress OffsetHistory::sample(const muster_load& load, std::int64_t monotonic_ms,
                                      std::int64_t now_ms) {
  const bool is_late = monotonic_ms < sampled_ms_;
  // A lower end offset means that the topic was truncated or recreated.
  if (!is_late && load.end_offset >= 0 && !ends_.empty() &&
      load.end_offset < ends_.back().end_offset) {
    *this = {};
  }
  if (!is_late) {
    sampled_ms_ = monotonic_ms;
    if (load.committed_offset >= 0) note_commit(load.committed_offset, now_ms);
    if (load.end_offset >= 0) note_end(load.end_offset);
  }
  return progress(load.committed_offset >= 0, load.end_offset >= 0);
}

muster_progress OffsetHistory::latest() const { return progress(true, true); }

muster_progress OffsetHistory::progress(bool has_commit, bool has_end) const {
  muster_progress progress = unknown_progress;
  progress.advanced_ms = advanced_ms_;
  if (!has_commit || committed_ < 0) return progress;
  progress.commit_rate = commit_rate();
  if (!has_end || ends_.empty()) return progress;
  const auto after = std::ranges::upper_bound(ends_, committed_, {}, &Point::end_offset);
  if (after == ends_.end()) {
    progress.age_ms = 0;
  } else if (after == ends_.begin()) {
    progress.age_ms = sampled_ms_ - after->at_ms;
    progress.flags = MUSTER_PROGRESS_AGE_AT_LEAST;
  } else {
    const double middle = static_cast<double>(committed_) + 0.5;
    progress.age_ms = sampled_ms_ - std::llround(arrival_ms(*(after - 1), *after, middle));
  }
  return progress;
}

// When the history is full, it drops the point that its neighbours predict best.
void OffsetHistory::note_end(std::int64_t offset) {
  const auto after = std::ranges::upper_bound(ends_, committed_, {}, &Point::end_offset);
  if (after != ends_.begin()) ends_.erase(ends_.begin(), after - 1);
  const Point point{sampled_ms_, offset};
  if (ends_.size() == max_points) {
    std::size_t dropped = 1;
    double least_error = std::numeric_limits<double>::infinity();
    for (std::size_t i = 1; i < max_points; ++i) {
      const Point& next = i + 1 == max_points ? point : ends_[i + 1];
      const double error =
          next.end_offset == ends_[i - 1].end_offset
              ? 0
              : std::abs(arrival_ms(ends_[i - 1], next, static_cast<double>(ends_[i].end_offset)) -
                         static_cast<double>(ends_[i].at_ms));
      if (error >= least_error) continue;
      least_error = error;
      dropped = i;
    }
    ends_.erase(ends_.begin() + static_cast<std::ptrdiff_t>(dropped));
  }
  ends_.push_back(point);
}

// The rate runs from one advance to another, so that rare commits do not make it jump.
void OffsetHistory::note_commit(std::int64_t offset, std::int64_t now_ms) {
  if (offset == committed_) return;
  const bool advances = committed_ >= 0 && offset > committed_;
  if (!advances) {
    weight_ms_ = 0;
  } else if (has_advanced_) {
    gap_ms_ = std::max<std::int64_t>(sampled_ms_ - committed_ms_, 1);
    const auto records = static_cast<double>(offset - committed_);
    rate_ = (rate_ * static_cast<double>(weight_ms_) + records * 1000) /
            static_cast<double>(weight_ms_ + gap_ms_);
    weight_ms_ = std::min(weight_ms_ + gap_ms_, smoothing_ms);
  }
  has_advanced_ = advances;
  advanced_ms_ = advances ? now_ms : 0;
  committed_ = offset;
  committed_ms_ = sampled_ms_;
}

// The rate falls once the next advance is overdue.
double OffsetHistory::commit_rate() const {
  const std::int64_t idle_ms = sampled_ms_ - committed_ms_;
  if (weight_ms_ == 0) return idle_ms >= still_ms ? 0 : -1;
  const auto overdue_ms = static_cast<double>(std::max<std::int64_t>(idle_ms - gap_ms_, 0));
  return rate_ * std::exp(-overdue_ms / static_cast<double>(std::max(gap_ms_, smoothing_ms)));
}

muster_progress joined_progress(const muster_progress& a, const muster_progress& b) {
  muster_progress both = a.age_ms >= b.age_ms ? a : b;
  both.advanced_ms = std::max(a.advanced_ms, b.advanced_ms);
  both.commit_rate = a.commit_rate < 0 || b.commit_rate < 0 ? std::max(a.commit_rate, b.commit_rate)
                                                            : a.commit_rate + b.commit_rate;
  both.flags |= (a.flags | b.flags) & MUSTER_PROGRESS_PAUSED;
  return both;
}

}  // namespace muster::host
