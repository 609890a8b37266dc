// Kafka's kinds of coordinator, as FindCoordinator names them, and their internal topics. Values;
// [any]
#pragma once

#include "runtime/ports.hpp"

#include <functional>

namespace muster::host {

// Key types of FindCoordinator.
inline constexpr std::int8_t group_key_type = 0;
inline constexpr std::int8_t transaction_key_type = 1;
inline constexpr std::int8_t share_key_type = 2;

struct CoordinatorKind {
  std::int8_t key_type;
  std::string space;  // that serves it
  std::uint32_t shards;
  std::string topic;
  std::uint32_t partitions;  // of the topic, when it is made
  bool is_compacted = true;

  friend bool operator==(const CoordinatorKind&, const CoordinatorKind&) = default;
};

// In the host's name. `done`, on any thread: whether the topic exists now.
void create_topic_of(const CoordinatorKind& kind, Caller& caller, std::function<void(bool)> done);

}  // namespace muster::host
