// TLS contexts for clients and servers: TLS 1.2 or later, without renegotiation or resumption.
#pragma once

#include <client/failure.hpp>

#include <functional>
#include <memory>
#include <mutex>
#include <string>

struct ssl_ctx_st;  // OpenSSL's SSL_CTX
struct ssl_st;      // OpenSSL's SSL

namespace muster::client {

enum class TlsRole { client, server };
enum class ClientAuth { none, optional, required };

// Where certificates or a key come from. A path converts to it.
struct TlsSource {
  TlsSource() = default;
  TlsSource(std::string file) : path(std::move(file)) {}
  TlsSource(const char* file) : path(file) {}

  std::string path;  // a PEM or PKCS12 file; with `pem`, only a name for messages
  std::string pem;   // PEM text that is used instead of the file
  std::string password;

  [[nodiscard]] bool empty() const { return path.empty() && pem.empty(); }
  friend bool operator==(const TlsSource&, const TlsSource&) = default;
};

struct TlsFiles {
  // The CAs that the peer's certificate must chain to. Without any, a client uses the system's.
  TlsSource ca{};
  // The own certificate, followed by its intermediates. A server needs one.
  TlsSource certificate{};
  // The private key. If empty, it is read from `certificate`.
  TlsSource key{};
  ClientAuth client_auth = ClientAuth::none;  // servers only; anything but `none` needs `ca`
  bool verify_host_name = true;               // clients only; the chain is always verified

  friend bool operator==(const TlsFiles&, const TlsFiles&) = default;
};

// A cheap handle to an immutable context. Any thread may use it; each stream keeps its own alive.
class TlsContext {
 public:
  // Gives a new session its certificate and key. Returns false if it cannot.
  using Identity = std::function<bool(ssl_st*)>;

  // Reads the files. A failure has Cause::settings and names the file.
  [[nodiscard]] static Result<TlsContext> load(TlsRole role, const TlsFiles& files);

  [[nodiscard]] TlsRole role() const { return role_; }
  [[nodiscard]] bool verifies_host_name() const { return verify_host_name_; }
  // Borrowed. Call SSL_CTX_up_ref before handing it to an owner such as asio::ssl::context.
  [[nodiscard]] ssl_ctx_st* native_handle() const { return context_.get(); }

  // The same context for streams with another certificate, which is far cheaper than a new one.
  [[nodiscard]] TlsContext presenting(Identity identity) const;
  // Empty unless `presenting` made this handle.
  [[nodiscard]] const Identity& identity() const { return identity_; }

 private:
  TlsContext() = default;

  std::shared_ptr<ssl_ctx_st> context_;
  Identity identity_;
  TlsRole role_ = TlsRole::client;
  bool verify_host_name_ = true;
};

// The context for new connections, which can be read again from its files. Thread-safe.
class ReloadableTls {
 public:
  [[nodiscard]] static Result<std::shared_ptr<ReloadableTls>> load(TlsRole role, TlsFiles files);
  ReloadableTls(TlsContext context, TlsFiles files)
      : files_(std::move(files)), context_(std::move(context)) {}

  [[nodiscard]] TlsContext current() const;
  // After a failure the previous context stays in use. Open connections are never affected.
  [[nodiscard]] Result<void> reload();

 private:
  const TlsFiles files_;
  mutable std::mutex mutex_;  // guards context_
  TlsContext context_;
};

}  // namespace muster::client
