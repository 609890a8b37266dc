#include "net/addresses.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <memory>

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

std::string upper_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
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

bool is_loopback(const std::string& host) {
  const std::string ip = ip_literal(host);
  return ip.starts_with("127.") || ip == "::1" || upper_case(host) == "LOCALHOST";
}

bool names_a_host(const Address& address) {
  return !address.host.empty() && !is_wildcard(address.host);
}

}  // namespace

std::string host_and_port(const Address& address) {
  return (address.host.contains(':') ? "[" + address.host + "]" : address.host) + ":" +
         std::to_string(address.port);
}

std::expected<std::string, std::string> resolve_host(const std::string& host) {
  // A minimal container may have no hosts file.
  if (upper_case(host) == "LOCALHOST") return "127.0.0.1";
  return look_up_ip(host, 0);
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

std::vector<std::string> listener_warnings(std::span<const BoundListener> listeners) {
  std::vector<std::string> warnings;
  for (const BoundListener& listener : listeners) {
    const ListenerConfig& config = listener.config;
    const auto warn = [&](const std::string& text) {
      warnings.push_back("listener '" + config.name + "' " + text);
    };
    const std::string name = upper_case(config.name);
    if (name.contains("SSL") || name.contains("TLS") || name.contains("SASL")) {
      warn("serves plaintext without authentication despite its name: Muster has no TLS or SASL");
    }
    const std::string advertises = "advertises " + host_and_port(listener.advertised);
    const bool any_interface = is_wildcard(listener.bound.host);
    if (is_wildcard(config.advertised.host) || (any_interface && config.advertised.host.empty())) {
      warn(advertises +
           " because clients cannot connect to a wildcard address; set listener.advertised to "
           "choose the address");
    } else if (!any_interface &&
               is_loopback(listener.bound.host) != is_loopback(listener.advertised.host)) {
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
