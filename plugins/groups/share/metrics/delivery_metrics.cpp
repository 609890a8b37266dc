#include "metrics/delivery_metrics.hpp"

namespace muster::share {
namespace {

std::string of_groups(std::string_view name) {
  return sdk::text("kafka_server_sharegroupmetrics_", name);
}
std::string of_sessions(std::string_view name) {
  return sdk::text("kafka_server_sharesessioncache_", name);
}
std::string of_partitions(std::string_view name) {
  return sdk::text("kafka_server_sharepartitionmetrics_", name);
}

sdk::Metric acknowledgements(const sdk::Host& host, std::string_view type) {
  return host.counter(of_groups("recordacknowledgements_total"),
                      "Records acknowledged by share group members", sdk::label("ackType", type));
}

}  // namespace

DeliveryMetrics::DeliveryMetrics(const sdk::Host& host)
    : acknowledged{acknowledgements(host, "Accept"), acknowledgements(host, "Release"),
                   acknowledgements(host, "Reject"), acknowledgements(host, "Renew")},
      load_time_ms(host, of_groups("partitionloadtimems"), "Time taken to load a share partition"),
      sessions(host.gauge(of_sessions("sharesessionscount"), "Open share sessions")),
      session_partitions(
          host.gauge(of_sessions("sharepartitionscount"), "Partitions of all share sessions")),
      evictions(host.counter(of_sessions("sharesessionevictions_total"),
                             "Share sessions evicted because their connection closed")),
      expired_fetches(host.counter("kafka_server_delayedsharefetchmetrics_expires_total",
                                   "Share fetches that expired while waiting")) {}

void DeliveryMetrics::count_acknowledged(std::int8_t type, double records) const {
  if (type > 0) acknowledged.at(static_cast<std::size_t>(type - 1)).add(records);
}

GroupMetrics::GroupMetrics(const sdk::Host& host, std::string_view labels)
    : fetch_ratio_percent(host, of_groups("requesttopicpartitionsfetchratio"),
                          "Percentage of its requested partitions that a share fetch acquired",
                          labels),
      acquire_time_ms(host, of_groups("topicpartitionsacquiretimems"),
                      "Time a share fetch waited to acquire any of its partitions", labels) {}

PartitionMetrics::PartitionMetrics(const sdk::Host& host, PartitionSeries& series,
                                   std::string_view group, std::string_view topic,
                                   std::int32_t partition)
    : group_series(series),
      has_own_labels(series.labelled < PartitionSeries::max_labelled),
      labels(sdk::text(sdk::label("group", group), ',',
                       has_own_labels
                           ? sdk::text(sdk::label("topic", topic), ",partition=", partition)
                           : "topic=(others),partition=(others)")),
      in_flight_records(host.gauge(of_partitions("inflightmessagecount"),
                                   "In-flight records between the start and end offsets", labels)),
      in_flight_batches(host.gauge(of_partitions("inflightbatchcount"),
                                   "In-flight batches between the start and end offsets", labels)),
      batch_records(host, of_partitions("inflightbatchmessagecount"),
                    "Records per new in-flight batch", labels),
      fetch_lock_time_ms(host, of_partitions("fetchlocktimems"),
                         "Time for which a share fetch held the partition's fetch lock", labels),
      lock_timeouts(host.counter(of_partitions("acquisitionlocktimeout_total"),
                                 "Records whose acquisition lock expired", labels)) {
  if (has_own_labels) ++group_series.labelled;
}

PartitionMetrics::~PartitionMetrics() {
  if (has_own_labels) --group_series.labelled;
}

QueueMetrics::QueueMetrics(const sdk::Host& host, const PartitionMetrics& of)
    : delayed_(host.gauge("muster_share_delayed_records",
                          "Released records that wait for their retry delay", of.labels)),
      blocked_(host.gauge("muster_share_blocked_records",
                          "Records that wait for an earlier record of their key", of.labels)),
      deliverable_(host.gauge("muster_share_deliverable_records",
                              "Records in flight that wait only for a consumer", of.labels)),
      cached_bytes_(host.gauge("muster_share_ordering_cached_bytes",
                               "Memory of the records that are held for order by key", of.labels)),
      unreadable_(host.gauge("muster_share_partition_unreadable",
                             "1 if an ordered partition cannot be read or decoded", of.labels)) {
  std::weak_ptr<Highest>& of_others = of.group_series.longest_key_queue_of_others;
  if (!of.has_own_labels) longest_key_queue_ = of_others.lock();
  if (longest_key_queue_) return;
  longest_key_queue_ = std::make_shared<Highest>(
      host.gauge("muster_share_longest_key_queue_records",
                 "The most unsettled records in flight that have one key", of.labels));
  if (!of.has_own_labels) of_others = longest_key_queue_;
}

QueueMetrics::~QueueMetrics() { longest_key_queue_->replace(own_longest_, 0); }

void QueueMetrics::show(const QueueCounts& counts) {
  delayed_.set(counts.delayed);
  blocked_.set(counts.blocked);
  deliverable_.set(counts.deliverable);
  longest_key_queue_->replace(std::exchange(own_longest_, counts.longest_key_queue),
                              counts.longest_key_queue);
  cached_bytes_.set(counts.cached_bytes);
  unreadable_.set(counts.is_unreadable ? 1 : 0);
}

}  // namespace muster::share
