// Non-blocking I/O on a connected socket, with or without TLS. One thread at a time may use a
// stream. It never raises SIGPIPE.
#pragma once

#include <client/socket.hpp>
#include <client/tls.hpp>

#include <optional>
#include <span>
#include <vector>

namespace muster::client {

enum class IoStatus {
  ok,
  want_read,   // call again when the socket is readable; with TLS a write can need this
  want_write,  // call again when the socket is writable; with TLS a read can need this
  closed,      // the peer closed or reset the connection
  error,       // see Stream::failure
};

struct Io {
  IoStatus status = IoStatus::ok;
  std::size_t bytes = 0;  // 0 unless the status is `ok`
};

class Stream {
 public:
  using Piece = std::span<const std::uint8_t>;

  Stream() = default;
  // The socket must be non-blocking. The first form closes it, the second leaves that to the
  // caller.
  explicit Stream(Descriptor owned) : descriptor_(owned.get()), owned_(std::move(owned)) {}
  explicit Stream(int borrowed) : descriptor_(borrowed) {}

  // Switches to TLS in the context's role, before any I/O. A client passes the name or IP address
  // that the server's certificate must have; a name is also sent as SNI.
  [[nodiscard]] Result<void> start_tls(const TlsContext& context, const std::string& host = {});

  // Call until it returns `ok`, which it does at once without TLS. With TLS 1.3, a client learns
  // that its certificate was refused only from its first read.
  [[nodiscard]] Io handshake();

  // `ok` means at least one byte, unless `into` is empty. Fewer bytes than fit mean that nothing
  // more has arrived.
  [[nodiscard]] Io read(std::span<std::uint8_t> into);

  // Writes a prefix of the pieces. The next write must start with all bytes that were offered and
  // not taken, since TLS may have encrypted some of them; they may have moved, and more may follow.
  [[nodiscard]] Io write(std::span<const Piece> pieces);
  [[nodiscard]] Io write(Piece bytes) { return write(std::span<const Piece>(&bytes, 1)); }

  // Whether `read` has something to report although the socket may never become readable. Check
  // this before waiting, unless the last read returned want_read.
  [[nodiscard]] bool pending() const;

  // Sends TLS's close_notify if the socket takes it at once. The socket stays open.
  void shutdown();

  // Why the last call returned `closed` or `error`. The text does not name the peer.
  [[nodiscard]] const Failure& failure() const { return failure_; }
  // The subject of the peer's verified certificate in RFC 2253 form, as in Kafka's principals.
  [[nodiscard]] std::optional<std::string> peer_subject() const;
  // That certificate as DER, or nothing.
  [[nodiscard]] std::vector<std::uint8_t> peer_certificate() const;
  // The host name that the client sent in its handshake (SNI), or an empty string.
  [[nodiscard]] std::string_view server_name() const;
  [[nodiscard]] bool is_tls() const { return tls_ != nullptr; }
  [[nodiscard]] int descriptor() const { return descriptor_; }

 private:
  struct FreeTls {
    void operator()(ssl_st* tls) const;
  };

  Io socket_failure(int error, IoStatus if_blocked);
  Io tls_failure(int result);
  Io write_tls(std::span<const Piece> pieces);

  int descriptor_ = -1;
  Descriptor owned_;
  std::unique_ptr<ssl_st, FreeTls> tls_;
  IoStatus tls_end_ = IoStatus::ok;  // `closed` or `error` once the TLS session is unusable
  bool starved_ = false;             // the last TLS read stopped for want of input
  Failure failure_;
};

}  // namespace muster::client
