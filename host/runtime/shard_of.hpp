// Kafka's way from an id to a partition: abs(String.hashCode) % n. [pure]
#pragma once

#include <muster/protocol/coordinator_partition.hpp>

namespace muster::host {

inline std::uint32_t shard_of(std::string_view key, std::uint32_t shards) {
  return protocol::coordinator_partition(key, shards);
}

}  // namespace muster::host
