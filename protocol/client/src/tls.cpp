// Reads certificates and keys from PEM and PKCS12 data, and builds the contexts.
#include <base/text_file.hpp>
#include <client/settings.hpp>
#include <client/tls.hpp>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>

#include <vector>

namespace muster::client {
namespace {

template <auto Free>
struct Freeing {
  void operator()(auto* object) const { Free(object); }
};
using Certificate = std::unique_ptr<X509, Freeing<X509_free>>;
using PrivateKey = std::unique_ptr<EVP_PKEY, Freeing<EVP_PKEY_free>>;
using MemoryBio = std::unique_ptr<BIO, Freeing<BIO_free>>;

// OpenSSL's first error on this thread. Empties the queue.
std::string openssl_reason() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason == nullptr ? "unknown error" : reason;
}

// The contents of a TlsSource, in PEM or PKCS12 form.
class Store {
 public:
  static Result<Store> open(const TlsSource& source, std::string_view what) {
    auto bytes = source.pem.empty() ? named_contents(std::string(what) + " file", source.path,
                                                     base::read_binary_file(source.path))
                                    : Result<std::string>(source.pem);
    if (!bytes) return std::unexpected(bytes.error());
    Store store(source, what, std::move(*bytes));
    if (store.bytes_.starts_with("\xFE\xED\xFE\xED") ||
        store.bytes_.starts_with("\xCE\xCE\xCE\xCE")) {
      return store.problem(
          "is in JKS format, which is not supported; convert it with `keytool -importkeystore "
          "-srckeystore " +
          source.path + " -destkeystore store.p12 -deststoretype PKCS12`");
    }
    return store;
  }

  // At least one. The certificate that belongs to a PKCS12 file's key comes first.
  Result<std::vector<Certificate>> certificates() const {
    auto found = is_pem() ? pem_certificates() : pkcs12();
    if (!found) return std::unexpected(found.error());
    if (found->certificates.empty()) return problem("contains no certificate");
    return std::move(found->certificates);
  }

  Result<PrivateKey> key() const {
    auto found = is_pem() ? pem_key() : pkcs12();
    if (!found) return std::unexpected(found.error());
    if (!found->key) return problem("contains no private key");
    return std::move(found->key);
  }

  std::unexpected<Failure> problem(const std::string& text) const {
    ERR_clear_error();
    return fail(Cause::settings, name_ + " " + text);
  }

 private:
  struct Contents {
    std::vector<Certificate> certificates;
    PrivateKey key;
  };

  Store(const TlsSource& source, std::string_view what, std::string bytes)
      : name_(std::string(what) + (source.pem.empty() ? " file '" : " in '") + source.path + "'"),
        password_(source.password),
        bytes_(std::move(bytes)) {}

  bool is_pem() const { return bytes_.contains("-----BEGIN "); }
  MemoryBio reader() const {
    return MemoryBio(BIO_new_mem_buf(bytes_.data(), static_cast<int>(bytes_.size())));
  }
  // Without an argument for its password callback, OpenSSL would prompt on the terminal.
  void* password() const { return const_cast<char*>(password_.c_str()); }
  std::unexpected<Failure> locked() const {
    return problem(password_.empty() ? "is protected by a password, and none is set"
                                     : "cannot be opened with the given password");
  }

  Result<Contents> pem_certificates() const {
    Contents contents;
    const MemoryBio in = reader();
    while (X509* const next = PEM_read_bio_X509_AUX(in.get(), nullptr, nullptr, password())) {
      contents.certificates.emplace_back(next);
    }
    if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) {
      return problem("contains a damaged certificate: " + openssl_reason());
    }
    ERR_clear_error();
    return contents;
  }

  Result<Contents> pem_key() const {
    Contents contents;
    if (!bytes_.contains("PRIVATE KEY-----")) return contents;
    contents.key.reset(PEM_read_bio_PrivateKey(reader().get(), nullptr, nullptr, password()));
    if (contents.key) return contents;
    if (bytes_.contains("ENCRYPTED")) return locked();
    return problem("contains a damaged private key: " + openssl_reason());
  }

  Result<Contents> pkcs12() const {
    const std::unique_ptr<PKCS12, Freeing<PKCS12_free>> file(
        d2i_PKCS12_bio(reader().get(), nullptr));
    if (!file)
      return problem(bytes_.empty()
                         ? "is empty"
                         : "is in neither PEM nor PKCS12 format; save a PEM file as UTF-8");
    EVP_PKEY* own_key = nullptr;
    X509* own = nullptr;
    STACK_OF(X509)* others = nullptr;
    if (PKCS12_parse(file.get(), password_.c_str(), &own_key, &own, &others) != 1) {
      if (ERR_GET_REASON(ERR_peek_last_error()) == PKCS12_R_MAC_VERIFY_FAILURE) return locked();
      return problem("cannot be decrypted: " + openssl_reason() +
                     "; convert it to PEM with `openssl pkcs12 -legacy`");
    }
    Contents contents{{}, PrivateKey(own_key)};
    if (own != nullptr) contents.certificates.emplace_back(own);
    while (X509* const next = sk_X509_shift(others)) contents.certificates.emplace_back(next);
    sk_X509_free(others);
    return contents;
  }

  std::string name_;
  std::string password_;
  std::string bytes_;
};

Result<void> trust_cas(SSL_CTX* context, TlsRole role, const TlsSource& source) {
  const auto store = Store::open(source, "CA");
  if (!store) return std::unexpected(store.error());
  const auto certificates = store->certificates();
  if (!certificates) return std::unexpected(certificates.error());
  X509_STORE* const trusted = SSL_CTX_get_cert_store(context);
  // As in Java, every certificate in the file is a trust anchor, whether or not it is a root.
  X509_STORE_set_flags(trusted, X509_V_FLAG_PARTIAL_CHAIN);
  for (const Certificate& certificate : *certificates) {
    if (X509_STORE_add_cert(trusted, certificate.get()) != 1 ||
        (role == TlsRole::server && SSL_CTX_add_client_CA(context, certificate.get()) != 1)) {
      return store->problem("cannot be used: " + openssl_reason());
    }
  }
  return {};
}

Result<void> use_identity(SSL_CTX* context, const TlsFiles& files) {
  const auto store = Store::open(files.certificate, "certificate");
  if (!store) return std::unexpected(store.error());
  const auto chain = store->certificates();
  if (!chain) return std::unexpected(chain.error());
  const auto key_store = files.key.empty() ? store : Store::open(files.key, "key");
  if (!key_store) return std::unexpected(key_store.error());
  const auto key = key_store->key();
  if (!key) return std::unexpected(key.error());

  if (X509_check_private_key(chain->front().get(), key->get()) != 1) {
    return key_store->problem("holds a key that does not match the first certificate in '" +
                              files.certificate.path + "'");
  }
  bool usable = SSL_CTX_use_certificate(context, chain->front().get()) == 1 &&
                SSL_CTX_use_PrivateKey(context, key->get()) == 1;
  for (std::size_t i = 1; usable && i < chain->size(); ++i) {
    usable = SSL_CTX_add1_chain_cert(context, (*chain)[i].get()) == 1;
  }
  if (!usable) return store->problem("cannot be used: " + openssl_reason());
  return {};
}

int verify_mode(TlsRole role, ClientAuth client_auth) {
  if (role == TlsRole::client || client_auth == ClientAuth::optional) return SSL_VERIFY_PEER;
  if (client_auth == ClientAuth::none) return SSL_VERIFY_NONE;
  return SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
}

}  // namespace

Result<TlsContext> TlsContext::load(TlsRole role, const TlsFiles& files) {
  const bool server = role == TlsRole::server;
  if (files.certificate.empty() && (server || !files.key.empty())) {
    return fail(Cause::settings, server ? "a TLS server requires a certificate"
                                        : "a TLS key is set without a certificate");
  }
  if (server && files.client_auth != ClientAuth::none && files.ca.empty()) {
    return fail(Cause::settings, "verifying client certificates requires a CA file");
  }

  ERR_clear_error();
  SSL_CTX* const native = SSL_CTX_new(server ? TLS_server_method() : TLS_client_method());
  if (native == nullptr) {
    return fail(Cause::settings, "cannot create a TLS context: " + openssl_reason());
  }
  TlsContext context;
  context.context_.reset(native, SSL_CTX_free);
  context.role_ = role;
  context.verify_host_name_ = files.verify_host_name;

  if (SSL_CTX_get_min_proto_version(native) < TLS1_2_VERSION) {
    SSL_CTX_set_min_proto_version(native, TLS1_2_VERSION);
  }
  // A resumed session would skip the verification against reloaded CAs.
  SSL_CTX_set_options(native, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(native, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(native, 0);
  SSL_CTX_set_mode(native, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                               SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_verify(native, verify_mode(role, files.client_auth), nullptr);

  if (!files.ca.empty()) {
    if (auto done = trust_cas(native, role, files.ca); !done) return std::unexpected(done.error());
  } else if (!server && SSL_CTX_set_default_verify_paths(native) != 1) {
    return fail(Cause::settings, "cannot load the system's CAs: " + openssl_reason());
  }
  if (!files.certificate.empty()) {
    if (auto done = use_identity(native, files); !done) return std::unexpected(done.error());
  }
  ERR_clear_error();
  return context;
}

TlsContext TlsContext::presenting(Identity identity) const {
  TlsContext other = *this;
  other.identity_ = std::move(identity);
  return other;
}

Result<std::shared_ptr<ReloadableTls>> ReloadableTls::load(TlsRole role, TlsFiles files) {
  auto context = TlsContext::load(role, files);
  if (!context) return std::unexpected(context.error());
  return std::make_shared<ReloadableTls>(std::move(*context), std::move(files));
}

TlsContext ReloadableTls::current() const {
  const std::scoped_lock lock(mutex_);
  return context_;
}

Result<void> ReloadableTls::reload() {
  auto context = TlsContext::load(current().role(), files_);
  if (!context) return std::unexpected(context.error());
  const std::scoped_lock lock(mutex_);
  context_ = std::move(*context);
  return {};
}

}  // namespace muster::client
