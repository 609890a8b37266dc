// The listeners' certificates and keys and the admin token, as read from their files at one time.
#pragma once

#include "config/host_config.hpp"

#include <client/tls.hpp>

#include <array>
#include <optional>

namespace muster::host {

struct ServerCertificate {
  client::TlsContext context;
  std::int64_t expiry_s = 0;  // since the epoch

  // Whether a client that verifies host names accepts it for this name or IP address.
  [[nodiscard]] bool covers(const std::string& host) const;
  // Compares only the certificates, without their chains and the client CAs.
  bool operator==(const ServerCertificate& other) const;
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

struct Credentials {
  std::vector<std::optional<ServerCertificate>> listeners;  // as HostConfig::listeners
  std::optional<ServerCertificate> admin;
  std::optional<ServerCertificate> peer;
  std::optional<client::TlsContext> peer_client;  // the same files, for links that this host dials
  std::optional<AdminToken> admin_token;
  std::vector<std::string> warnings;
};

// An error names the listener and the file. A certificate that is not valid now is an error.
[[nodiscard]] std::expected<Credentials, std::string> read_credentials(const HostConfig& config,
                                                                       std::int64_t wall_ms);

}  // namespace muster::host
