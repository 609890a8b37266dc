#include "net/addresses.hpp"

#include "config/listener_settings.hpp"

#include <base/ascii.hpp>
#include <base/descriptor.hpp>
#include <base/ip_range.hpp>

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <system_error>

namespace muster::host {
namespace {

std::string ip_text(const sockaddr* address, socklen_t size) {
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

std::expected<std::string, std::string> look_up_ip(const std::string& host, int flags) {
  addrinfo hints{};
  hints.ai_flags = flags;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), nullptr, &hints, &first); error != 0) {
    return std::unexpected("cannot resolve '" + host + "': " + ::gai_strerror(error));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  const addrinfo* chosen = first;
  while (chosen->ai_family != AF_INET && chosen->ai_next != nullptr) chosen = chosen->ai_next;
  if (chosen->ai_family != AF_INET) chosen = first;
  return ip_text(chosen->ai_addr, chosen->ai_addrlen);
}

// The canonical form of an IP literal, or an empty string for a name.
std::string ip_literal(const std::string& host) {
  constexpr std::string_view mapped = "::ffff:";
  const std::string ip = look_up_ip(host, AI_NUMERICHOST).value_or("");
  return ip.substr(ip.starts_with(mapped) ? mapped.size() : 0);
}

bool is_wildcard(const std::string& host) {
  const std::string ip = ip_literal(host);
  return ip == "0.0.0.0" || ip == "::";
}

bool names_a_host(const Address& address) {
  return !address.host.empty() && !is_wildcard(address.host);
}

// A socket on [::] accepts IPv4 as well.
bool covers_ip(const std::string& wide, const std::string& ip) {
  return wide == ip || wide == "::" || (wide == "0.0.0.0" && !ip.contains(':'));
}

// Returns errno, or 0 if it could be bound.
int bind_briefly(const std::string& ip, std::uint16_t port) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(ip.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) return EINVAL;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  const base::Descriptor socket(::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket.get() < 0) return errno;
  const int on = 1;
  (void)::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  return ::bind(socket.get(), found->ai_addr, found->ai_addrlen) == 0 ? 0 : errno;
}

}  // namespace

std::string host_and_port(const Address& address) {
  return (address.host.contains(':') ? "[" + address.host + "]" : address.host) + ":" +
         std::to_string(address.port);
}

std::expected<std::string, std::string> resolve_host(const std::string& host) {
  // A minimal container may have no hosts file.
  if (base::upper_case(host) == "LOCALHOST") return "127.0.0.1";
  return look_up_ip(host, 0);
}

std::vector<PortUse> configured_ports(const HostConfig& config) {
  std::vector<PortUse> ports;
  const auto add = [&](const std::string& user, const Address& address) {
    ports.push_back({user + " (" + host_and_port(address) + ")",
                     {resolve_host(address.host).value_or(""), address.port}});
  };
  for (const ListenerConfig& listener : config.listeners) {
    add("listener '" + listener.name + "'", listener.bind);
  }
  if (config.admin) add("the admin listener", *config.admin);
  return ports;
}

const PortUse* find_port_use(std::span<const PortUse> ports, const Address& address) {
  if (address.port == 0 || address.host.empty()) return nullptr;
  for (const PortUse& use : ports) {
    const std::string& ip = use.address.host;
    if (use.address.port != address.port || ip.empty()) continue;
    if (covers_ip(ip, address.host) || covers_ip(address.host, ip)) return &use;
  }
  return nullptr;
}

std::expected<void, std::string> check_ports(const HostConfig& config) {
  const std::vector<PortUse> ports = configured_ports(config);
  for (std::size_t i = 0; i < ports.size(); ++i) {
    if (const PortUse* earlier = find_port_use(std::span(ports).first(i), ports[i].address)) {
      return std::unexpected(earlier->user + " and " + ports[i].user + " cannot share a port");
    }
  }
  return {};
}

std::expected<Address, std::string> try_binding(const Address& address,
                                                std::vector<std::string>& warnings) {
  const std::string cannot = "cannot listen on " + host_and_port(address) + ": ";
  const auto ip = resolve_host(address.host);
  if (!ip) return std::unexpected(cannot + ip.error());
  const int error = bind_briefly(*ip, address.port);
  if (error == EADDRINUSE) {
    warnings.push_back(host_and_port(address) + " is in use now; a new host needs it to be free");
  } else if (error != 0) {
    return std::unexpected(cannot + std::generic_category().message(error));
  }
  return Address{*ip, address.port};
}

std::string machine_host() {
  std::array<char, NI_MAXHOST> name{};
  if (::gethostname(name.data(), name.size() - 1) == 0 && resolve_host(name.data())) {
    return name.data();
  }
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return "localhost";
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  for (const ifaddrs* at = first; at != nullptr; at = at->ifa_next) {
    const bool external = (at->ifa_flags & IFF_UP) != 0 && (at->ifa_flags & IFF_LOOPBACK) == 0;
    if (external && at->ifa_addr != nullptr && at->ifa_addr->sa_family == AF_INET) {
      return ip_text(at->ifa_addr, sizeof(sockaddr_in));
    }
  }
  return "localhost";
}

Address advertised_address(const ListenerConfig& config, const Address& bound,
                           std::string (*machine)()) {
  Address address = config.advertised;
  if (!names_a_host(address)) address.host = is_wildcard(bound.host) ? machine() : config.bind.host;
  if (address.port == 0) address.port = bound.port;
  return address;
}

std::expected<std::uint16_t, std::string> node_port(const ListenerConfig& config,
                                                    std::int32_t node) {
  const std::int64_t port = std::int64_t{config.bind.port} + 1 + node;
  bool reserved = false;
  for (const NodePortRange& range : config.node_ports) {
    const std::int32_t last_offset = range.last_node - range.first_node;
    if (node >= range.first_node && node <= range.last_node) {
      return static_cast<std::uint16_t>(range.first_port + (node - range.first_node));
    }
    reserved = reserved || (port >= range.first_port && port <= range.first_port + last_offset);
  }
  if (config.bind.port == 0) return std::uint16_t{0};
  const std::string rule = "the listener's port + 1 + the node id is " + std::to_string(port);
  if (port > UINT16_MAX) return std::unexpected(rule + ", which is not a valid port");
  if (reserved) return std::unexpected(rule + ", which node_ports gives to another node");
  return static_cast<std::uint16_t>(port);
}

std::expected<Address, std::string> advertised_node_address(const BoundListener& bootstrap,
                                                            std::uint16_t port) {
  // A bootstrap port that was chosen at random has no meaningful distance to another.
  const int shift =
      bootstrap.config.bind.port == 0 ? 0 : bootstrap.advertised.port - bootstrap.bound.port;
  const int advertised = port + shift;
  if (shift != 0 && (advertised < 1 || advertised > UINT16_MAX)) {
    return std::unexpected("port " + std::to_string(port) + " would be advertised as " +
                           std::to_string(advertised) + ", which is not a valid port");
  }
  return Address{bootstrap.advertised.host, static_cast<std::uint16_t>(advertised)};
}

std::vector<std::string> listener_warnings(std::span<const BoundListener> listeners) {
  std::vector<std::string> warnings;
  for (const BoundListener& listener : listeners) {
    const ListenerConfig& config = listener.config;
    const auto warn = [&](const std::string& text) {
      warnings.push_back("listener '" + config.name + "' " + text);
    };
    const std::string name = base::upper_case(config.name);
    const bool names_tls = name.contains("SSL") || name.contains("TLS");
    if ((names_tls && !config.uses_tls) || (name.contains("SASL") && !config.uses_sasl)) {
      const std::string what = config.uses_tls || config.uses_sasl
                                   ? "only " + listener_text(config, "security")
                                   : "plaintext without authentication";
      warn("serves " + what + " despite its name; set its 'security'");
    }
    if (config.uses_sasl && !config.uses_tls && !base::is_loopback(listener.bound.host)) {
      warn("uses SASL without TLS, so the network can read PLAIN passwords and all data");
    }
    if (std::ranges::any_of(config.proxy_protocol_from, &base::IpRange::is_everything) &&
        !base::is_loopback(listener.bound.host)) {
      warn(
          "accepts a PROXY header from every address, so whoever reaches its port can claim any "
          "address; list only the load balancers in proxy_protocol_from");
    }
    const std::string advertises = "advertises " + host_and_port(listener.advertised);
    const bool any_interface = is_wildcard(listener.bound.host);
    if (is_wildcard(config.advertised.host) || (any_interface && config.advertised.host.empty())) {
      warn(advertises +
           " because clients cannot connect to a wildcard address; set listener.advertised to "
           "choose the address");
    } else if (!any_interface && base::is_loopback(listener.bound.host) !=
                                     base::is_loopback(listener.advertised.host)) {
      warn(advertises + " but accepts connections only on " + host_and_port(listener.bound));
    }
    if (config.bind.port == 0 && config.advertised.port != 0) {
      warn(advertises + " but binds a random port");
    }
    const auto first =
        std::ranges::find(listeners, listener.advertised, &BoundListener::advertised);
    if (&*first != &listener) warn(advertises + ", and so does '" + first->config.name + "'");
  }
  return warnings;
}

}  // namespace muster::host
