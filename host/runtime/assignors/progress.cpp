#include "runtime/assignors/progress.hpp"

#include <algorithm>

namespace muster::host {

muster_progress progress_of(const PartitionMeter& meter) {
  muster_progress progress = unknown_progress;
  progress.advanced_ms = meter.advanced_wall_ms();
  progress.commit_rate = meter.rate_done().value_or(-1);
  if (meter.committed() < 0 || meter.end() < 0) return progress;
  const auto [age_ms, is_at_least] = meter.age();
  progress.age_ms = age_ms;
  if (is_at_least) progress.flags = MUSTER_PROGRESS_AGE_AT_LEAST;
  return progress;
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
