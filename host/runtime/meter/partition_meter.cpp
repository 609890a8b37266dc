#include "runtime/meter/partition_meter.hpp"

#include <cmath>
#include <utility>

namespace muster::host {

PartitionMeter::Commit PartitionMeter::commit_in(const PartitionSample& sample) const {
  if (sample.committed < 0 || sample.committed == committed_) return Commit::none;
  if (committed_ < 0) return has_lacked_commit_ ? Commit::uncounted : Commit::none;
  return sample.committed > committed_ ? Commit::counted : Commit::uncounted;
}

std::int64_t PartitionMeter::add(const PartitionSample& sample, Commit commit, std::int64_t at_ms,
                                 std::int64_t wall_ms) {
  // A lower end offset means that the topic was truncated or recreated.
  if (sample.end >= 0 && sample.end < latest_.end) *this = {};
  const bool has_waited = std::exchange(is_sampled_, true) && work() != Backlog::none;
  const std::int64_t former_start = start();
  const std::int64_t former_commit_ms = committed_ms_;
  owner_ = sample.owner;
  latest_.at_ms = at_ms;
  has_lacked_commit_ = committed_ < 0 && sample.committed < 0 && sample.end >= 0;
  const bool is_told = sample.committed >= 0 || has_lacked_commit_;
  const std::int64_t done = is_told ? note_commit(sample.committed, commit, wall_ms) : 0;
  if (start() != former_start) {
    first_record_ = -1;
    is_presumed_ = has_record_ = false;
  }
  if (sample.end >= 0) note_end(sample);
  if (!has_waited || start() != former_start) {
    waits_since_ms_ = at_ms;
    end_at_standstill_ = readable_end();
  }
  // A consumer that commits each record has the last transaction's marker left.
  if (committed_ >= 0 && first_record_ < 0 && readable_end() - committed_ == 1) {
    first_record_ = committed_ + 1;
    is_presumed_ = true;
  }
  if (commit != Commit::none)
    delay_ms_ = std::max(age().ms, delay_ms_ - (at_ms - former_commit_ms) / 2);
  return done;
}

// A rate runs from one commit of the owner to another. So rare commits do not make it jump, and the
// rates of a member that works on one partition at a time add up to what it does. For that, a
// partition without an offset takes part too.
std::int64_t PartitionMeter::note_commit(std::int64_t offset, Commit commit, std::int64_t wall_ms) {
  const std::int64_t former = std::exchange(committed_, offset);
  const bool is_rewind = offset < former;
  if (offset == former && commit == Commit::none) return 0;
  const std::int64_t done = former < 0 || is_rewind ? 0 : offset - former;
  if (done > 0) advanced_wall_ms_ = wall_ms;
  if (is_rewind) {
    weight_ms_ = advanced_wall_ms_ = 0;
  } else if (has_seen_commit_ && commit == Commit::counted) {
    gap_ms_ = std::max<std::int64_t>(latest_.at_ms - committed_ms_, 1);
    rate_ = (rate_ * static_cast<double>(weight_ms_) + static_cast<double>(done) * 1000) /
            static_cast<double>(weight_ms_ + gap_ms_);
    weight_ms_ = std::min(weight_ms_ + gap_ms_, smoothing_ms);
  }
  has_seen_commit_ = commit != Commit::none && !is_rewind;
  committed_ms_ = latest_.at_ms;
  return done;
}

void PartitionMeter::note_end(const PartitionSample& sample) {
  latest_.end = sample.end;
  if (sample.stable >= 0 && committed_ > sample.stable) reads_uncommitted_ = true;
  const bool is_held = sample.stable >= 0 && !reads_uncommitted_;
  const std::int64_t readable =
      std::max(is_held ? std::min(sample.stable, sample.end) : sample.end, readable_end());
  if (first_end_ < 0) origin_ = first_end_ = readable;
  inflow_.note_end(latest_.at_ms, sample.end);
  arrivals_.note_end(latest_.at_ms, readable, start());
}

void PartitionMeter::note_fetch(std::int64_t offset, std::int64_t next, bool has_record) {
  if (offset != fetch_offset()) return;
  first_record_ = next;
  has_record_ = has_record;
  is_presumed_ = false;
}

void PartitionMeter::note_reading(bool has_record, std::optional<std::int64_t> age_ms) {
  const std::int64_t offset = fetch_offset();
  note_fetch(offset, has_record ? offset : readable_end(), has_record);
  if (has_record && age_ms) arrivals_.note_record(latest_.at_ms - *age_ms, offset);
}

Backlog PartitionMeter::work() const {
  // This many offsets in a row are hardly all markers.
  constexpr std::int64_t few = 10;
  if (backlog() == 0) return end() > readable_end() ? Backlog::open_transaction : Backlog::none;
  return has_record_ || readable_end() - end_at_standstill_ > few ? Backlog::readable
                                                                  : Backlog::unknown;
}

bool PartitionMeter::needs_fetch() const {
  return !has_record_ && (is_presumed_ || (backlog() > 0 && standstill_ms() > 0));
}

PartitionMeter::Age PartitionMeter::age() const {
  if (backlog() == 0) return {};
  const auto [at_ms, is_at_most] = arrivals_.time_of(position());
  return {latest_.at_ms - at_ms, is_at_most};
}

PartitionMeter::Age PartitionMeter::estimated_age() const {
  const Age known = age();
  const double rate = known.is_at_least ? rate_in().value_or(0) : 0;
  if (rate <= 0) return known;
  const double ms = std::min(static_cast<double>(backlog()) * 1000 / rate, 1e13);
  return {std::max<std::int64_t>(known.ms, std::llround(ms)), true};
}

// The rate falls once the next commit is overdue.
std::optional<double> PartitionMeter::rate_done() const {
  if (committed_ < 0) return std::nullopt;
  const std::int64_t idle_ms = latest_.at_ms - committed_ms_;
  if (weight_ms_ == 0) return idle_ms >= still_ms ? std::optional(0.0) : std::nullopt;
  const auto overdue_ms = static_cast<double>(std::max<std::int64_t>(idle_ms - gap_ms_, 0));
  return rate_ * std::exp(-overdue_ms / static_cast<double>(std::max(gap_ms_, smoothing_ms)));
}

}  // namespace muster::host
