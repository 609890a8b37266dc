// Which of Kafka's APIs concern groups.
#pragma once

#include <muster/protocol/apis.hpp>

#include <cstdint>

namespace muster::protocol {

// Those of clients, without the APIs of the share coordinator.
constexpr bool is_share_group_api(std::int16_t key) {
  return (api::share_group_heartbeat <= key && key <= api::share_acknowledge) ||
         (api::describe_share_group_offsets <= key && key <= api::delete_share_group_offsets);
}

// Whether a client's request names the groups whose state it reads or changes.
constexpr bool names_groups(std::int16_t key) {
  switch (key) {
    case api::offset_commit:
    case api::offset_fetch:
    case api::join_group:
    case api::heartbeat:
    case api::leave_group:
    case api::sync_group:
    case api::describe_groups:
    case api::txn_offset_commit:
    case api::delete_groups:
    case api::offset_delete:
    case api::consumer_group_heartbeat:
    case api::consumer_group_describe:
    case api::streams_group_heartbeat:
    case api::streams_group_describe:
    case api::streams_group_topology_description_update: return true;
    default: return is_share_group_api(key);
  }
}

}  // namespace muster::protocol
