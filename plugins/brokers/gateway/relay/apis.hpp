// The APIs and versions that the gateway may relay. Clients are offered those that the upstream has
// too. See docs/decisions/relayed-versions.md.
#pragma once

#include <muster/abi/request.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/group_apis.hpp>

namespace muster::gateway {

// The APIs of Kafka 4.4 for clients, ascending by key. `all_apis` lacks those of telemetry, which a
// broker offers only if it has a receiver.
inline std::vector<protocol::ApiInfo> known_apis() {
  std::vector<protocol::ApiInfo> apis{
      {protocol::api::get_telemetry_subscriptions, "GetTelemetrySubscriptions", 0, 0, 0},
      {protocol::api::push_telemetry, "PushTelemetry", 0, 0, 0}};
  apis.insert(apis.end(), protocol::all_apis().begin(), protocol::all_apis().end());
  std::ranges::sort(apis, {}, &protocol::ApiInfo::key);
  return apis;
}

// Whether the API reads or changes what a group coordinator or share coordinator keeps.
constexpr bool is_group_api(std::int16_t key) {
  namespace api = protocol::api;
  return protocol::names_groups(key) || key == api::list_groups ||
         (api::initialize_share_group_state <= key && key <= api::read_share_group_state_summary);
}

// Ascending by key. Each range starts at 0, since only the upstream knows its oldest version.
// The SDK needs a constant size. Before raising it, check the new API for addresses and groups.
inline const std::array<muster_api_claim, 53> relayed_apis = [] {
  std::remove_const_t<decltype(relayed_apis)> claims{};
  std::size_t count = 0;
  for (const protocol::ApiInfo& api : known_apis()) {
    // Version 0 of these keeps offsets in ZooKeeper, without a coordinator.
    const bool has_zookeeper_version =
        api.key == protocol::api::offset_commit || api.key == protocol::api::offset_fetch;
    if (is_group_api(api.key) && !has_zookeeper_version) continue;
    claims.at(count++) = {api.key,
                          0,
                          has_zookeeper_version ? std::int16_t{0} : api.max_version,
                          api.first_flexible_version,
                          MUSTER_SCOPE_BROKER,
                          0};
  }
  return claims;
}();

// Returns null if no version of the API is relayed.
inline const muster_api_claim* relayed_api(std::int16_t key) {
  const auto* const found = std::ranges::lower_bound(relayed_apis, key, {}, &muster_api_claim::key);
  return found == relayed_apis.end() || found->key != key ? nullptr : found;
}

// The host also passes on the requests of groups that the upstream coordinates.
inline bool can_relay(std::int16_t key) {
  return relayed_api(key) != nullptr || protocol::names_groups(key);
}

// Requires `can_relay`.
inline std::int16_t first_flexible_of(std::int16_t key) {
  const muster_api_claim* const claim = relayed_api(key);
  return claim != nullptr ? claim->first_flexible : protocol::find_api(key)->first_flexible_version;
}

// Lists what an ApiVersions response offers to clients and Muster does not know, or returns an
// empty string. The gaps between the known keys are the APIs of brokers and controllers.
template <class ApiVersion>
std::string unknown_versions(const std::vector<ApiVersion>& offered) {
  const std::vector<protocol::ApiInfo> known = known_apis();
  std::string list;
  const auto add = [&](const std::string& what) { list += (list.empty() ? "" : ", ") + what; };
  for (const ApiVersion& api : offered) {
    const auto ours = std::ranges::find(known, api.api_key, &protocol::ApiInfo::key);
    if (api.api_key > known.back().key) {
      add("API " + std::to_string(api.api_key));
    } else if (ours != known.end() && api.max_version > ours->max_version) {
      add(std::string(ours->name) + " above version " + std::to_string(ours->max_version));
    }
  }
  return list;
}

constexpr bool is_sasl_api(std::int16_t key) {
  return key == protocol::api::sasl_handshake || key == protocol::api::sasl_authenticate;
}

}  // namespace muster::gateway
