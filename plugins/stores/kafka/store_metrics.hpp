// The metrics of the Kafka store. Only the store's thread may use them.
#pragma once

#include <array>
#include <chrono>
#include <utility>

#include <muster/sdk/host.hpp>

#include "log/settings.hpp"

namespace muster::kafka_store {

// A gauge that is set instead of added to.
class Level {
 public:
  explicit Level(sdk::Metric gauge) : gauge_(gauge) {}
  void set(double to) { gauge_.add(to - std::exchange(value_, to)); }

 private:
  sdk::Metric gauge_;
  double value_ = 0;
};

// The series of a Prometheus histogram. The metrics service has only counters and gauges, and its
// counters are integers, so the sum is a gauge.
class Durations {
 public:
  Durations(const sdk::Host& host, std::string_view name, std::string_view help)
      : sum_(host.gauge(sdk::text(name, "_sum"), help)),
        count_(host.counter(sdk::text(name, "_count"), help)) {
    for (std::size_t index = 0; index < buckets_.size(); ++index) {
      const std::string bound = index < bounds.size() ? sdk::text(bounds[index]) : "+Inf";
      buckets_[index] = host.counter(sdk::text(name, "_bucket"), help, "le=" + bound);
    }
  }

  void observe(std::chrono::duration<double> elapsed) const {
    sum_.add(elapsed.count());
    count_.add(1);
    for (std::size_t index = 0; index < buckets_.size(); ++index) {
      if (index == bounds.size() || elapsed.count() <= bounds[index]) buckets_[index].add(1);
    }
  }

 private:
  static constexpr std::array bounds{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,
                                     0.1,   0.25,   0.5,   1.0,  2.5,   10.0};

  sdk::Metric sum_, count_;
  std::array<sdk::Metric, bounds.size() + 1> buckets_;
};

struct StoreMetrics {
  explicit StoreMetrics(const sdk::Host& host)
      : commits(host, "muster_kafka_store_commit_seconds",
                "Time until a commit is durable in the state topic"),
        takes(host, "muster_kafka_store_take_seconds", "Time to claim a shard and read its log"),
        written_bytes(host.counter("muster_kafka_store_written_bytes_total",
                                   "Bytes written to the state topic")),
        trims(host.counter("muster_kafka_store_trims_total", "Finished trims of a shard's log")),
        repairs(host.counter("muster_kafka_store_repairs_total",
                             "Times that a shard was written again, because its log was harmed")),
        abandoned_repairs(host.counter("muster_kafka_store_repairs_abandoned_total",
                                       "Shards that moved before their harmed log was repaired")),
        expired_leases(host.counter("muster_kafka_store_leases_expired_total",
                                    "Times that a shard was closed, because its lease had ended")),
        repairing(host.gauge("muster_kafka_store_shards_at_risk",
                             "Shards whose state is only in this host's memory")),
        state_bytes(host.gauge("muster_kafka_store_state_bytes",
                               "Live keys and values in this host's shards")),
        log_bytes(
            host.gauge("muster_kafka_store_log_bytes",
                       "Bytes that a new owner of this host's shards would read, uncompressed")),
        unsafe_topic(host.gauge("muster_kafka_store_topic_unsafe",
                                "1 while the state topic has an unsafe setting")) {
    for (std::size_t cause = 0; cause < losses.size(); ++cause) {
      losses[cause] = host.counter("muster_kafka_store_shards_lost_total",
                                   "Shards that this host has lost, released or failed to take",
                                   sdk::label("cause", name(static_cast<LossCause>(cause))));
    }
  }

  Durations commits, takes;
  sdk::Metric written_bytes, trims, repairs, abandoned_repairs, expired_leases;
  Level repairing, state_bytes, log_bytes, unsafe_topic;
  std::array<sdk::Metric, static_cast<std::size_t>(LossCause::internal) + 1> losses;  // by cause
};

}  // namespace muster::kafka_store
