// The TLS of clients' connections to the upstream. They present no certificate, the relay
// certificate, or one that the issuing CA has copied from the client's, and never the service
// principal's. docs/decisions/upstream-logins.md has the reasons.
#pragma once

#include <memory>
#include <optional>

#include <client/issuer.hpp>
#include <muster/sdk/options.hpp>
#include <upstream/access.hpp>

namespace re2 {
class RE2;
}

namespace muster::gateway {

inline constexpr muster_option relay_certificate_option =
    sdk::string_option("upstream.ssl.relay.certificate.location")
        .doc("PEM file with the certificate that all clients' SASL connections show the upstream.")
        .since("0.1.0");
inline constexpr muster_option relay_key_option =
    sdk::string_option("upstream.ssl.relay.key.location")
        .doc("PEM file with the private key of the relay certificate.")
        .since("0.1.0");
inline constexpr muster_option issuer_certificate_option =
    sdk::string_option("upstream.ssl.issuer.certificate.location")
        .doc(
            "PEM file with a CA that the upstream trusts, to issue copies of clients' "
            "certificates.")
        .since("0.1.0");
inline constexpr muster_option issuer_key_option =
    sdk::string_option("upstream.ssl.issuer.key.location")
        .doc("PEM file with the private key of the issuing CA. Its holder can act as any user.")
        .since("0.1.0");
inline constexpr muster_option issuer_subjects_option =
    sdk::string_option("upstream.ssl.issuer.subjects")
        .doc("Regular expression that a client's whole subject must match for the issuing CA.")
        .since("0.1.0");

struct RelayTlsSettings {
  // Throws sdk::Failure for a combination that is unsafe or has no effect.
  [[nodiscard]] static RelayTlsSettings read(const sdk::Options& options,
                                             const client::ClientSettings& service);

  std::string relay_certificate, relay_key;
  std::string issuer_certificate, issuer_key;
  std::shared_ptr<const re2::RE2> subjects;  // null without an issuing CA
};

// Immutable, so any thread may use it. A reload replaces it.
class RelayTls {
 public:
  // Reads the files, and throws sdk::Failure. `service` must use TLS.
  RelayTls(RelayTlsSettings settings, const client::Credentials& service);

  // `certificate` is what the client proved to own, as DER, or empty. Fails if the client may not
  // reach the upstream.
  [[nodiscard]] client::Result<client::TlsContext> for_client(std::string_view certificate) const;
  // For Muster's checks in a client's place. The issuing CA copies the service principal's subject.
  [[nodiscard]] client::Result<client::TlsContext> for_trial() const;

  // Whether clients' connections can differ from the service principal's in their TLS.
  [[nodiscard]] bool needs_trial() const;
  // Blocks to connect as for a client. Fails with Cause::settings if the broker refuses that, and
  // with another cause if it does not take the service principal's connection either.
  [[nodiscard]] client::Result<void> try_at(const client::Address& broker) const;

 private:
  RelayTlsSettings settings_;
  client::TlsContext service_;
  std::string service_certificate_;  // DER, or empty
  client::TlsContext shared_;        // with the relay certificate, if there is one
  std::optional<client::CertificateIssuer> issuer_;
};

}  // namespace muster::gateway
