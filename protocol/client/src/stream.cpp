#include <client/stream.hpp>
#include <client/subject.hpp>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace muster::client {
namespace {

constexpr std::size_t tls_record_bytes = 16384;
constexpr std::size_t pieces_per_write = 64;

template <class SystemCall>
ssize_t uninterrupted(SystemCall call) {
  for (;;) {
    const ssize_t result = call();
    if (result >= 0 || errno != EINTR) return result;
  }
}

int socket_of(BIO* bio) { return static_cast<int>(reinterpret_cast<intptr_t>(BIO_get_data(bio))); }

int bio_send(BIO* bio, const char* bytes, int size) {
  BIO_clear_retry_flags(bio);
  const ssize_t count = uninterrupted(
      [&] { return ::send(socket_of(bio), bytes, static_cast<std::size_t>(size), MSG_NOSIGNAL); });
  if (count < 0 && errno == EAGAIN) BIO_set_retry_write(bio);
  return static_cast<int>(count);
}

// The end of the input reaches the caller as SSL_ERROR_SYSCALL with errno 0. A missing close_notify
// is no error, since Kafka's frames carry their size.
int bio_receive(BIO* bio, char* into, int size) {
  BIO_clear_retry_flags(bio);
  const ssize_t count = uninterrupted(
      [&] { return ::recv(socket_of(bio), into, static_cast<std::size_t>(size), 0); });
  if (count == 0) errno = 0;
  if (count < 0 && errno == EAGAIN) BIO_set_retry_read(bio);
  return static_cast<int>(count);
}

long bio_control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/) {
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

// OpenSSL's own socket BIO uses write(2), which raises SIGPIPE.
BIO* new_socket_bio(int descriptor) {
  static const std::unique_ptr<BIO_METHOD, void (*)(BIO_METHOD*)> method(
      [] {
        BIO_METHOD* const made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "muster socket");
        if (made == nullptr) return made;
        BIO_meth_set_write(made, bio_send);
        BIO_meth_set_read(made, bio_receive);
        BIO_meth_set_ctrl(made, bio_control);
        return made;
      }(),
      BIO_meth_free);
  BIO* const bio = method ? BIO_new(method.get()) : nullptr;
  if (bio == nullptr) return nullptr;
  BIO_set_data(bio, reinterpret_cast<void*>(static_cast<intptr_t>(descriptor)));
  BIO_set_init(bio, 1);
  return bio;
}

bool expect_server(SSL* tls, const std::string& host, bool verify) {
  ASN1_OCTET_STRING* const ip = a2i_IPADDRESS(host.c_str());
  const bool is_ip = ip != nullptr;
  ASN1_OCTET_STRING_free(ip);
  if (is_ip)
    return !verify || X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), host.c_str()) == 1;

  // Certificates and SNI have no trailing dot. An empty name would switch the check off.
  const std::string dns = host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
  if (dns.empty() || dns.starts_with('.') || dns.contains('\0')) return !verify;
  SSL_set_hostflags(tls, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  return SSL_set_tlsext_host_name(tls, dns.c_str()) == 1 &&
         (!verify || SSL_set1_host(tls, dns.c_str()) == 1);
}

Failure explain_tls_error(SSL* tls, unsigned long error) {
  const char* const known = ERR_reason_error_string(error);
  const std::string reason = known == nullptr ? "unknown error" : known;
  const std::string peer = SSL_is_server(tls) == 1 ? "the client" : "the server";
  if (const long verdict = SSL_get_verify_result(tls); verdict != X509_V_OK) {
    const bool name_differs =
        verdict == X509_V_ERR_HOSTNAME_MISMATCH || verdict == X509_V_ERR_IP_ADDRESS_MISMATCH;
    return {Cause::certificate,
            peer + "'s certificate " +
                (name_differs ? "was issued for another host: " : "is not trusted: ") +
                X509_verify_cert_error_string(verdict)};
  }
  switch (ERR_GET_LIB(error) == ERR_LIB_SSL ? ERR_GET_REASON(error) : 0) {
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return {Cause::certificate, "the client sent no certificate"};
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
      return {Cause::certificate, "the server requires a client certificate"};
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
      return {Cause::certificate, peer + " did not accept our certificate: " + reason};
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
    case SSL_R_PACKET_LENGTH_TOO_LONG:
    case SSL_R_UNKNOWN_PROTOCOL: return {Cause::protocol, peer + " does not use TLS"};
    default: return {Cause::protocol, reason};
  }
}

// The next TLS record's worth of `pieces`, after `skip` bytes of the first. Small pieces are joined
// in `joined`, since each record costs a system call.
Stream::Piece next_record(std::span<const Stream::Piece> pieces, std::size_t skip,
                          std::span<std::uint8_t> joined) {
  const Stream::Piece first = pieces.front().subspan(skip);
  if (first.size() >= joined.size() || pieces.size() == 1) {
    return first.first(std::min(first.size(), joined.size()));
  }
  std::size_t size = 0;
  for (const Stream::Piece piece : pieces) {
    const std::size_t count = std::min(piece.size() - skip, joined.size() - size);
    // GCC 12 compiles std::ranges::copy from const bytes to a loop over single bytes.
    std::copy_n(piece.data() + std::exchange(skip, 0), count, joined.data() + size);
    size += count;
    if (size == joined.size()) break;
  }
  return joined.first(size);
}

}  // namespace

void Stream::FreeTls::operator()(ssl_st* tls) const { SSL_free(tls); }

Result<void> Stream::start_tls(const TlsContext& context, const std::string& host) {
  std::unique_ptr<ssl_st, FreeTls> tls(SSL_new(context.native_handle()));
  BIO* const bio = tls ? new_socket_bio(descriptor_) : nullptr;
  if (bio == nullptr) return fail(Cause::unreachable, "cannot start TLS: out of memory");
  SSL_set_bio(tls.get(), bio, bio);
  SSL_set_read_ahead(tls.get(), 1);
  if (context.identity() && !context.identity()(tls.get())) {
    return fail(Cause::settings, "OpenSSL refuses the issued certificate or its CA as too weak");
  }
  if (context.role() == TlsRole::server) {
    SSL_set_accept_state(tls.get());
  } else if (expect_server(tls.get(), host, context.verifies_host_name())) {
    SSL_set_connect_state(tls.get());
  } else {
    return fail(Cause::settings, "'" + host + "' is not a valid host name for TLS");
  }
  tls_ = std::move(tls);
  return {};
}

Io Stream::socket_failure(int error, IoStatus if_blocked) {
  if (error == EAGAIN) return {if_blocked};
  const bool closed = error == 0 || error == ECONNRESET || error == EPIPE;
  failure_ = {Cause::unreachable,
              closed ? "the connection was closed" : std::generic_category().message(error)};
  return {closed ? IoStatus::closed : IoStatus::error};
}

Io Stream::tls_failure(int result) {
  const int error = errno;
  switch (SSL_get_error(tls_.get(), result)) {
    case SSL_ERROR_WANT_READ: return {IoStatus::want_read};
    case SSL_ERROR_WANT_WRITE: return {IoStatus::want_write};
    case SSL_ERROR_ZERO_RETURN: tls_end_ = socket_failure(0, IoStatus::error).status; break;
    case SSL_ERROR_SYSCALL: tls_end_ = socket_failure(error, IoStatus::error).status; break;
    default: failure_ = explain_tls_error(tls_.get(), ERR_peek_error()); tls_end_ = IoStatus::error;
  }
  ERR_clear_error();
  return {tls_end_};
}

Io Stream::handshake() {
  if (!tls_ || tls_end_ != IoStatus::ok) return {tls_end_};
  ERR_clear_error();
  const int result = SSL_do_handshake(tls_.get());
  if (result == 1) return {};
  const Io io = tls_failure(result);
  if (io.status == IoStatus::closed && SSL_is_server(tls_.get()) == 0) {
    // A balancer without backends does the same, so this may pass by itself.
    failure_ = {Cause::unreachable,
                "the server closed the connection during the handshake; check that it is up and "
                "that the listener uses TLS"};
  }
  return io;
}

Io Stream::read(std::span<std::uint8_t> into) {
  if (into.empty()) return {};
  if (!tls_) {
    const ssize_t count =
        uninterrupted([&] { return ::recv(descriptor_, into.data(), into.size(), 0); });
    if (count > 0) return {IoStatus::ok, static_cast<std::size_t>(count)};
    return socket_failure(count == 0 ? 0 : errno, IoStatus::want_read);
  }
  if (tls_end_ != IoStatus::ok) return {tls_end_};
  ERR_clear_error();
  starved_ = false;
  std::size_t total = 0;
  while (total < into.size()) {
    std::size_t count = 0;
    if (SSL_read_ex(tls_.get(), &into[total], into.size() - total, &count) != 1) {
      const Io io = tls_failure(0);
      starved_ = io.status == IoStatus::want_read;
      if (total == 0) return io;
      break;
    }
    total += count;
  }
  return {IoStatus::ok, total};
}

Io Stream::write(std::span<const Piece> pieces) {
  if (tls_) return write_tls(pieces);
  std::array<iovec, pieces_per_write> parts;
  msghdr message{};
  message.msg_iov = parts.data();
  for (const Piece piece : pieces) {
    if (piece.empty()) continue;
    parts[message.msg_iovlen++] = {const_cast<std::uint8_t*>(piece.data()), piece.size()};
    if (message.msg_iovlen == parts.size()) break;
  }
  if (message.msg_iovlen == 0) return {};
  const ssize_t count =
      uninterrupted([&] { return ::sendmsg(descriptor_, &message, MSG_NOSIGNAL); });
  if (count >= 0) return {IoStatus::ok, static_cast<std::size_t>(count)};
  return socket_failure(errno, IoStatus::want_write);
}

Io Stream::write_tls(std::span<const Piece> pieces) {
  if (tls_end_ != IoStatus::ok) return {tls_end_};
  ERR_clear_error();
  std::array<std::uint8_t, tls_record_bytes> joined;
  std::size_t total = 0;
  for (std::size_t skip = 0;;) {
    for (; !pieces.empty() && skip >= pieces.front().size(); pieces = pieces.subspan(1)) {
      skip -= pieces.front().size();
    }
    if (pieces.empty()) return {IoStatus::ok, total};
    const Piece record = next_record(pieces, skip, joined);
    std::size_t count = 0;
    if (SSL_write_ex(tls_.get(), record.data(), record.size(), &count) != 1) break;
    total += count;
    skip += count;
  }
  Io io = tls_failure(0);
  if (io.status == IoStatus::closed) {
    // What the peer sent before it closed can still be read, and may be an alert with the reason.
    tls_end_ = IoStatus::ok;
    std::size_t count = 0;
    if (SSL_peek_ex(tls_.get(), joined.data(), 1, &count) == 1) {
      starved_ = false;
    } else if (tls_failure(0).status == IoStatus::error) {
      io.status = IoStatus::error;
    }
    return io;
  }
  return total > 0 && io.status != IoStatus::error ? Io{IoStatus::ok, total} : io;
}

bool Stream::pending() const {
  return tls_ && (tls_end_ != IoStatus::ok || (!starved_ && SSL_has_pending(tls_.get()) == 1));
}

void Stream::shutdown() {
  if (!tls_ || tls_end_ != IoStatus::ok || SSL_is_init_finished(tls_.get()) != 1) return;
  SSL_shutdown(tls_.get());
  ERR_clear_error();
}

std::optional<std::string> Stream::peer_subject() const {
  if (!tls_ || SSL_get_verify_result(tls_.get()) != X509_V_OK) return std::nullopt;
  const X509* const certificate = SSL_get0_peer_certificate(tls_.get());
  if (certificate == nullptr) return std::nullopt;
  return java_subject(X509_get_subject_name(certificate));
}

std::vector<std::uint8_t> Stream::peer_certificate() const {
  if (!tls_ || SSL_get_verify_result(tls_.get()) != X509_V_OK) return {};
  const X509* const certificate = SSL_get0_peer_certificate(tls_.get());
  const int size = certificate != nullptr ? i2d_X509(certificate, nullptr) : 0;
  if (size <= 0) return {};
  std::vector<std::uint8_t> der(static_cast<std::size_t>(size));
  std::uint8_t* end = der.data();
  i2d_X509(certificate, &end);
  return der;
}

std::string_view Stream::server_name() const {
  const char* const name =
      tls_ ? SSL_get_servername(tls_.get(), TLSEXT_NAMETYPE_host_name) : nullptr;
  return name == nullptr ? "" : name;
}

}  // namespace muster::client
