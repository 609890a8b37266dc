// Resolves listener addresses, chooses what to advertise and finds misleading listener settings.
//
// Threads: [control]. Resolving a name may block.
#pragma once

#include "config/host_config.hpp"

#include <expected>
#include <span>
#include <string>
#include <vector>

namespace muster::host {

// HOST:PORT, with an IPv6 address in brackets.
[[nodiscard]] std::string host_and_port(const Address& address);

// The IP address of a name or literal. Like Kafka, it prefers IPv4.
[[nodiscard]] std::expected<std::string, std::string> resolve_host(const std::string& host);

// This machine's host name if it resolves, otherwise the IPv4 address of one of its interfaces.
[[nodiscard]] std::string machine_host();

// An address that is taken, and a phrase that names its user.
struct PortUse {
  std::string user;
  Address address;
};

// The addresses of the listeners and the admin listener, with host names resolved where possible.
[[nodiscard]] std::vector<PortUse> configured_ports(const HostConfig& config);
// The entry that keeps `address`, whose host is an IP address, from being bound, or null.
[[nodiscard]] const PortUse* find_port_use(std::span<const PortUse> ports, const Address& address);

// Fails if two listeners, the admin listener included, need the same port.
[[nodiscard]] std::expected<void, std::string> check_ports(const HostConfig& config);

// Binds `address` for a moment without listening, which does not disturb a host that listens there.
// A port in use is only a warning, because the host that is to be replaced may hold it.
[[nodiscard]] std::expected<Address, std::string> try_binding(const Address& address,
                                                              std::vector<std::string>& warnings);

struct BoundListener {
  ListenerConfig config;
  Address bound;  // the IP address and the actual port
  Address advertised;
};

// The address to give to clients, which is never a wildcard: `machine` supplies the replacement.
[[nodiscard]] Address advertised_address(const ListenerConfig& config, const Address& bound,
                                         std::string (*machine)() = machine_host);

// The port to bind for an upstream node, where 0 means any. An error says why there is none.
[[nodiscard]] std::expected<std::uint16_t, std::string> node_port(const ListenerConfig& config,
                                                                  std::int32_t node);

// What to advertise for a node's bound `port`: it keeps its distance from the bootstrap port.
[[nodiscard]] std::expected<Address, std::string> advertised_node_address(
    const BoundListener& bootstrap, std::uint16_t port);

// One message for each setting that probably does not do what its author expects.
[[nodiscard]] std::vector<std::string> listener_warnings(std::span<const BoundListener> listeners);

}  // namespace muster::host
