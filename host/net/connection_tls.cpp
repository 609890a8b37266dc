// The I/O of a connection that uses TLS. Asio only waits for the socket; client::Stream moves the
// bytes.
#include "net/connection.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/container/static_vector.hpp>

#include <sys/socket.h>
#include <unistd.h>

namespace muster::host {
namespace {

constexpr std::uint8_t tls_handshake_record = 0x16;
constexpr std::size_t tls_pieces_max = 64;
// At least one TLS record, because a write that blocked must be offered its record again.
constexpr std::size_t tls_file_chunk_bytes = 64U << 10;

}  // namespace

// The analyzer does not model coroutine frames, and reports a null pointer inside Asio.
// NOLINTBEGIN(clang-analyzer-core.NullDereference)
boost::asio::awaitable<bool> Connection::await_socket(client::IoStatus status) {
  using client::IoStatus;
  if (status != IoStatus::want_read && status != IoStatus::want_write) co_return false;
  boost::system::error_code error;
  const auto event =
      status == IoStatus::want_read ? StreamSocket::wait_read : StreamSocket::wait_write;
  co_await socket_.async_wait(event,
                              boost::asio::redirect_error(boost::asio::use_awaitable, error));
  // Reading the end of a deaf socket would end the TLS session, and with it the owed responses.
  co_return !error && !shut_ && !deaf_;
}

boost::asio::awaitable<bool> Connection::shake_hands() {
  // A load balancer's probe, which sends nothing, is not a failure.
  std::uint8_t first = 0;
  for (ssize_t count = -1; count != 1;) {
    const bool readable = co_await await_socket(client::IoStatus::want_read);
    if (!readable) co_return false;
    count = ::recv(socket_.native_handle(), &first, 1, MSG_PEEK);
    if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR)) co_return false;
  }
  if (first != tls_handshake_record) {
    report(ClientFault::handshake, std::string("the client sent plaintext, but this listener uses "
                                               "TLS; set its security.protocol to ") +
                                       (identity_.role.uses_sasl ? "SASL_SSL" : "SSL"));
    co_return false;
  }
  tls_ = std::make_unique<client::Stream>(socket_.native_handle());
  if (const auto started = tls_->start_tls(identity_.role.tls()); !started) {
    report(ClientFault::handshake, started.error().what);
    co_return false;
  }
  for (client::Io io = tls_->handshake(); io.status != client::IoStatus::ok;
       io = tls_->handshake()) {
    if (io.status == client::IoStatus::closed) {
      report(ClientFault::handshake,
             "the client closed the connection; check that it trusts the listener's certificate");
    } else if (io.status == client::IoStatus::error) {
      report(ClientFault::handshake, tls_->failure().what);
    }
    const bool ready = co_await await_socket(io.status);
    if (!ready) co_return false;
  }
  shakes_hands_ = false;
  if (identity_.role.certificate_names_client) {
    if (const auto subject = tls_->peer_subject()) login_.identify("User:" + *subject);
  }
  if (!login_.is_due()) login_timer_.cancel();
  co_return true;
}

boost::asio::awaitable<std::size_t> Connection::read_tls(std::span<std::uint8_t> into) {
  client::Io io{client::IoStatus::want_read};
  if (tls_->pending()) {
    // An empty read makes no system call, but lets the other connections of this thread run.
    boost::system::error_code ignored;
    co_await socket_.async_read_some(
        boost::asio::mutable_buffer(),
        boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
    if (shut_ || deaf_) co_return 0;
    io = tls_->read(into);
  }
  while (io.status != client::IoStatus::ok) {
    const bool ready = co_await await_socket(io.status);
    if (!ready) co_return 0;
    io = tls_->read(into);
  }
  co_return io.bytes;
}
// NOLINTEND(clang-analyzer-core.NullDereference)

std::size_t Connection::send_tls(boost::system::error_code& error) {
  boost::container::static_vector<client::Stream::Piece, tls_pieces_max> pieces;
  std::array<std::uint8_t, tls_file_chunk_bytes> chunk;
  sending_.each_from(sent_, [&](const OutPiece& piece) {
    if (piece.data != nullptr) {
      pieces.emplace_back(piece.data, piece.size);
      return pieces.size() < tls_pieces_max;
    }
    const std::size_t wanted = std::min(piece.size, chunk.size());
    const ssize_t count = ::pread(piece.in.file, chunk.data(), wanted, piece.in.offset);
    // Fewer bytes: the file is shorter than it was said to be.
    if (count == static_cast<ssize_t>(wanted)) {
      pieces.emplace_back(chunk.data(), wanted);
    } else {
      error.assign(count < 0 ? errno : EIO, boost::system::system_category());
    }
    return false;
  });
  if (error) return 0;
  const client::Io io = tls_->write(std::span(pieces.data(), pieces.size()));
  // Without renegotiation, a write never waits for input.
  if (io.status == client::IoStatus::want_write) {
    error = boost::asio::error::would_block;
  } else if (io.status != client::IoStatus::ok) {
    error = boost::asio::error::broken_pipe;
  }
  return io.bytes;
}

}  // namespace muster::host
