// muster.coordinators/1 in C++.
#pragma once

#include <muster/abi/coordinators.h>

#include <cstdint>
#include <string_view>

#include <muster/sdk/host.hpp>

namespace muster::sdk {

struct Coordinator {
  std::int32_t key_type = 0;
  std::string_view topic;
  std::uint32_t partitions = 0;  // 0 means one for each shard
  bool is_compacted = true;
};

inline constexpr Coordinator group_coordinator{0, "__consumer_offsets"};
inline constexpr Coordinator transaction_coordinator{1, "__transaction_state"};
// Updates of share state add up under one key, so compaction would lose all but the last.
constexpr Coordinator share_coordinator(std::uint32_t partitions) {
  return {2, "__share_group_state", partitions, false};
}

// Call it in the constructor of a group protocol.
inline void declare_coordinator(const Host& host, const Coordinator& coordinator) {
  const auto* service = host.service<muster_coordinators_v1>(MUSTER_SERVICE_COORDINATORS);
  if (service == nullptr) return;
  const muster_coordinator declared{sizeof declared, coordinator.key_type,
                                    to_str(coordinator.topic), coordinator.partitions,
                                    coordinator.is_compacted ? MUSTER_COORDINATOR_COMPACTED : 0U};
  offered(service, &muster_coordinators_v1::declare)(service->self, &declared);
}

}  // namespace muster::sdk
