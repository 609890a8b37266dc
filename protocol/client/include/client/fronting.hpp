// A fronted broker advertises an address of Muster's gateway. These functions name the real
// addresses of such brokers, and find out who responds at an address.
#pragma once

#include <client/settings.hpp>
#include <client/socket.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace muster::client {

using RealAddresses = std::map<std::int32_t, Address>;  // by node id

// Adds "NODE=HOST:PORT". Refuses a node or an address that is there already.
[[nodiscard]] Result<void> add_real_address(RealAddresses& addresses, std::string_view entry);

// A gateway responds to ApiVersions from this client id by itself, and lists the first feature. At
// a fronted node's address it lists the other two as well, each followed by its value.
inline constexpr std::string_view gateway_client_id = "muster-gateway";
inline constexpr std::string_view gateway_feature = "muster.gateway";
inline constexpr std::string_view fronted_node_feature = "muster.fronted.node=";
inline constexpr std::string_view fronted_bootstrap_feature = "muster.fronted.bootstrap=";

struct ServerRole {
  bool is_gateway = false;
  std::string fronted_node{};  // the id, if the address is a fronted node's
  std::string bootstrap{};     // then also the gateway's bootstrap address
};

// Connects as Connection::open does, but does not log in.
[[nodiscard]] Result<ServerRole> ask_role(const Address& address, ClientSettings settings,
                                          std::chrono::milliseconds timeout,
                                          const TlsContext* tls = nullptr);

// Whether a client that verifies host names accepts this DER certificate for `host`.
[[nodiscard]] bool certificate_covers(std::string_view der, const std::string& host);

}  // namespace muster::client
