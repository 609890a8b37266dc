// The partition of an internal topic that holds a group id or a transactional id.
#pragma once

#include <muster/protocol/java_string.hpp>

#include <cstdint>
#include <string_view>

namespace muster::protocol {

// Kafka's abs(String.hashCode) % partitions, where the absolute value of the smallest hash is 0.
inline std::uint32_t coordinator_partition(std::string_view key, std::uint32_t partitions) {
  const std::int32_t hash = java_hash(key);
  if (hash == INT32_MIN) return 0;
  return static_cast<std::uint32_t>(hash < 0 ? -hash : hash) % partitions;
}

}  // namespace muster::protocol
