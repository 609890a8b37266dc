#include <acls/hosts.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>

#include <acls/binding.hpp>

namespace muster::acls {
namespace {

std::string_view without_leading_zeros(std::string_view number) {
  while (number.size() > 1 && number.front() == '0') number.remove_prefix(1);
  return number;
}

// Kafka accepts more spellings of a range than base::IpRange, and a DENY that uses one must apply:
// leading zeros, and in IPv6 also brackets, a zone and a sign.
std::optional<base::IpRange> parse_kafka_range(std::string_view network, std::string_view length) {
  const bool is_v6 = network.contains(':');
  std::string plain;
  if (is_v6) {
    if (network.starts_with('[') && network.ends_with(']')) {
      network = network.substr(1, network.size() - 2);
    }
    plain = network.substr(0, network.find('%'));
    if (length == "-0" || length.starts_with('+')) length.remove_prefix(1);
  } else {
    if (network.empty() || length.size() > 2) return std::nullopt;
    for (const auto part : std::views::split(network, '.')) {
      if (part.size() > 3) return std::nullopt;
      plain.append(without_leading_zeros({part.begin(), part.end()})) += '.';
    }
    plain.pop_back();
  }
  const auto range = base::IpRange::parse(plain.append("/").append(without_leading_zeros(length)));
  // Kafka refuses an IPv4-mapped range.
  return range && range->network.is_v4() != is_v6 ? range : std::nullopt;
}

}  // namespace

std::string java_spelling(const base::IpAddress& address) {
  if (address.is_v4()) return address.text();
  std::string out;
  for (std::size_t i = 0; i < address.bytes.size(); i += 2) {
    if (i > 0) out += ':';
    const int part = (address.bytes[i] << 8) | address.bytes[i + 1];
    std::array<char, 4> digits{};
    out.append(digits.data(), std::to_chars(digits.begin(), digits.end(), part, 16).ptr);
  }
  return out;
}

HostPattern::HostPattern(std::string_view text) : text_(text) {
  if (const std::size_t slash = text.find('/'); slash != std::string_view::npos) {
    range_ = parse_kafka_range(text.substr(0, slash), text.substr(slash + 1));
  }
}

bool HostPattern::matches(std::string_view client_host) const {
  if (text_ == wildcard) return true;
  if (client_host.starts_with('/')) client_host.remove_prefix(1);
  const std::size_t zone = std::min(client_host.find('%'), client_host.size());
  const auto client = base::IpAddress::parse(client_host.substr(0, zone));
  if (!client) return false;
  if (range_) return range_->contains(*client);
  return text_ == java_spelling(*client).append(client_host.substr(zone));
}

}  // namespace muster::acls
