// Moves a connection's bytes through its socket. With TLS, Asio only waits for the socket, and
// client::Stream moves the bytes. Not thread-safe.
#pragma once

#include "net/out_buffer.hpp"
#include "net/proxy_header.hpp"
#include "net/server.hpp"

#include <client/stream.hpp>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/generic/stream_protocol.hpp>

namespace muster::host {

// TCP, or the local socket.
using StreamSocket = boost::asio::generic::stream_protocol::socket;

class Transport {
 public:
  // The certificate's subject, if it names the client. An empty error is not worth a report.
  using Handshake = std::expected<std::optional<std::string>, std::string>;
  // An empty error is not worth a report.
  using Proxied = std::expected<ProxyHeader, std::string_view>;

  Transport(StreamSocket socket, const PortRole& role) : socket_(std::move(socket)), role_(role) {}

  void set_options();
  // Takes the PROXY header from the socket, and nothing that follows it.
  boost::asio::awaitable<Proxied> read_proxy_header();
  boost::asio::awaitable<Handshake> shake_hands();
  // As DER. It is empty unless the client has proved to own it.
  [[nodiscard]] Bytes client_certificate() const { return certificate_; }
  // After a failed handshake: whether the client sent a PROXY header in its place.
  bool got_proxy_header();
  // The upstream node of the port, or of the name in the handshake.
  std::int32_t node() const { return node_; }
  // Yields 0 if nothing more can be read.
  boost::asio::awaitable<std::size_t> read(std::span<std::uint8_t> into);
  // Sends what one call can of the bytes after the first `skip`, and returns their number.
  std::size_t send(const OutBuffer& bytes, std::size_t skip, boost::system::error_code& error);
  void when_writable(auto then) { socket_.async_wait(StreamSocket::wait_write, std::move(then)); }
  // Whether the peer is gone, for a caller that does not read. A reset is certain. An orderly end
  // counts if the caller `ignores_input`, or if no input is left, here or in its buffer.
  bool hung_up(bool ignores_input, bool has_buffered_input);
  void stop_reading();
  void close();

 private:
  enum class State : std::uint8_t { open, write_only, closed };

  boost::asio::awaitable<bool> await_socket(client::IoStatus status);
  // Waits for input, and copies some without taking it. Yields 0 if nothing more can be read.
  boost::asio::awaitable<std::size_t> peek(std::span<std::uint8_t> into);
  boost::asio::awaitable<std::size_t> read_tls(std::span<std::uint8_t> into);

  StreamSocket socket_;
  const PortRole& role_;
  std::unique_ptr<client::Stream> tls_;  // null without TLS
  Buffer certificate_;
  std::int32_t node_ = role_.node;
  State state_ = State::open;
  boost::system::error_code ignored_;
};

}  // namespace muster::host
