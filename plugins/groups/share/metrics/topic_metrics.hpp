// Kafka's counts of share requests by topic. A topic has them from its first request until it is
// deleted. Owner: the shard; no state of it. [shard]
#pragma once

#include <muster/sdk/host.hpp>
#include <muster/sdk/metadata.hpp>

#include <array>
#include <cstdint>
#include <map>

#include "topic_partition.hpp"

namespace muster::share {

class TopicMetrics {
 public:
  enum class Meter : std::uint8_t { fetch, failed_fetch, acknowledgement, failed_acknowledgement };

  explicit TopicMetrics(const sdk::Host& host) : host_(host), all_(counts_of({})) {}

  // From here to the next one a topic counts once for each meter, whatever its partitions.
  void begin_request() { ++request_; }
  // Topics that there are not do not count.
  void count(Meter meter, const protocol::Uuid& topic_id, const sdk::Metadata& metadata);
  void forget(const protocol::Uuid& topic_id) { topics_.erase(topic_id); }

 private:
  struct Count {
    sdk::OwnedMetric metric;
    std::uint64_t last_request = 0;
  };
  using Counts = std::array<Count, 4>;  // by meter

  [[nodiscard]] Counts counts_of(std::string_view labels) const;

  const sdk::Host& host_;
  Counts all_;
  std::map<protocol::Uuid, Counts> topics_;
  std::uint64_t request_ = 0;
};

}  // namespace muster::share
