// Parses the header with which a load balancer names its client: HAProxy's PROXY protocol, in
// versions 1 and 2.
#pragma once

#include <base/ip_range.hpp>

#include <expected>

namespace muster::host {

inline constexpr std::size_t proxy_signature_bytes_max = 12;
inline constexpr std::string_view untrusted_proxy_header =
    "the client sent a PROXY header, but its address is not in the listener's proxy_protocol_from";

struct ProxyHeader {
  std::size_t size = 0;
  // Empty for a connection of the balancer itself, and for a client that does not use TCP.
  std::optional<base::IpAddress> source;

  friend bool operator==(const ProxyHeader&, const ProxyHeader&) = default;
};

// Whether `bytes` start with the whole signature of either version.
[[nodiscard]] bool has_proxy_signature(std::span<const std::uint8_t> bytes);

// Reads the header at the start of `bytes`. An empty result means that more must arrive, and that
// all of `bytes` belong to the header. An error is a fixed text for the log.
[[nodiscard]] std::expected<std::optional<ProxyHeader>, std::string_view> parse_proxy_header(
    std::span<const std::uint8_t> bytes);

}  // namespace muster::host
