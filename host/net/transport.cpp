#include "net/transport.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/container/static_vector.hpp>

#include <poll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <unistd.h>

namespace muster::host {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using client::IoStatus;

constexpr std::uint8_t tls_handshake_record = 0x16;
// At least one TLS record, because a write that blocked must be offered its record again.
constexpr std::size_t tls_file_chunk_bytes = 64U << 10;

// What one call can send: pieces in memory, and the piece in a file that follows them.
template <class Piece>
struct NextPieces {
  NextPieces(const OutBuffer& bytes, std::size_t skip) {
    bytes.each_from(skip, [this](const OutPiece& piece) {
      if (piece.data == nullptr) in_file = piece;
      if (!in_file) in_memory.emplace_back(piece.data, piece.size);
      return !in_file && in_memory.size() < in_memory.capacity();
    });
  }

  boost::container::static_vector<Piece, 64> in_memory;
  std::optional<OutPiece> in_file;
};

// Without an error number, the file is shorter than it was said to be.
std::size_t file_failure(ssize_t result, error_code& error) {
  error.assign(result < 0 ? errno : EIO, boost::system::system_category());
  return 0;
}

std::size_t send_tls(client::Stream& tls, const OutBuffer& bytes, std::size_t skip,
                     error_code& error) {
  NextPieces<client::Stream::Piece> next(bytes, skip);
  std::array<std::uint8_t, tls_file_chunk_bytes> chunk;
  if (const auto& piece = next.in_file) {
    const std::size_t wanted = std::min(piece->size, chunk.size());
    const ssize_t count = ::pread(piece->in.file, chunk.data(), wanted, piece->in.offset);
    if (count != static_cast<ssize_t>(wanted)) return file_failure(count, error);
    next.in_memory.emplace_back(chunk.data(), wanted);
  }
  const client::Io io = tls.write(std::span(next.in_memory.data(), next.in_memory.size()));
  if (io.status == IoStatus::ok) return io.bytes;
  // Without renegotiation, a write never waits for input.
  error = io.status == IoStatus::want_write ? asio::error::would_block : asio::error::broken_pipe;
  return 0;
}

}  // namespace

void Transport::set_options() {
  socket_.non_blocking(true, ignored_);
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored_);
  socket_.set_option(asio::socket_base::keep_alive(true), ignored_);
}

// The analyzer does not model coroutine frames, and reports a null pointer inside Asio.
// NOLINTBEGIN(clang-analyzer-core.NullDereference)
asio::awaitable<bool> Transport::await_socket(IoStatus status) {
  if (status != IoStatus::want_read && status != IoStatus::want_write) co_return false;
  error_code error;
  const auto event =
      status == IoStatus::want_read ? StreamSocket::wait_read : StreamSocket::wait_write;
  co_await socket_.async_wait(event, asio::redirect_error(asio::use_awaitable, error));
  // Reading the end that stop_reading() made would end the TLS session, and the owed responses.
  co_return !error && state_ == State::open;
}

asio::awaitable<std::size_t> Transport::peek(std::span<std::uint8_t> into) {
  for (;;) {
    const bool readable = co_await await_socket(IoStatus::want_read);
    if (!readable) co_return 0;
    const ssize_t count = ::recv(socket_.native_handle(), into.data(), into.size(), MSG_PEEK);
    if (count >= 0) co_return static_cast<std::size_t>(count);
    if (errno != EAGAIN && errno != EINTR) co_return 0;
  }
}

asio::awaitable<Transport::Proxied> Transport::read_proxy_header() {
  constexpr std::size_t chunk_bytes = 512;
  std::vector<std::uint8_t> bytes;
  for (;;) {
    const std::size_t taken = bytes.size();
    bytes.resize(taken + chunk_bytes);
    const std::size_t count = co_await peek(std::span(bytes).subspan(taken));
    if (count == 0) {
      // A health check that sends nothing is not a failure.
      const bool is_cut_short = taken != 0 && state_ == State::open;
      co_return Proxied(std::unexpect,
                        is_cut_short ? "the connection ended within its PROXY header" : "");
    }
    bytes.resize(taken + count);
    const auto header = parse_proxy_header(bytes);
    if (!header) co_return Proxied(std::unexpect, header.error());
    const std::size_t own = *header ? (*header)->size - taken : count;
    if (::recv(socket_.native_handle(), &bytes[taken], own, 0) != static_cast<ssize_t>(own)) {
      co_return Proxied(std::unexpect, "");
    }
    if (*header) co_return **header;
  }
}

asio::awaitable<Transport::Handshake> Transport::shake_hands() {
  const auto failed = [](std::string why) { return Handshake(std::unexpect, std::move(why)); };
  // A load balancer's probe, which sends nothing, is not a failure.
  std::uint8_t first = 0;
  const std::size_t count = co_await peek({&first, 1});
  if (count == 0) co_return failed("");
  if (first != tls_handshake_record) {
    co_return failed(
        "the client sent plaintext, but this listener uses TLS; set its security.protocol to " +
        std::string(role_.uses_sasl ? "SASL_SSL" : "SSL"));
  }
  tls_ = std::make_unique<client::Stream>(socket_.native_handle());
  const auto started = tls_->start_tls(role_.tls());
  if (!started) co_return failed(started.error().what);
  for (client::Io io = tls_->handshake(); io.status != IoStatus::ok; io = tls_->handshake()) {
    if (io.status == IoStatus::error) co_return failed(tls_->failure().what);
    if (io.status == IoStatus::closed) {
      co_return failed(
          "the client closed the connection; check that it trusts the listener's certificate");
    }
    const bool ready = co_await await_socket(io.status);
    if (!ready) co_return failed("");
  }
  certificate_ = tls_->peer_certificate();
  if (role_.node_by_name) {
    const auto node = role_.node_by_name(tls_->server_name());
    if (!node) co_return failed("the client named an upstream node that this host does not know");
    node_ = *node;
  }
  if (!role_.certificate_names_client) co_return Handshake();
  co_return tls_->peer_subject();
}

// This is no coroutine, so that a read without TLS needs no further frame.
asio::awaitable<std::size_t> Transport::read(std::span<std::uint8_t> into) {
  if (tls_ && !into.empty()) return read_tls(into);
  return socket_.async_read_some(asio::buffer(into.data(), into.size()),
                                 asio::redirect_error(asio::use_awaitable, ignored_));
}

asio::awaitable<std::size_t> Transport::read_tls(std::span<std::uint8_t> into) {
  client::Io io{IoStatus::want_read};
  if (tls_->pending()) {
    // An empty read makes no system call, but lets the other connections of this thread run.
    co_await read({});
    if (state_ != State::open) co_return 0;
    io = tls_->read(into);
  }
  while (io.status != IoStatus::ok) {
    const bool ready = co_await await_socket(io.status);
    if (!ready) co_return 0;
    io = tls_->read(into);
  }
  co_return io.bytes;
}
// NOLINTEND(clang-analyzer-core.NullDereference)

bool Transport::got_proxy_header() {
  std::array<std::uint8_t, proxy_signature_bytes_max> first{};
  if (tls_) return false;
  const std::size_t count = socket_.receive(asio::buffer(first), MSG_PEEK, ignored_);
  return has_proxy_signature(std::span(first).first(count));
}

std::size_t Transport::send(const OutBuffer& bytes, std::size_t skip, error_code& error) {
  if (tls_) return send_tls(*tls_, bytes, skip, error);
  const NextPieces<asio::const_buffer> next(bytes, skip);
  const auto& piece = next.in_file;
  // A single buffer needs no scatter list.
  if (!piece && next.in_memory.size() == 1) return socket_.send(next.in_memory[0], 0, error);
  if (!piece) return socket_.send(next.in_memory, 0, error);
  if (!next.in_memory.empty()) return socket_.send(next.in_memory, MSG_MORE, error);
  off_t offset = piece->in.offset;
  const ssize_t sent = ::sendfile(socket_.native_handle(), piece->in.file, &offset, piece->size);
  return sent > 0 ? static_cast<std::size_t>(sent) : file_failure(sent, error);
}

bool Transport::hung_up(bool ignores_input, bool has_buffered_input) {
  pollfd peer{socket_.native_handle(), POLLRDHUP, 0};
  if (state_ == State::closed || ::poll(&peer, 1, 0) <= 0) return false;
  if ((peer.revents & (POLLERR | POLLHUP)) != 0) return true;
  if (state_ == State::write_only) return false;
  return ignores_input ||
         (!has_buffered_input && socket_.available(ignored_) == 0 && !(tls_ && tls_->pending()));
}

void Transport::stop_reading() {
  state_ = std::max(state_, State::write_only);
  socket_.shutdown(asio::socket_base::shutdown_receive, ignored_);
}

void Transport::close() {
  state_ = State::closed;
  if (tls_) tls_->shutdown();
  socket_.shutdown(asio::socket_base::shutdown_both, ignored_);
  socket_.close(ignored_);
}

}  // namespace muster::host
