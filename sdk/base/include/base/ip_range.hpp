// IP addresses and CIDR ranges. An IPv4 address equals its IPv4-mapped IPv6 form.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace muster::base {

struct IpAddress {
  std::array<std::uint8_t, 16> bytes{};

  // `raw` has 4 or 16 bytes in network order.
  [[nodiscard]] static IpAddress from_bytes(std::span<const std::uint8_t> raw);
  // Accepts only a literal, without brackets or a zone.
  [[nodiscard]] static std::optional<IpAddress> parse(std::string_view text);
  [[nodiscard]] bool is_v4() const;
  [[nodiscard]] std::string text() const;

  friend bool operator==(const IpAddress&, const IpAddress&) = default;
};

struct IpRange {
  IpAddress network;
  std::size_t host_bits = 0;  // the trailing bits that may differ from `network`

  // ADDRESS or ADDRESS/PREFIX_LENGTH.
  [[nodiscard]] static std::optional<IpRange> parse(std::string_view text);
  // An IPv6 range contains no IPv4 address.
  [[nodiscard]] bool contains(const IpAddress& address) const;
  [[nodiscard]] bool is_everything() const { return text().ends_with("/0"); }
  [[nodiscard]] std::string text() const;

  friend bool operator==(const IpRange&, const IpRange&) = default;
};

// Whether `host` is "localhost" or a loopback address. It asks no name server.
[[nodiscard]] bool is_loopback(std::string_view host);

}  // namespace muster::base
