#include "net/credentials.hpp"

#include <client/settings.hpp>

#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>

namespace muster::host {
namespace {

constexpr std::int64_t expiry_warning_s = std::int64_t{14} * 24 * 3600;
constexpr std::size_t shortest_token = 16;
constexpr std::size_t longest_token = 4096;  // half of what an HTTP header may have

struct CertificateTime {
  explicit CertificateTime(const ASN1_TIME* time) {
    std::tm parts{};
    ASN1_TIME_to_tm(time, &parts);
    std::array<char, 32> buffer{};
    text.assign(buffer.data(), std::strftime(buffer.data(), buffer.size(), "%F %R UTC", &parts));
    seconds = ::timegm(&parts);
  }

  std::int64_t seconds = 0;
  std::string text;
};

std::expected<ServerCertificate, std::string> read_certificate(const std::string& user,
                                                               const TlsConfig& config,
                                                               std::int64_t now_s,
                                                               std::vector<std::string>& warnings) {
  client::TlsFiles files{config.client_ca.string(), config.certificate.string(),
                         config.key.string()};
  if (config.client_auth == ClientAuth::requested) files.client_auth = client::ClientAuth::optional;
  if (config.client_auth == ClientAuth::required) files.client_auth = client::ClientAuth::required;
  auto context = client::TlsContext::load(client::TlsRole::server, files);
  if (!context) return std::unexpected(user + ": " + context.error().what);

  const X509* const certificate = SSL_CTX_get0_certificate(context->native_handle());
  const CertificateTime from(X509_get0_notBefore(certificate));
  const CertificateTime until(X509_get0_notAfter(certificate));
  const std::string subject = user + ": the certificate in '" + config.certificate.string() + "' ";
  if (now_s > until.seconds) return std::unexpected(subject + "expired on " + until.text);
  // A clock that is a little behind the CA's must not keep a new certificate out.
  if (now_s < from.seconds) warnings.push_back(subject + "is not valid before " + from.text);
  if (now_s + expiry_warning_s > until.seconds) {
    warnings.push_back(subject + "expires on " + until.text);
  }
  return ServerCertificate{std::move(*context), until.seconds};
}

std::expected<AdminToken, std::string> read_admin_token(const std::filesystem::path& file) {
  const auto text = client::read_small_file(file.string(), "admin token file");
  if (!text) return std::unexpected(text.error().what);
  const std::string_view token =
      std::string_view(*text).substr(0, text->find_last_not_of(" \t\r\n") + 1);
  const bool printable = std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
  if (printable && token.size() >= shortest_token && token.size() <= longest_token) {
    return AdminToken(token);
  }
  return std::unexpected("admin token file '" + file.string() + "' must hold one line of " +
                         std::to_string(shortest_token) + " to " + std::to_string(longest_token) +
                         " ASCII characters without spaces; `openssl rand -hex 32` makes one");
}

}  // namespace

bool ServerCertificate::covers(const std::string& host) const {
  X509* const certificate = SSL_CTX_get0_certificate(context.native_handle());
  return X509_check_ip_asc(certificate, host.c_str(), 0) == 1 ||
         X509_check_host(certificate, host.data(), host.size(), 0, nullptr) == 1;
}

bool ServerCertificate::operator==(const ServerCertificate& other) const {
  return X509_cmp(SSL_CTX_get0_certificate(context.native_handle()),
                  SSL_CTX_get0_certificate(other.context.native_handle())) == 0;
}

AdminToken::AdminToken(std::string_view token) {
  SHA256(reinterpret_cast<const unsigned char*>(token.data()), token.size(), digest_.data());
}

bool AdminToken::matches(std::string_view candidate) const {
  return CRYPTO_memcmp(AdminToken(candidate).digest_.data(), digest_.data(), digest_.size()) == 0;
}

std::expected<Credentials, std::string> read_credentials(const HostConfig& config,
                                                         std::int64_t wall_ms) {
  Credentials all;
  const auto read = [&](const std::string& user, const TlsConfig& files) {
    return read_certificate(user, files, wall_ms / 1000, all.warnings);
  };
  for (const ListenerConfig& listener : config.listeners) {
    all.listeners.emplace_back();
    if (!listener.uses_tls) continue;
    auto certificate = read("listener '" + listener.name + "'", listener.tls);
    if (!certificate) return std::unexpected(certificate.error());
    all.listeners.back() = std::move(*certificate);
  }
  if (config.admin && !config.admin_tls.certificate.empty()) {
    auto certificate = read("the admin listener", config.admin_tls);
    if (!certificate) return std::unexpected(certificate.error());
    all.admin = std::move(*certificate);
  }
  if (const TlsConfig& files = config.peer.tls; config.peer.uses_tls) {
    auto certificate = read("the peer listener", files);
    if (!certificate) return std::unexpected(certificate.error());
    all.peer = std::move(*certificate);
    // Any certificate of this CA may act as any user, so checking its name would add nothing.
    auto dialling = client::TlsContext::load(client::TlsRole::client,
                                             {files.client_ca.string(), files.certificate.string(),
                                              files.key.string(), client::ClientAuth::none, false});
    if (!dialling) return std::unexpected("the peer listener: " + dialling.error().what);
    all.peer_client = std::move(*dialling);
  }
  if (config.admin && !config.admin_token_file.empty()) {
    const auto token = read_admin_token(config.admin_token_file);
    if (!token) return std::unexpected(token.error());
    all.admin_token = *token;
  }
  return all;
}

}  // namespace muster::host
