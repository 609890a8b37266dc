#include "client/kafka_client.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <utility>

namespace muster::bench {
namespace {

SSL_CTX* client_context() {
  static const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(
      SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  return context.get();
}

}  // namespace

KafkaConnection::KafkaConnection(const std::string& host, std::uint16_t port, bool tls)
    : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  ::inet_pton(AF_INET, host.c_str(), &address.sin_addr);
  if (::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    ::close(socket_);
    throw ConnectionError("cannot connect to " + host + ":" + std::to_string(port));
  }
  const int on = 1;
  ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (!tls) return;
  tls_.reset(SSL_new(client_context()), SSL_free);
  if (!tls_ || SSL_set_fd(tls_.get(), socket_) != 1 || SSL_connect(tls_.get()) != 1) {
    ::close(socket_);
    throw ConnectionError("no TLS handshake with " + host + ":" + std::to_string(port));
  }
}

KafkaConnection::~KafkaConnection() {
  if (socket_ >= 0) ::close(socket_);
}

KafkaConnection::KafkaConnection(KafkaConnection&& other) noexcept
    : socket_(std::exchange(other.socket_, -1)),
      tls_(std::move(other.tls_)),
      correlation_(other.correlation_) {}

void KafkaConnection::send_all(const protocol::Buffer& bytes) {
  for (std::size_t done = 0; done < bytes.size();) {
    const auto rest = std::span(bytes).subspan(done);
    const ssize_t sent = tls_ ? SSL_write(tls_.get(), rest.data(), static_cast<int>(rest.size()))
                              : ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent <= 0) throw ConnectionError("the server closed the connection");
    done += static_cast<std::size_t>(sent);
  }
}

std::size_t KafkaConnection::read_some(std::span<std::uint8_t> into) {
  const ssize_t got = tls_ ? SSL_read(tls_.get(), into.data(), static_cast<int>(into.size()))
                           : ::recv(socket_, into.data(), into.size(), 0);
  if (got <= 0) throw ConnectionError("the server closed the connection");
  return static_cast<std::size_t>(got);
}

bool KafkaConnection::has_buffered() const { return tls_ && SSL_pending(tls_.get()) > 0; }

void KafkaConnection::read_exactly(std::span<std::uint8_t> into) {
  while (!into.empty()) into = into.subspan(read_some(into));
}

protocol::Buffer KafkaConnection::receive() {
  std::uint8_t length[4];
  read_exactly(length);
  const std::size_t size = std::size_t{length[0]} << 24 | std::size_t{length[1]} << 16 |
                           std::size_t{length[2]} << 8 | length[3];
  protocol::Buffer frame(size);
  read_exactly(frame);
  return frame;
}

}  // namespace muster::bench
