// What members tell each other for interactive queries: which partitions the instance behind an
// endpoint has. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "membership/member.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

struct PartitionsOfTopic {
  std::string topic;
  std::vector<std::int32_t> partitions;  // ascending, at least one

  friend bool operator==(const PartitionsOfTopic&, const PartitionsOfTopic&) = default;
};

struct EndpointPartitions {
  UserEndpoint endpoint;
  std::vector<PartitionsOfTopic> active;
  std::vector<PartitionsOfTopic> standby;  // and warm-up

  friend bool operator==(const EndpointPartitions&, const EndpointPartitions&) = default;
};

// A task reads partition p of each source topic that has one.
std::vector<PartitionsOfTopic> input_partitions(const Tasks& tasks,
                                                const ConfiguredTopology& topology,
                                                const PartitionCounts& existing);

// Nothing: the member has no endpoint.
std::optional<EndpointPartitions> partitions_at_endpoint(const Member& member,
                                                         const ConfiguredTopology& topology,
                                                         const PartitionCounts& existing);

// Lists every input partition as active exactly once, because clients count those to find a key's
// partition. What no endpoint serves is listed under `unavailable:0`. Threads share one entry,
// since Kafka Streams 4.2 reads only an endpoint's last. Empty if no member has an endpoint.
std::vector<EndpointPartitions> routing_table(std::span<const Member* const> members,
                                              const ConfiguredTopology& topology,
                                              const PartitionCounts& existing);

}  // namespace muster::streams
