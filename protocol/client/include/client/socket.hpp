// Addresses, name resolution and non-blocking TCP connects.
#pragma once

#include <base/descriptor.hpp>
#include <client/failure.hpp>

#include <array>
#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

namespace muster::client {

struct Address {
  std::string host;  // a name or an IP address, without brackets
  std::uint16_t port = 0;

  [[nodiscard]] std::string text() const;  // "kafka1:9092", "[::1]:9092"
  friend std::strong_ordering operator<=>(const Address&, const Address&) = default;
};

// Parses "host:port" or "[v6]:port". A prefix such as "PLAINTEXT://" is ignored, as in Kafka.
[[nodiscard]] Result<Address> parse_address(std::string_view text);

// A resolved address: the bytes of a sockaddr.
struct Endpoint {
  alignas(8) std::array<std::uint8_t, 128> storage{};
  std::uint32_t size = 0;
};

// Blocks while the system's resolver runs. On success there is at least one endpoint.
[[nodiscard]] Result<std::vector<Endpoint>> resolve(const Address& address);

using base::Descriptor;

// Opens a non-blocking socket with TCP_NODELAY and keep-alive and starts to connect it. Wait until
// it is writable, then call finish_connect. `address` only names the peer in a failure.
[[nodiscard]] Result<Descriptor> start_connect(const Endpoint& endpoint, const Address& address);
[[nodiscard]] Result<void> finish_connect(int descriptor, const Address& address);

}  // namespace muster::client
