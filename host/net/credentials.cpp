#include "net/credentials.hpp"

#include "net/certificate_set.hpp"

#include <base/ascii.hpp>
#include <base/text_file.hpp>
#include <client/secret.hpp>
#include <client/settings.hpp>
#include <client/subject.hpp>

#include <openssl/crypto.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <span>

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

std::string serial_of(const X509* certificate) {
  const ASN1_INTEGER* const number = X509_get0_serialNumber(certificate);
  const std::span bytes(ASN1_STRING_get0_data(number),
                        static_cast<std::size_t>(ASN1_STRING_length(number)));
  std::string text;
  for (const std::uint8_t byte : bytes) text += base::hex_byte(byte);
  return base::upper_case(text);
}

void note_expiries(std::span<const std::shared_ptr<X509>> certificates, const std::string& file,
                   bool is_trusted, std::int64_t now_s, Credentials& all) {
  for (const auto& certificate : certificates) {
    const CertificateTime until(X509_get0_notAfter(certificate.get()));
    CertificateExpiry expiry{
        file, is_trusted,
        client::java_subject(X509_get_subject_name(certificate.get())).value_or(""),
        serial_of(certificate.get()), until.seconds};
    if (std::ranges::count(all.expiries, expiry) != 0) continue;
    // Bundles of CAs keep some that nobody has used for years.
    const bool is_retired =
        is_trusted && certificates.size() > 1 && until.seconds + expiry_warning_s < now_s;
    if (now_s + expiry_warning_s > until.seconds && !is_retired) {
      all.warnings.push_back("the certificate '" + expiry.subject + "' in '" + file +
                             (now_s > until.seconds ? "' expired on " : "' expires on ") +
                             until.text);
    }
    all.expiries.push_back(std::move(expiry));
  }
}

std::expected<ServerCertificate, std::string> read_certificate(const std::string& user,
                                                               const TlsConfig& config,
                                                               std::int64_t now_s,
                                                               Credentials& all) {
  std::vector<std::string>& warnings = all.warnings;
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
  const CertificateSet chain = CertificateSet::presented_by(*context);
  note_expiries(std::span(chain.all()).subspan(1), files.certificate.path, false, now_s, all);
  note_expiries(CertificateSet::trusted_by(*context).all(), files.ca.path, true, now_s, all);
  return ServerCertificate{std::move(*context), until.seconds};
}

// A pipe can be read only once, and that is left to the plugin.
bool can_read_again(const std::string& file) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored);
}

void read_upstream_files(const UpstreamFiles& files, std::int64_t now_s, Credentials& all) {
  for (const auto& [option, file] : files) {
    if (!can_read_again(file)) continue;
    const std::string text = base::read_binary_file(file).value_or("");
    std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
    SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
    all.upstream_digests[option].assign(digest.begin(), digest.end());
    if (const bool is_ca = option.ends_with(".ca.location");
        is_ca || option.ends_with(".certificate.location")) {
      // Loading a file as CAs yields all its certificates, and needs no key.
      const auto context = client::TlsContext::load(client::TlsRole::client, {.ca = file});
      if (context)
        note_expiries(CertificateSet::trusted_by(*context).all(), file, is_ca, now_s, all);
    }
    if (option != upstream_password_option) continue;
    const std::string_view stray = client::stray_text(client::read_secret(file).value_or(""));
    if (stray.empty()) continue;
    all.warnings.push_back(option + " '" + file + "' line 1: the password has " +
                           std::string(stray) + "; it is used exactly as written");
  }
}

// The upstream takes Muster's word that a client has shown a certificate. Refuses a listener for
// which that would be untrue.
std::expected<void, std::string> check_client_auth(const HostConfig& config,
                                                   const UpstreamFiles& upstream) {
  const auto is_set = [&](const char* option) {
    const auto found = upstream.find(option);
    return found != upstream.end() && !found->second.empty();
  };
  for (const ListenerConfig& listener : config.listeners) {
    const ClientAuth auth = listener.uses_tls ? listener.tls.client_auth : ClientAuth::none;
    if (is_set(upstream_relay_option) && auth != ClientAuth::required) {
      return std::unexpected(
          "listener '" + listener.name + "' admits clients without a certificate, and " +
          upstream_relay_option +
          " would lend them one; give it the security SASL_SSL, a client_ca and client_auth "
          "\"required\"");
    }
    if (is_set(upstream_issuer_option) && auth == ClientAuth::none) {
      return std::unexpected("listener '" + listener.name +
                             "' asks for no client certificate, so " + upstream_issuer_option +
                             " has none to copy; give it TLS and a client_ca");
    }
  }
  return {};
}

// A peer is believed about the principal of each request, so nobody else may pass for one.
std::expected<void, std::string> check_peer_ca(const HostConfig& config,
                                               const UpstreamFiles& upstream, Credentials& all) {
  std::vector<std::pair<std::string, client::TlsContext>> others;
  for (std::size_t i = 0; i < all.listeners.size(); ++i) {
    if (const auto& listener = all.listeners[i]) {
      others.emplace_back("client_ca of listener '" + config.listeners[i].name + "'",
                          listener->context);
    }
  }
  if (const auto ca = upstream.find(upstream_ca_option);
      ca != upstream.end() && can_read_again(ca->second)) {
    const auto context = client::TlsContext::load(client::TlsRole::client, {.ca = ca->second});
    if (context) others.emplace_back(ca->first, *context);
  }
  const CertificateSet peer_cas = CertificateSet::trusted_by(all.peer->context);
  CertificateSet known = CertificateSet::presented_by(all.peer->context);
  for (const auto& [user, context] : others) {
    known.add(CertificateSet::presented_by(context));
    known.add(CertificateSet::trusted_by(context));
  }
  for (const auto& [user, context] : others) {
    const CertificateSet cas = CertificateSet::trusted_by(context);
    if (cas.chains_to(peer_cas, known)) {
      return std::unexpected(
          "peer.ca is also the " + user +
          " or has issued it, so any holder of such a certificate could act as any user; give "
          "the hosts a CA of their own");
    }
    if (peer_cas.chains_to(cas, known)) {
      all.warnings.push_back("peer.ca was issued by the " + user +
                             ", which therefore also accepts the hosts' certificates; give the "
                             "hosts a CA of their own");
    }
  }
  return {};
}

}  // namespace

bool ServerCertificate::covers(const std::string& host) const {
  X509* const certificate = SSL_CTX_get0_certificate(context.native_handle());
  return X509_check_ip_asc(certificate, host.c_str(), 0) == 1 ||
         X509_check_host(certificate, host.data(), host.size(), 0, nullptr) == 1;
}

bool ServerCertificate::has_certificate_of(const ServerCertificate& other) const {
  return CertificateSet::presented_by(context) == CertificateSet::presented_by(other.context);
}

bool ServerCertificate::has_cas_of(const ServerCertificate& other) const {
  return CertificateSet::trusted_by(context) == CertificateSet::trusted_by(other.context);
}

AdminToken::AdminToken(std::string_view token) {
  SHA256(reinterpret_cast<const unsigned char*>(token.data()), token.size(), digest_.data());
}

bool AdminToken::matches(std::string_view candidate) const {
  return CRYPTO_memcmp(AdminToken(candidate).digest_.data(), digest_.data(), digest_.size()) == 0;
}

std::expected<AdminToken, std::string> read_admin_token(const std::filesystem::path& file,
                                                        std::vector<std::string>& warnings) {
  const auto text = client::named_contents("admin token file", file, base::read_text_file(file));
  if (!text) return std::unexpected(text.error().what);
  const std::string_view token = base::trim(*text, " \t\r\n");
  const auto line_at = [&](const char* place) {
    return "line " + std::to_string(1 + std::count(text->data(), place, '\n'));
  };
  const std::string name = "admin token file '" + file.string() + "' ";
  const auto* const odd = std::ranges::find_if(token, [](char c) { return c <= ' ' || c > '~'; });
  if (odd != token.end() || token.size() < shortest_token || token.size() > longest_token) {
    const std::string problem = odd == token.end() ? line_at(odd) + " has another length"
                                : *odd == '\n' || *odd == '\r'
                                    ? "text follows " + line_at(odd)
                                    : line_at(odd) + " has another character";
    return std::unexpected(name + "must hold one line of " + std::to_string(shortest_token) +
                           " to " + std::to_string(longest_token) +
                           " ASCII characters without spaces, but " + problem +
                           "; `openssl rand -hex 32` makes one");
  }
  if (const std::string_view stray = client::stray_text(token); !stray.empty()) {
    warnings.push_back(name + line_at(token.begin()) + ": the token has " + std::string(stray) +
                       "; it is used exactly as written");
  }
  return AdminToken(token);
}

std::expected<Credentials, std::string> read_credentials(const HostConfig& config,
                                                         const UpstreamFiles& upstream,
                                                         std::int64_t wall_ms) {
  if (auto safe = check_client_auth(config, upstream); !safe) return std::unexpected(safe.error());
  Credentials all;
  const auto read = [&](const std::string& user, const TlsConfig& files) {
    return read_certificate(user, files, wall_ms / 1000, all);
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
    if (auto safe = check_peer_ca(config, upstream, all); !safe)
      return std::unexpected(safe.error());
  }
  if (config.admin && !config.admin_token_file.empty()) {
    const auto token = read_admin_token(config.admin_token_file, all.warnings);
    if (!token) return std::unexpected(token.error());
    all.admin_token = *token;
  }
  read_upstream_files(upstream, wall_ms / 1000, all);
  return all;
}

}  // namespace muster::host
