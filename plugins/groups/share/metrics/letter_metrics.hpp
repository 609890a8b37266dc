// Kafka's metrics of dead letters, under the names that its JMX exporter gives them. A group has
// them from its first dead letter on. Any thread.
#pragma once

#include <muster/sdk/host.hpp>

#include <cstdint>
#include <string_view>

namespace muster::share {

inline void count_letters(const sdk::Host& host, std::string_view group, std::int64_t records) {
  host.counter("kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count",
               "Records written to dead-letter topics", sdk::label("group", group))
      .add(static_cast<double>(records));
}

inline void count_letter_request(const sdk::Host& host, std::string_view group) {
  host.counter("kafka_server_sharegroupmetrics_deadletterqueuetotalproducerequests_total",
               "Batches sent to dead-letter topics", sdk::label("group", group))
      .add(1);
}

inline void count_failed_letter_request(const sdk::Host& host, std::string_view group) {
  host.counter("kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequests_total",
               "Batches that could not be written to dead-letter topics",
               sdk::label("group", group))
      .add(1);
}

}  // namespace muster::share
