#include <base/ip_range.hpp>

#include <base/ascii.hpp>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>

#include <algorithm>
#include <cassert>

namespace muster::base {
namespace {

namespace ip = boost::asio::ip;

IpAddress from_asio(const ip::address& address) {
  return {(address.is_v4() ? ip::make_address_v6(ip::v4_mapped, address.to_v4()) : address.to_v6())
              .to_bytes()};
}

// Asio would stop at a NUL byte, and take any zone.
bool is_literal(std::string_view text) { return !text.contains('\0') && !text.contains('%'); }

}  // namespace

IpAddress IpAddress::from_bytes(std::span<const std::uint8_t> raw) {
  assert(raw.size() == 4 || raw.size() == 16);
  IpAddress address = from_asio(ip::address_v4());
  std::ranges::copy_backward(raw, address.bytes.end());
  return address;
}

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  boost::system::error_code error;
  const ip::address address = ip::make_address(std::string(text), error);
  if (error || !is_literal(text)) return std::nullopt;
  return from_asio(address);
}

bool IpAddress::is_v4() const { return ip::address_v6(bytes).is_v4_mapped(); }

std::string IpAddress::text() const {
  const ip::address_v6 address(bytes);
  return is_v4() ? ip::make_address_v4(ip::v4_mapped, address).to_string() : address.to_string();
}

std::optional<IpRange> IpRange::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto network = IpAddress::parse(text.substr(0, slash));
  if (!network) return std::nullopt;
  if (slash == std::string_view::npos) return IpRange{*network, 0};
  // In Asio, a longer number overflows, and "/4294967296" would contain every address.
  if (text.size() - slash > std::string_view("/128").size()) return std::nullopt;
  boost::system::error_code error;
  const std::string whole(text);
  const std::size_t host_bits = text.contains(':')
                                    ? 128U - ip::make_network_v6(whole, error).prefix_length()
                                    : 32U - ip::make_network_v4(whole, error).prefix_length();
  if (error || (network->is_v4() && host_bits > 32)) return std::nullopt;
  return IpRange{*network, host_bits};
}

bool IpRange::contains(const IpAddress& address) const {
  const auto masked = [&](const IpAddress& each) {
    const auto length = static_cast<unsigned short>(128 - host_bits);
    return ip::network_v6(ip::address_v6(each.bytes), length).network();
  };
  return address.is_v4() == network.is_v4() && masked(address) == masked(network);
}

std::string IpRange::text() const {
  if (host_bits == 0) return network.text();
  return network.text() + "/" + std::to_string((network.is_v4() ? 32 : 128) - host_bits);
}

bool is_loopback(std::string_view host) {
  const std::string text = IpAddress::parse(host).value_or(IpAddress()).text();
  return text.starts_with("127.") || text == "::1" || same_ignoring_case(host, "localhost");
}

}  // namespace muster::base
