#include <client/fronting.hpp>

#include <base/ascii.hpp>
#include <client/connection.hpp>
#include <client/secret.hpp>

#include <openssl/x509v3.h>

#include <charconv>
#include <memory>

namespace muster::client {

Result<void> add_real_address(RealAddresses& addresses, std::string_view entry) {
  const std::size_t sign = entry.find('=');
  const std::string_view id = base::trim(entry.substr(0, sign));
  std::int32_t node = -1;
  const char* const end = std::from_chars(id.begin(), id.end(), node).ptr;
  if (sign == std::string_view::npos || end != id.end() || node < 0) {
    return fail(Cause::settings, "expected NODE=HOST:PORT, such as 4=kafka4:9092, but got '" +
                                     quotable({}, entry) + "'");
  }
  auto address = parse_address(entry.substr(sign + 1));
  if (!address) return std::unexpected(address.error());
  for (const auto& [other, taken] : addresses) {
    if (other != node && taken != *address) continue;
    const std::string what = other == node ? "node " + std::to_string(node) : taken.text();
    return fail(Cause::settings, what + " is listed twice");
  }
  addresses.emplace(node, std::move(*address));
  return {};
}

Result<ServerRole> ask_role(const Address& address, ClientSettings settings,
                            std::chrono::milliseconds timeout, const TlsContext* tls) {
  settings.protocol =
      uses_tls(settings.protocol) ? SecurityProtocol::ssl : SecurityProtocol::plaintext;
  settings.client_id = gateway_client_id;
  const auto connection = Connection::open(address, settings, timeout, tls);
  if (!connection) return std::unexpected(connection.error());
  const auto& features = connection->versions().features;
  const auto value_of = [&](std::string_view prefix) {
    const auto found = features.lower_bound(prefix);
    const bool is_listed = found != features.end() && found->first.starts_with(prefix);
    return is_listed ? found->first.substr(prefix.size()) : std::string();
  };
  return ServerRole{features.contains(gateway_feature), value_of(fronted_node_feature),
                    value_of(fronted_bootstrap_feature)};
}

bool certificate_covers(std::string_view der, const std::string& host) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  const std::unique_ptr<X509, decltype(&X509_free)> certificate(
      d2i_X509(nullptr, &bytes, static_cast<long>(der.size())), X509_free);
  return certificate &&
         (X509_check_ip_asc(certificate.get(), host.c_str(), 0) == 1 ||
          X509_check_host(certificate.get(), host.data(), host.size(), 0, nullptr) == 1);
}

}  // namespace muster::client
