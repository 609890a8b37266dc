// The host of an ACL, and the client address that it is compared with.
#pragma once

#include <base/ip_range.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace muster::acls {

// The spelling of Java's InetAddress, which never abbreviates: "0:0:0:0:0:0:0:1".
[[nodiscard]] std::string java_spelling(const base::IpAddress& address);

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
  std::optional<base::IpRange> range_;
};

}  // namespace muster::acls
