// Addresses, name resolution and TCP connects.
#pragma once

#include <base/descriptor.hpp>
#include <client/failure.hpp>

#include <array>
#include <chrono>
#include <compare>
#include <cstdint>
#include <stop_token>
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
// Makes TCP drop the connection once data has gone unacknowledged for `limit`, also after a close.
void limit_retransmission(int descriptor, std::chrono::milliseconds limit);

// For callers that block. A request to stop has the effect of a timeout.
// Waits until the socket is writable, or else readable.
[[nodiscard]] bool ready_before(int descriptor, bool writable,
                                std::chrono::steady_clock::time_point until,
                                const std::stop_token& stop = {});
// Tries each IP address of the host.
[[nodiscard]] Result<Descriptor> connect_within(const Address& address,
                                                std::chrono::milliseconds timeout,
                                                const std::stop_token& stop = {});
[[nodiscard]] std::unexpected<Failure> no_response(const std::string& peer,
                                                   std::chrono::milliseconds timeout);

}  // namespace muster::client
