#include "metrics/topic_metrics.hpp"

#include <utility>

namespace muster::share {

TopicMetrics::Counts TopicMetrics::counts_of(std::string_view labels) const {
  const auto make = [&](std::string_view name, std::string_view help) {
    const std::string whole = sdk::text("kafka_server_brokertopicmetrics_", name, "requests_total");
    return Count{sdk::OwnedMetric(host_.counter(whole, help, labels))};
  };
  return {make("totalsharefetch", "Share fetches"),
          make("failedsharefetch", "Share fetches with a partition error"),
          make("totalshareacknowledgement", "Requests with acknowledgements"),
          make("failedshareacknowledgement", "Requests with failed acknowledgements")};
}

void TopicMetrics::count(Meter meter, const protocol::Uuid& topic_id,
                         const sdk::Metadata& metadata) {
  auto found = topics_.find(topic_id);
  if (found == topics_.end()) {
    const auto topic = metadata.by_id(sdk::Uuid{topic_id.bytes});
    if (!topic) return;
    found = topics_.emplace(topic_id, counts_of(sdk::label("topic", topic->name()))).first;
  }
  Count& own = found->second.at(std::to_underlying(meter));
  if (std::exchange(own.last_request, request_) == request_) return;
  own.metric.add(1);
  all_.at(std::to_underlying(meter)).metric.add(1);
}

}  // namespace muster::share
