#include "net/proxy_header.hpp"

#include <algorithm>
#include <charconv>
#include <memory>

namespace muster::host {
namespace {

using ParsedProxyHeader = std::expected<std::optional<ProxyHeader>, std::string_view>;

constexpr std::string_view proxy_v1_signature = "PROXY ";
constexpr std::string_view proxy_v2_signature{"\r\n\r\n\0\r\nQUIT\n", proxy_signature_bytes_max};
constexpr std::size_t proxy_v1_bytes_max = 107;
constexpr std::size_t proxy_v2_fixed_bytes = 16;

std::string_view header_text(std::span<const std::uint8_t> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

bool is_port_number(std::string_view word) {
  std::uint16_t port = 0;
  const char* const end = std::to_address(word.end());
  const auto [stop, error] = std::from_chars(std::to_address(word.begin()), end, port);
  return error == std::errc{} && stop == end;
}

// PROXY FAMILY SOURCE DESTINATION SOURCE_PORT DESTINATION_PORT
ParsedProxyHeader parse_proxy_v1(std::string_view text) {
  constexpr std::string_view malformed = "the PROXY header of version 1 is malformed";
  const std::size_t end = text.substr(0, proxy_v1_bytes_max).find("\r\n");
  if (end == std::string_view::npos) {
    if (text.size() < proxy_v1_bytes_max) return std::nullopt;
    return std::unexpected(malformed);
  }
  std::string_view rest = text.substr(0, end).substr(proxy_v1_signature.size());
  const auto next_word = [&rest] {
    const std::string_view word = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(word.size() + 1, rest.size()));
    return word;
  };
  const std::string_view family = next_word();
  if (family == "UNKNOWN") return ProxyHeader{end + 2, std::nullopt};
  const auto next_address = [&] {
    const std::string_view word = next_word();
    return family == (word.contains(':') ? "TCP6" : "TCP4") ? base::IpAddress::parse(word)
                                                            : std::nullopt;
  };
  const auto source = next_address();
  if (!source || !next_address() || !is_port_number(next_word()) || !is_port_number(rest)) {
    return std::unexpected(malformed);
  }
  return ProxyHeader{end + 2, source};
}

// The signature, version and command, family and transport, a length, the addresses and ports, and
// optional fields, which are skipped.
ParsedProxyHeader parse_proxy_v2(std::span<const std::uint8_t> bytes) {
  constexpr std::string_view malformed = "the PROXY header of version 2 is malformed";
  constexpr std::uint8_t local_command = 0x20;
  constexpr std::uint8_t proxy_command = 0x21;
  constexpr std::uint8_t tcp_over_v4 = 0x11;
  constexpr std::uint8_t tcp_over_v6 = 0x21;
  if (bytes.size() < proxy_v2_fixed_bytes) return std::nullopt;
  const std::uint8_t command = bytes[12];
  const std::uint8_t protocol = command == local_command ? std::uint8_t{0} : bytes[13];
  const std::size_t length = std::size_t{bytes[14]} << 8 | bytes[15];
  const std::size_t address_bytes = protocol == tcp_over_v4 ? 4 : protocol == tcp_over_v6 ? 16 : 0;
  if ((command != local_command && command != proxy_command) || protocol >> 4 > 3 ||
      (protocol & 0xf) > 2 || (address_bytes != 0 && length < 2 * address_bytes + 4)) {
    return std::unexpected(malformed);
  }
  ProxyHeader header{proxy_v2_fixed_bytes + length, std::nullopt};
  if (bytes.size() < header.size) return std::nullopt;
  if (address_bytes != 0) {
    header.source = base::IpAddress::from_bytes(bytes.subspan(proxy_v2_fixed_bytes, address_bytes));
  }
  return header;
}

}  // namespace

bool has_proxy_signature(std::span<const std::uint8_t> bytes) {
  const std::string_view text = header_text(bytes);
  return text.starts_with(proxy_v1_signature) || text.starts_with(proxy_v2_signature);
}

ParsedProxyHeader parse_proxy_header(std::span<const std::uint8_t> bytes) {
  const std::string_view text = header_text(bytes);
  if (text.starts_with(proxy_v1_signature)) return parse_proxy_v1(text);
  if (text.starts_with(proxy_v2_signature)) return parse_proxy_v2(bytes);
  if (proxy_v1_signature.starts_with(text) || proxy_v2_signature.starts_with(text)) {
    return std::nullopt;
  }
  return std::unexpected(
      "the connection has no PROXY header, although its address is in proxy_protocol_from; enable "
      "the PROXY protocol on the load balancer, or give direct clients another listener");
}

}  // namespace muster::host
