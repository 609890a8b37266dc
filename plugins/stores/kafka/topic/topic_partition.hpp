// The partitions of a state topic, as the shards' logs use them. Each call goes to the leader, and
// each failure makes the topic look its leaders up again. Only the cluster's thread may use this.
#pragma once

#include <span>

#include "log/partition.hpp"
#include "topic/state_topic.hpp"

namespace muster::kafka_store {

[[nodiscard]] std::shared_ptr<Partition> open_partition(StateTopic& topic, std::uint32_t index);

struct PartitionOffset {
  std::uint32_t partition = 0;
  std::expected<std::int64_t, PartitionError> offset;
};
using OffsetsListed = std::move_only_function<void(std::vector<PartitionOffset>)>;

// One ListOffsets request for `partitions`, which must have the same leader and not be empty.
// `done` gets a result for each, in their order.
void list_offsets(StateTopic& topic, std::span<const std::uint32_t> partitions,
                  Partition::Edge edge, OffsetsListed done);

}  // namespace muster::kafka_store
