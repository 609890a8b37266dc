// Kafka's metrics of the delivery to share groups, under the names that its JMX exporter gives
// them. Each set lives as long as what it measures. [shard]
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "metrics/measures.hpp"

namespace muster::share {

// What is of no one group. Every shard has its own, and they add up.
struct DeliveryMetrics {
  explicit DeliveryMetrics(const sdk::Host& host);

  // type: Kafka's, from accept to renew; a gap has no meter.
  void count_acknowledged(std::int8_t type, double records) const;

  std::array<sdk::Metric, 4> acknowledged;
  Samples load_time_ms;
  Level sessions;
  Level session_partitions;
  sdk::Metric evictions;
  sdk::Metric expired_fetches;
};

// Of a group while anything is delivered to it.
struct GroupMetrics {
  GroupMetrics(const sdk::Host& host, std::string_view labels);

  Samples fetch_ratio_percent;
  Samples acquire_time_ms;
};

// Bounds the series of one group. Partitions beyond the bound all use the same labels, so their
// figures add up in one series of each metric, and sums by group stay right.
struct PartitionSeries {
  static constexpr std::int64_t max_labelled = 1000;

  std::int64_t labelled = 0;  // partitions that have labels of their own
  std::weak_ptr<Highest> longest_key_queue_of_others;
};

// Of a share partition while it is held here. `series` must outlive it.
struct PartitionMetrics {
  PartitionMetrics(const sdk::Host& host, PartitionSeries& series, std::string_view group,
                   std::string_view topic, std::int32_t partition);
  ~PartitionMetrics();

  PartitionSeries& group_series;
  bool has_own_labels;
  std::string labels;
  Level in_flight_records;
  Level in_flight_batches;
  Samples batch_records;
  Samples fetch_lock_time_ms;
  sdk::OwnedMetric lock_timeouts;
};

// What the unsettled records of a share partition wait for.
struct QueueCounts {
  std::int64_t delayed = 0;
  std::int64_t blocked = 0;
  std::int64_t deliverable = 0;
  std::int64_t longest_key_queue = 0;
  std::int64_t cached_bytes = 0;
  bool is_unreadable = false;
};

class QueueMetrics {
 public:
  QueueMetrics(const sdk::Host& host, const PartitionMetrics& of);
  ~QueueMetrics();
  void show(const QueueCounts& counts);

 private:
  Level delayed_, blocked_, deliverable_, cached_bytes_, unreadable_;
  std::shared_ptr<Highest> longest_key_queue_;  // shared by the partitions with these labels
  std::int64_t own_longest_ = 0;
};

}  // namespace muster::share
