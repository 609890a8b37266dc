// The kinds of Kafka request that the host treats specially, whichever plugin serves them. [pure]
#pragma once

#include <muster/protocol/apis.hpp>

namespace muster::host {

// The requests by which a member joins a group, whatever the group's type.
[[nodiscard]] constexpr bool is_membership_api(std::int16_t key) {
  return key == protocol::api::join_group || key == protocol::api::consumer_group_heartbeat ||
         key == protocol::api::share_group_heartbeat ||
         key == protocol::api::streams_group_heartbeat;
}

// The requests whose responses carry records.
[[nodiscard]] constexpr bool is_fetch_api(std::int16_t key) {
  return key == protocol::api::fetch || key == protocol::api::share_fetch;
}

// The requests that fetch or acknowledge records through a group.
[[nodiscard]] constexpr bool is_delivery_api(std::int16_t key) {
  return key == protocol::api::share_fetch || key == protocol::api::share_acknowledge;
}

}  // namespace muster::host
