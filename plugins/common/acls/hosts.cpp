#include <acls/hosts.hpp>

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

#include <acls/binding.hpp>

namespace muster::acls {
namespace {

std::optional<unsigned> parse_decimal(std::string_view text, std::size_t digits, unsigned max) {
  unsigned value = 0;
  const char* const end = std::to_address(text.end());
  const auto [stop, error] = std::from_chars(std::to_address(text.begin()), end, value);
  if (error != std::errc{} || stop != end || text.size() > digits || value > max) return {};
  return value;
}

// Unlike inet_pton, Kafka accepts leading zeros.
std::optional<Address> parse_v4(std::string_view text) {
  Address address;
  for (std::size_t i = 0; i < 4; ++i) {
    const std::size_t end = i < 3 ? text.find('.') : text.size();
    if (end == std::string_view::npos) return std::nullopt;
    const auto part = parse_decimal(text.substr(0, end), 3, 255);
    if (!part) return std::nullopt;
    address.bytes[i] = static_cast<std::uint8_t>(*part);
    if (i < 3) text.remove_prefix(end + 1);
  }
  return address;
}

bool share_prefix(const Address& a, const Address& b, unsigned bits) {
  const unsigned whole = bits / 8;
  if (!std::equal(a.bytes.begin(), a.bytes.begin() + whole, b.bytes.begin())) return false;
  return bits % 8 == 0 || ((a.bytes[whole] ^ b.bytes[whole]) >> (8 - bits % 8)) == 0;
}

}  // namespace

std::optional<Address> Address::parse(std::string_view text) {
  if (!text.contains(':')) return parse_v4(text);
  Address address{.is_v6 = true};
  if (text.contains('\0') ||
      inet_pton(AF_INET6, std::string(text).c_str(), address.bytes.data()) != 1) {
    return std::nullopt;
  }
  constexpr Address mapped{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff}, true};
  if (!share_prefix(address, mapped, 96)) return address;
  return Address{{address.bytes[12], address.bytes[13], address.bytes[14], address.bytes[15]}};
}

std::string Address::to_string() const {
  std::string out;
  for (std::size_t i = 0; i < (is_v6 ? 8U : 4U); ++i) {
    if (i > 0) out += is_v6 ? ':' : '.';
    const int part = is_v6 ? (bytes[2 * i] << 8) | bytes[(2 * i) + 1] : bytes[i];
    std::array<char, 4> digits{};
    const auto written = std::to_chars(digits.begin(), digits.end(), part, is_v6 ? 16 : 10);
    out.append(digits.data(), written.ptr);
  }
  return out;
}

HostPattern::HostPattern(std::string_view text) : text_(text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return;
  const bool is_v6 = text.contains(':');
  std::string_view network = text.substr(0, slash);
  std::string_view length = text.substr(slash + 1);
  if (is_v6) {
    // Java's parsers accept brackets, a zone and a sign here. A DENY that uses them must apply.
    if (network.starts_with('[') && network.ends_with(']')) {
      network = network.substr(1, network.size() - 2);
    }
    network = network.substr(0, network.find('%'));
    if (length == "-0" || length.starts_with('+')) length.remove_prefix(1);
  }
  const auto address = Address::parse(network);
  const auto bits = parse_decimal(length, is_v6 ? length.size() : 2, is_v6 ? 128 : 32);
  if (!address || !bits || address->is_v6 != is_v6) return;
  range_ = address;
  prefix_bits_ = *bits;
}

bool HostPattern::matches(std::string_view client_host) const {
  if (text_ == wildcard) return true;
  if (client_host.starts_with('/')) client_host.remove_prefix(1);
  const std::size_t zone = std::min(client_host.find('%'), client_host.size());
  const auto client = Address::parse(client_host.substr(0, zone));
  if (!client) return false;
  if (!range_) return text_ == client->to_string().append(client_host.substr(zone));
  return client->is_v6 == range_->is_v6 && share_prefix(*client, *range_, prefix_bits_);
}

}  // namespace muster::acls
