#include <client/issuer.hpp>

#include <client/sasl.hpp>
#include <client/subject.hpp>

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace muster::client {
namespace {

std::shared_ptr<X509> decode_certificate(std::string_view der) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.begin());
  std::shared_ptr<X509> certificate(d2i_X509(nullptr, &bytes, std::ssize(der)), X509_free);
  ERR_clear_error();
  return certificate;
}

bool add_extension(X509* copy, X509* ca, int nid, const char* value) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, ca, copy, nullptr, nullptr, 0);
  X509_EXTENSION* const extension = X509V3_EXT_conf_nid(nullptr, &context, nid, value);
  const bool added = extension != nullptr && X509_add_ext(copy, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return added;
}

// No other extension is copied, so a copy can only ever be a client's.
bool add_extensions(X509* copy, const X509* original, X509* ca) {
  const int names = X509_get_ext_by_NID(original, NID_subject_alt_name, -1);
  return (names < 0 || X509_add_ext(copy, X509_get_ext(original, names), -1) == 1) &&
         add_extension(copy, ca, NID_basic_constraints, "critical,CA:FALSE") &&
         add_extension(copy, ca, NID_key_usage, "critical,digitalSignature") &&
         add_extension(copy, ca, NID_ext_key_usage, "clientAuth") &&
         add_extension(copy, ca, NID_subject_key_identifier, "hash") &&
         (X509_get0_subject_key_id(ca) == nullptr ||
          add_extension(copy, ca, NID_authority_key_identifier, "keyid"));
}

bool set_random_serial(X509* copy) {
  const std::string bytes = '\x01' + random_bytes(16);
  return ASN1_STRING_set(X509_get_serialNumber(copy), bytes.data(),
                         static_cast<int>(bytes.size())) == 1;
}

}  // namespace

std::optional<std::string> certificate_subject(std::string_view certificate) {
  const auto decoded = decode_certificate(certificate);
  return decoded ? java_subject(X509_get_subject_name(decoded.get())) : std::nullopt;
}

std::string own_certificate(const TlsContext& context) {
  const X509* const certificate = SSL_CTX_get0_certificate(context.native_handle());
  unsigned char* der = nullptr;
  const int size = certificate == nullptr ? 0 : i2d_X509(certificate, &der);
  if (size <= 0) return {};
  std::string bytes(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return bytes;
}

Result<CertificateIssuer> CertificateIssuer::load(const TlsSource& certificate,
                                                  const TlsSource& key) {
  // Naming a CA spares loading the system's.
  auto ca = TlsContext::load(TlsRole::client, {certificate, certificate, key});
  if (!ca) return std::unexpected(ca.error());
  X509* const own = SSL_CTX_get0_certificate(ca->native_handle());
  const std::string name = "the certificate in '" + certificate.path + "' ";
  if (X509_check_ca(own) == 0) {
    return fail(Cause::settings,
                name + "may not sign others; it needs basicConstraints CA:TRUE and keyCertSign");
  }
  if (X509_cmp_current_time(X509_get0_notAfter(own)) < 0) {
    return fail(Cause::settings, name + "has expired");
  }
  std::shared_ptr<EVP_PKEY> made(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free);
  if (!made) return fail(Cause::settings, "OpenSSL cannot generate a P-256 key");
  return CertificateIssuer(std::move(*ca), std::move(made));
}

Result<TlsContext> CertificateIssuer::issue(const TlsContext& context,
                                            std::string_view original) const {
  const auto source = decode_certificate(original);
  if (!source) return fail(Cause::certificate, "the certificate is malformed");
  SSL_CTX* const holder = ca_.native_handle();
  X509* const ca = SSL_CTX_get0_certificate(holder);
  const std::shared_ptr<X509> owner(X509_new(), X509_free);
  X509* const copy = owner.get();
  const bool is_signed =
      copy != nullptr && X509_set_version(copy, X509_VERSION_3) == 1 && set_random_serial(copy) &&
      X509_set_issuer_name(copy, X509_get_subject_name(ca)) == 1 &&
      X509_set_subject_name(copy, X509_get_subject_name(source.get())) == 1 &&
      X509_gmtime_adj(X509_getm_notBefore(copy), -validity.count()) != nullptr &&
      X509_gmtime_adj(X509_getm_notAfter(copy), validity.count()) != nullptr &&
      X509_set_pubkey(copy, key_.get()) == 1 && add_extensions(copy, source.get(), ca) &&
      X509_sign(copy, SSL_CTX_get0_privatekey(holder), nullptr) > 0;
  ERR_clear_error();
  if (!is_signed) return fail(Cause::certificate, "OpenSSL cannot sign with the issuing CA's key");
  return context.presenting([issuer = *this, owner](SSL* tls) {
    SSL_CTX* const files = issuer.ca_.native_handle();
    STACK_OF(X509)* above = nullptr;
    bool usable = SSL_CTX_get0_chain_certs(files, &above) == 1 &&
                  SSL_use_cert_and_key(tls, owner.get(), issuer.key_.get(), nullptr, 1) == 1 &&
                  SSL_add1_chain_cert(tls, SSL_CTX_get0_certificate(files)) == 1;
    for (int i = 0; usable && i < sk_X509_num(above); ++i) {
      usable = SSL_add1_chain_cert(tls, sk_X509_value(above, i)) == 1;
    }
    ERR_clear_error();
    return usable;
  });
}

}  // namespace muster::client
