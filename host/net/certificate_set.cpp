#include "net/certificate_set.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>

namespace muster::host {
namespace {

bool is_issued_by(X509* certificate, const X509* issuer) {
  return X509_NAME_cmp(X509_get_issuer_name(certificate), X509_get_subject_name(issuer)) == 0 &&
         X509_verify(certificate, X509_get0_pubkey(issuer)) == 1;
}

}  // namespace

CertificateSet CertificateSet::trusted_by(const client::TlsContext& context) {
  CertificateSet set;
  STACK_OF(X509)* const all =
      X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context.native_handle()));
  for (int i = 0; i < sk_X509_num(all); ++i) set.insert(sk_X509_value(all, i));
  sk_X509_pop_free(all, X509_free);
  return set;
}

CertificateSet CertificateSet::presented_by(const client::TlsContext& context) {
  CertificateSet set;
  set.insert(SSL_CTX_get0_certificate(context.native_handle()));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context.native_handle(), &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i) set.insert(sk_X509_value(chain, i));
  return set;
}

void CertificateSet::add(const CertificateSet& other) {
  for (const auto& certificate : other.certificates_) insert(certificate.get());
}

bool CertificateSet::chains_to(const CertificateSet& anchors,
                               const CertificateSet& intermediates) const {
  CertificateSet reached = *this;
  bool found = false;
  // The set grows while it is searched.
  for (std::size_t i = 0; !found && i < reached.certificates_.size(); ++i) {
    X509* const next = reached.certificates_[i].get();
    found = std::ranges::any_of(anchors.certificates_, [&](const auto& anchor) {
      return EVP_PKEY_eq(X509_get0_pubkey(next), X509_get0_pubkey(anchor.get())) == 1 ||
             is_issued_by(next, anchor.get());
    });
    for (const auto& issuer : intermediates.certificates_) {
      if (is_issued_by(next, issuer.get())) reached.insert(issuer.get());
    }
  }
  ERR_clear_error();
  return found;
}

bool CertificateSet::operator==(const CertificateSet& other) const {
  return certificates_.size() == other.certificates_.size() &&
         std::ranges::all_of(certificates_,
                             [&](const auto& own) { return other.contains(own.get()); });
}

void CertificateSet::insert(X509* certificate) {
  if (certificate == nullptr || contains(certificate)) return;
  X509_up_ref(certificate);
  certificates_.emplace_back(certificate, X509_free);
}

bool CertificateSet::contains(const X509* certificate) const {
  return std::ranges::any_of(
      certificates_, [&](const auto& own) { return X509_cmp(own.get(), certificate) == 0; });
}

}  // namespace muster::host
