// The certificates of a TLS context, compared by their contents. Any thread.
#pragma once

#include <client/tls.hpp>

#include <memory>
#include <vector>

struct x509_st;  // OpenSSL's X509

namespace muster::host {

class CertificateSet {
 public:
  // The CAs that the other side must chain to.
  [[nodiscard]] static CertificateSet trusted_by(const client::TlsContext& context);
  // The own certificate and its intermediates.
  [[nodiscard]] static CertificateSet presented_by(const client::TlsContext& context);

  void add(const CertificateSet& other);
  // Whether one of these has the key of one of `anchors`, or was issued by one, directly or through
  // `intermediates`. Expiry and constraints do not count.
  [[nodiscard]] bool chains_to(const CertificateSet& anchors,
                               const CertificateSet& intermediates) const;
  [[nodiscard]] const std::vector<std::shared_ptr<x509_st>>& all() const { return certificates_; }
  bool operator==(const CertificateSet& other) const;

 private:
  void insert(x509_st* certificate);
  [[nodiscard]] bool contains(const x509_st* certificate) const;

  std::vector<std::shared_ptr<x509_st>> certificates_;  // distinct
};

}  // namespace muster::host
