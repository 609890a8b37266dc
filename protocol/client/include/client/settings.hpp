// How a client connects and logs in. Failures have Cause::settings.
#pragma once

#include <client/sasl.hpp>
#include <client/tls.hpp>

namespace muster::client {

enum class SecurityProtocol { plaintext, ssl, sasl_plaintext, sasl_ssl };

[[nodiscard]] std::string_view name(SecurityProtocol protocol);  // "SASL_SSL"
// Accepts upper and lower case.
[[nodiscard]] std::optional<SecurityProtocol> parse_security_protocol(std::string_view text);
[[nodiscard]] constexpr bool uses_tls(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::ssl || protocol == SecurityProtocol::sasl_ssl;
}
[[nodiscard]] constexpr bool uses_sasl(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::sasl_plaintext || protocol == SecurityProtocol::sasl_ssl;
}

struct ClientSettings {
  SecurityProtocol protocol = SecurityProtocol::plaintext;
  TlsFiles tls{};
  Mechanism mechanism = Mechanism::plain;
  std::string user{};
  std::string password{};
  std::string client_id = "muster";
  // If set, the login is OAUTHBEARER with the message that this returns (see oauth.hpp), and
  // `mechanism`, `user` and `password` are unused. For a Cluster it must not block.
  std::function<Result<std::string>()> oauth_message{};
};

inline constexpr std::string_view oauth_mechanism = "OAUTHBEARER";

// Passes on what <base/text_file.hpp> has read from `path`. A failure names the file as `what`,
// such as "certificate file", and hides a path that may be a misplaced secret.
[[nodiscard]] Result<std::string> named_contents(std::string_view what, const std::string& path,
                                                 std::expected<std::string, std::string> contents);

// Reads a password or token: the file's only line, without its LF or CRLF. Refuses an empty secret
// and a second line.
[[nodiscard]] Result<std::string> read_secret(const std::string& path);

}  // namespace muster::client
