// The host of an ACL, and the client address that it is compared with.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace muster::acls {

struct Address {
  std::array<std::uint8_t, 16> bytes{};  // An IPv4 address takes the first four.
  bool is_v6 = false;

  // Reads an IPv4 or IPv6 literal. As in Java, an IPv4-mapped address counts as IPv4.
  [[nodiscard]] static std::optional<Address> parse(std::string_view text);
  // The spelling of Java's InetAddress, which never abbreviates: "0:0:0:0:0:0:0:1".
  [[nodiscard]] std::string to_string() const;
};

class HostPattern {
 public:
  // `text` is "*", a CIDR range or the spelling of one address. As in Kafka, other text such as a
  // host name or "::1" is accepted and matches no client.
  explicit HostPattern(std::string_view text);

  // False if the text contains a slash but is no CIDR range.
  [[nodiscard]] bool is_valid() const { return range_ || !text_.contains('/'); }
  // `client_host` is a request's client host, such as "/127.0.0.1" or "/::1".
  [[nodiscard]] bool matches(std::string_view client_host) const;

 private:
  std::string text_;
  std::optional<Address> range_;
  unsigned prefix_bits_ = 0;
};

}  // namespace muster::acls
