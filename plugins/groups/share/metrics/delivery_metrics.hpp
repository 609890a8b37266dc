// Kafka's metrics of the delivery to share groups, under the names that its JMX exporter gives
// them. Each set lives as long as what it measures. [shard]
#pragma once

#include <array>
#include <cstdint>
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

// Of a share partition while it is held here.
struct PartitionMetrics {
  PartitionMetrics(const sdk::Host& host, std::string_view labels);

  Level in_flight_records;
  Level in_flight_batches;
  Samples batch_records;
  Samples fetch_lock_time_ms;
  sdk::OwnedMetric lock_timeouts;
  std::string own_labels;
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
  QueueMetrics(const sdk::Host& host, std::string_view labels);
  void show(const QueueCounts& counts);

 private:
  Level delayed_, blocked_, deliverable_, longest_key_queue_, cached_bytes_, unreadable_;
};

}  // namespace muster::share
