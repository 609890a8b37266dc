#include "config/ip_range.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <cassert>
#include <charconv>
#include <memory>

namespace muster::host {
namespace {

constexpr std::array<std::uint8_t, 12> v4_mapped_prefix{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

std::size_t address_bits(const IpAddress& address) { return address.is_v4() ? 32 : 128; }

}  // namespace

IpAddress IpAddress::from_bytes(std::span<const std::uint8_t> raw) {
  assert(raw.size() == 4 || raw.size() == 16);
  IpAddress address;
  std::ranges::copy(v4_mapped_prefix, address.bytes.begin());
  std::ranges::copy_backward(raw, address.bytes.end());
  return address;
}

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  const bool is_v6 = text.contains(':');
  std::array<std::uint8_t, 16> raw{};
  if (text.contains('\0') ||
      ::inet_pton(is_v6 ? AF_INET6 : AF_INET, std::string(text).c_str(), raw.data()) != 1) {
    return std::nullopt;
  }
  return from_bytes(std::span(raw).first(is_v6 ? 16 : 4));
}

bool IpAddress::is_v4() const {
  return std::equal(v4_mapped_prefix.begin(), v4_mapped_prefix.end(), bytes.begin());
}

std::string IpAddress::text() const {
  std::array<char, INET6_ADDRSTRLEN> out{};
  ::inet_ntop(is_v4() ? AF_INET : AF_INET6, &bytes[is_v4() ? v4_mapped_prefix.size() : 0],
              out.data(), out.size());
  return out.data();
}

std::optional<IpRange> IpRange::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto network = IpAddress::parse(text.substr(0, slash));
  if (!network) return std::nullopt;
  if (slash == std::string_view::npos) return IpRange{*network, 0};
  const std::string_view digits = text.substr(slash + 1);
  const char* const end = std::to_address(digits.end());
  std::size_t length = 0;
  const auto [stop, error] = std::from_chars(std::to_address(digits.begin()), end, length);
  const std::size_t written_bits = text.contains(':') ? 128 : 32;
  if (error != std::errc{} || stop != end || length > written_bits ||
      written_bits - length > address_bits(*network)) {
    return std::nullopt;
  }
  return IpRange{*network, written_bits - length};
}

bool IpRange::contains(const IpAddress& address) const {
  if (address.is_v4() != network.is_v4()) return false;
  const std::size_t whole = (128 - host_bits) / 8;
  if (!std::equal(address.bytes.begin(), address.bytes.begin() + whole, network.bytes.begin())) {
    return false;
  }
  return host_bits % 8 == 0 || (address.bytes[whole] ^ network.bytes[whole]) >> host_bits % 8 == 0;
}

std::string IpRange::text() const {
  if (host_bits == 0) return network.text();
  return network.text() + "/" + std::to_string(address_bits(network) - host_bits);
}

}  // namespace muster::host
