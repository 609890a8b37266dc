// See retention.hpp.
#include "topics/retention.hpp"

#include <base/threads.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace muster::embedded {
namespace {

// Batches that are looked at in one step.
constexpr std::size_t batches_per_step = 1000;

Stored<std::int64_t> first_retained(const PartitionLog& log, std::int64_t bytes,
                                    const TopicConfig& config, const BrokerTime& now) {
  const LogOffsets offsets = log.offsets();
  std::int64_t start = offsets.start;
  if (!config.cut_by_retention) return start;
  const bool by_size = config.retention_bytes >= 0;
  std::int64_t too_many = by_size ? bytes - config.retention_bytes : 0;
  const auto due = [&](const IndexedBatch& batch) {
    // A batch without timestamps ages from its append, where Kafka uses the file's mtime.
    const std::int64_t written_ms =
        batch.range.max_timestamp >= 0 ? batch.range.max_timestamp : batch.written_ms;
    if (config.retention_ms >= 0 && written_ms >= 0 &&
        now.record_age_ms(written_ms) > config.retention_ms) {
      return true;
    }
    return by_size && too_many >= batch.size;
  };
  for (;;) {
    const auto batches = log.index(start, batches_per_step);
    if (!batches) return std::unexpected(batches.error());
    for (const IndexedBatch& batch : *batches) {
      if (!due(batch)) return start;
      too_many -= batch.size;
      start = batch.range.last_offset + 1;
    }
    if (batches->size() < batches_per_step) return start;
  }
}

}  // namespace

Stored<std::int64_t> retained_from(const PartitionLog& log, const TopicConfig& config,
                                   const BrokerTime& now) {
  for (;;) {
    const std::int64_t bytes = log.bytes();
    auto start = first_retained(log, bytes, config, now);
    // If compaction shrank the log meanwhile, the old size would cut too much.
    if (!start || config.retention_bytes < 0 || log.bytes() >= bytes) return start;
  }
}

Retention::Retention(RetentionParts parts)
    : parts_(std::move(parts)),
      thread_(base::start_periodic_thread(parts_.check_interval_ms,
                                          [this](const std::stop_token& stop) { check(stop); })) {}

void Retention::check(const std::stop_token& stop) {
  const Topics topics = parts_.topics.current();
  for (const TopicPtr& topic : topics->all()) {
    for (const auto& partition : topic->partitions) {
      if (stop.stop_requested()) return;
      cut(*topic, *partition);
    }
  }
}

void Retention::cut(const Topic& topic, Partition& partition) {
  const auto start = retained_from(partition.log(), *topic.config, BrokerTime(parts_.host));
  if (!start) return parts_.host.error("cannot read the log: ", start.error().what);
  const PartitionOffsets offsets = partition.offsets();
  if (*start <= offsets.start) return;
  const Trimmed trimmed = partition.trim(std::min(*start, offsets.end));
  if (!trimmed.fault.empty())
    parts_.host.error("cannot delete records from the log: ", trimmed.fault);
}

}  // namespace muster::embedded
