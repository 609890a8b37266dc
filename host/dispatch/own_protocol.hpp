// What the host's own group protocols (group configs, feature levels) have in common: what they are
// made of, and the part of their tables that is the same. Owner: host/dispatch.
#pragma once

#include "config/options.hpp"
#include "dispatch/node_configs.hpp"
#include "dispatch/option_validation.hpp"

#include <muster/abi/group_protocol.h>
#include <muster/abi/host.h>
#include <muster/abi/rollout.h>

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

namespace muster::host {

class MeterBoard;

// A service that only the host's own protocols see. `create` fetches it by its id, so that tables
// stay constants and two hosts in one process do not meet.
#define MUSTER_SERVICE_HOST_OPTIONS "muster.host.options/1"
struct HostOptionsService {
  std::uint32_t struct_size;
  Options* options;
  std::int32_t node_id;
  const NodeConfigs* node_configs = nullptr;
  // Called in the turn of a loaded shard after the configs of one of its groups changed.
  std::function<void(std::string_view group)> group_changed{};
  StartValidation start_validation{};  // empty: no plugin validates
  bool relays = false;                 // the broker has MUSTER_BROKER_RELAYS
  bool copies_configs = false;         // from that broker's upstream
  // Asks a group that exists whether it takes a valid change. Empty: every group does.
  StartValidation check_swap{};
  MeterBoard* meter_board = nullptr;
};

// The `self` of such a protocol.
struct OwnProtocol {
  const HostOptionsService* service = nullptr;
  const muster_authorize_v1* authorize = nullptr;  // nullptr: everything is allowed
  const muster_log_v1* log = nullptr;              // nullptr: nobody listens
  const muster_rollout_v1* rollout = nullptr;      // nullptr: there is no other host
};

// Every version of the API, by default as an API of resources that this protocol creates.
template <class Request>
constexpr muster_api_claim own_claim(
    decltype(muster_api_claim::scope) scope = MUSTER_SCOPE_RESOURCE) {
  return {Request::api_key,
          Request::min_version,
          Request::max_version,
          Request::first_flexible_version,
          scope,
          1};
}

// A table of the shard space "groups" that makes and destroys OwnProtocols; the slots that do
// something are still to be set. What the spans point to must outlive it.
[[nodiscard]] muster_group_protocol_v1 own_protocol_table(std::span<const muster_api_claim> apis,
                                                          std::span<const muster_type_claim> types);

}  // namespace muster::host
