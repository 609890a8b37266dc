// A CA that copies the identity of a client's certificate into a short-lived one with another key.
// Certificates are DER. Failures have Cause::settings or Cause::certificate.
#pragma once

#include <client/tls.hpp>

#include <chrono>
#include <optional>
#include <string_view>

struct evp_pkey_st;  // OpenSSL's EVP_PKEY

namespace muster::client {

// Returns the subject as in Kafka's principals, or nothing if the certificate is malformed.
[[nodiscard]] std::optional<std::string> certificate_subject(std::string_view certificate);
// Returns the certificate that was loaded into `context`, or an empty string if it has none.
[[nodiscard]] std::string own_certificate(const TlsContext& context);

// Immutable, so any thread may use it.
class CertificateIssuer {
 public:
  // A copy is valid from this long before it is issued, for clocks that differ, until as long
  // after.
  static constexpr std::chrono::seconds validity{300};

  // Refuses a certificate that may not sign others, or that has expired.
  [[nodiscard]] static Result<CertificateIssuer> load(const TlsSource& certificate,
                                                      const TlsSource& key);

  // Returns `context` for streams that present a new certificate with the subject and the
  // alternative names of `original`. The caller must have verified `original`.
  [[nodiscard]] Result<TlsContext> issue(const TlsContext& context,
                                         std::string_view original) const;

 private:
  CertificateIssuer(TlsContext ca, std::shared_ptr<evp_pkey_st> key)
      : ca_(std::move(ca)), key_(std::move(key)) {}

  TlsContext ca_;                     // only holds the CA's certificate, chain and key
  std::shared_ptr<evp_pkey_st> key_;  // of all copies; it never leaves the process
};

}  // namespace muster::client
