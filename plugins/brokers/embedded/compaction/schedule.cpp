// See schedule.hpp.
#include "compaction/schedule.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace muster::embedded {
namespace {

// A batch without timestamps ages from its append.
std::int64_t batch_age_ms(const IndexedBatch& batch, const BrokerTime& now) {
  return now.record_age_ms(batch.range.max_timestamp >= 0 ? batch.range.max_timestamp
                                                          : batch.written_ms);
}

// Returns the segments, of which the newest has been closed if it was too old.
Stored<std::vector<SegmentSummary>> roll_by_age(Partition& partition, const TopicConfig& config,
                                                const BrokerTime& now) {
  auto segments = partition.log().segments();
  if (!segments || segments->empty() || segments->back().closed) return segments;
  const std::int64_t age_ms = now.record_age_ms(segments->back().first_written_ms);
  if (age_ms <= std::min(config.segment_ms, config.max_compaction_lag_ms)) return segments;
  if (auto closed = partition.close_segment(); !closed) return std::unexpected(closed.error());
  return partition.log().segments();
}

// Whether the batch at `offset` has waited for longer than max.compaction.lag.ms.
Stored<bool> is_overdue(const PartitionLog& log, std::int64_t offset, const TopicConfig& config,
                        const BrokerTime& now) {
  if (config.max_compaction_lag_ms == std::numeric_limits<std::int64_t>::max()) return false;
  const auto first = log.index(offset, 1);
  if (!first) return std::unexpected(first.error());
  if (first->empty()) return false;
  // A timestamp in the future must not postpone the records behind it.
  return std::max(batch_age_ms(first->front(), now), now.record_age_ms(first->front().written_ms)) >
         config.max_compaction_lag_ms;
}

}  // namespace

Stored<std::optional<DuePass>> CompactionSchedule::check(Partition& partition,
                                                         const TopicConfig& config,
                                                         const BrokerTime& now) {
  const PartitionLog& log = partition.log();
  const LogOffsets offsets = log.offsets();
  const std::int64_t clean_to = std::max(log.cleaned_to(), offsets.start);
  std::optional<DuePass> due;
  if (horizon_ms_ && now.wall_ms() >= *horizon_ms_) due = DuePass{{clean_to, clean_to}};
  if (clean_to >= offsets.end) return due;

  const auto segments = roll_by_age(partition, config, now);
  if (!segments) return std::unexpected(segments.error());
  const LogOffsets stable{clean_to, partition.last_stable_offset()};
  const auto old_to = old_enough_to(log, stable, config.min_compaction_lag_ms, now);
  if (!old_to) return std::unexpected(old_to.error());

  LogOffsets dirty{clean_to, clean_to};
  std::int64_t all_bytes = 0;
  std::int64_t dirty_bytes = 0;
  for (const SegmentSummary& segment : *segments) {
    if (segment.offsets.end > clean_to) {
      if (!segment.closed || segment.offsets.end > std::min(stable.end, *old_to)) break;
      dirty.end = segment.offsets.end;
      dirty_bytes += segment.bytes;
    }
    all_bytes += segment.bytes;
  }
  if (dirty_bytes == 0) return due;
  const DuePass pass{dirty, static_cast<double>(dirty_bytes) / static_cast<double>(all_bytes)};
  if (clean_to < goal_ || pass.dirty_ratio > config.min_cleanable_ratio) return pass;
  const auto overdue = is_overdue(log, clean_to, config, now);
  if (!overdue) return std::unexpected(overdue.error());
  return *overdue ? pass : due;
}

void CompactionSchedule::completed(const DuePass& pass, const PassResult& result) {
  // Dirty records that arrive meanwhile do not move the goal, or a busy log would never rest.
  if (pass.dirty.start >= goal_) goal_ = pass.dirty.end;
  horizon_ms_ = result.horizon_ms;
}

Stored<std::int64_t> CompactionSchedule::old_enough_to(const PartitionLog& log, LogOffsets range,
                                                       std::int64_t lag_ms, const BrokerTime& now) {
  constexpr std::size_t page = 1000;
  if (lag_ms == 0) return range.end;
  if (std::exchange(aged_lag_ms_, lag_ms) != lag_ms) aged_to_ = 0;
  aged_to_ = std::max(aged_to_, range.start);
  while (aged_to_ < range.end) {
    const auto batches = log.index(aged_to_, page);
    if (!batches) return std::unexpected(batches.error());
    if (batches->empty()) break;
    for (const IndexedBatch& batch : *batches) {
      if (batch_age_ms(batch, now) < lag_ms) return aged_to_;
      aged_to_ = batch.range.last_offset + 1;
    }
  }
  return aged_to_;
}

}  // namespace muster::embedded
