// The listeners' certificates and keys and the admin token, as read from their files at one time.
#pragma once

#include "config/host_config.hpp"

#include <client/tls.hpp>

#include <array>
#include <map>
#include <optional>

namespace muster::host {

struct ServerCertificate {
  client::TlsContext context;
  std::int64_t expiry_s = 0;  // since the epoch

  // Whether a client that verifies host names accepts it for this name or IP address.
  [[nodiscard]] bool covers(const std::string& host) const;
  // These two compare the certificate with its chain, and the CAs that clients must chain to.
  [[nodiscard]] bool has_certificate_of(const ServerCertificate& other) const;
  [[nodiscard]] bool has_cas_of(const ServerCertificate& other) const;
};

// Keeps only a digest of the token.
class AdminToken {
 public:
  explicit AdminToken(std::string_view token);
  // The time that this takes does not depend on the token.
  [[nodiscard]] bool matches(std::string_view candidate) const;
  bool operator==(const AdminToken&) const = default;

 private:
  std::array<unsigned char, 32> digest_{};
};

[[nodiscard]] std::expected<AdminToken, std::string> read_admin_token(
    const std::filesystem::path& file, std::vector<std::string>& warnings);

struct CertificateExpiry {
  std::string file;
  bool is_trusted = false;  // whether it verifies others, or else is presented to them
  std::string subject;
  std::string serial;
  std::int64_t expiry_s = 0;
  bool operator==(const CertificateExpiry&) const = default;
};

struct Credentials {
  std::vector<std::optional<ServerCertificate>> listeners;  // as HostConfig::listeners
  std::optional<ServerCertificate> admin;
  std::optional<ServerCertificate> peer;
  std::optional<client::TlsContext> peer_client;  // the same files, for links that this host dials
  std::optional<AdminToken> admin_token;
  std::optional<AdminToken> read_token;  // the host's own, which permits only reading over HTTP
  std::map<std::string, std::string> upstream_digests;  // of the upstream's files, by option
  std::vector<CertificateExpiry> expiries;  // of every certificate but the listeners' own
  std::vector<std::string> warnings;
};

// The files with which plugins reach the upstream, by option. The plugins report what is wrong with
// them. The host only reads them to tell what a reload changes, and to compare the CAs.
using UpstreamFiles = std::map<std::string, std::string>;
inline constexpr const char* upstream_ca_option = "upstream.ssl.ca.location";
inline constexpr const char* upstream_password_option = "upstream.sasl.password.file";
inline constexpr const char* upstream_relay_option = "upstream.ssl.relay.certificate.location";
inline constexpr const char* upstream_issuer_option = "upstream.ssl.issuer.certificate.location";
inline constexpr std::array upstream_file_options{upstream_ca_option,
                                                  "upstream.ssl.certificate.location",
                                                  "upstream.ssl.key.location",
                                                  upstream_password_option,
                                                  upstream_relay_option,
                                                  "upstream.ssl.relay.key.location",
                                                  upstream_issuer_option,
                                                  "upstream.ssl.issuer.key.location",
                                                  "upstream.sasl.oauthbearer.client.secret.file",
                                                  "upstream.sasl.oauthbearer.ca.location"};

// An error names the listener and the file. A certificate that is not valid now is an error, and so
// is a peer.ca that accepts the certificates of clients or of the upstream.
[[nodiscard]] std::expected<Credentials, std::string> read_credentials(
    const HostConfig& config, const UpstreamFiles& upstream, std::int64_t wall_ms);

}  // namespace muster::host
