#include "connection.hpp"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <system_error>
#include <utility>

namespace muster::registration {
namespace {

constexpr std::int32_t max_response_size = 1 << 28;

std::string error_text(int error) { return std::generic_category().message(error); }

}  // namespace

Connection::Connection(const Address& address, std::string client_id, milliseconds timeout)
    : name_(address.host + ":" + address.port),
      client_id_(std::move(client_id)),
      timeout_(timeout) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  const int unresolved = ::getaddrinfo(address.host.c_str(), address.port.c_str(), &hints, &first);
  if (unresolved != 0) fail(::gai_strerror(unresolved));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  // The send timeout also bounds connect().
  const timeval limit{timeout.count() / 1000, timeout.count() % 1000 * 1000};
  int error = 0;
  for (const addrinfo* at = first; at != nullptr; at = at->ai_next) {
    socket_ = ::socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket_ >= 0 && ::setsockopt(socket_, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
        ::connect(socket_, at->ai_addr, at->ai_addrlen) == 0) {
      return;
    }
    error = errno == EINPROGRESS ? ETIMEDOUT : errno;
    ::close(socket_);
  }
  fail(error_text(error));
}

Connection::~Connection() { ::close(socket_); }

void Connection::send(std::int16_t key, std::int16_t version, Bytes body) {
  const Buffer header = pack(0, key, version, ++correlation_id_, client_id_);
  Buffer frame = pack(0, static_cast<std::int32_t>(header.size() + body.size()));
  frame.insert(frame.end(), header.begin(), header.end());
  frame.insert(frame.end(), body.begin(), body.end());
  for (Bytes rest = frame; !rest.empty();) {
    const ssize_t sent = ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0) fail(error_text(errno));
    rest = rest.subspan(static_cast<std::size_t>(sent));
  }
}

// After a signal, a response still has a second to arrive, so that the consumer can leave its
// group.
void Connection::wait_readable(Clock::time_point deadline) const {
  for (pollfd watched{socket_, POLLIN, 0};;) {
    if (stopping != 0) deadline = std::min(deadline, Clock::now() + milliseconds(1000));
    const auto left = std::chrono::ceil<milliseconds>(deadline - Clock::now()).count();
    if (::poll(&watched, 1, static_cast<int>(std::clamp<std::int64_t>(left, 0, 1000))) > 0) return;
    if (left <= 0) fail("no response in time");
  }
}

void Connection::read_exactly(std::size_t size, Clock::time_point deadline) {
  received_.resize(size);
  for (std::size_t done = 0; done < size;) {
    wait_readable(deadline);
    const ssize_t got = ::recv(socket_, received_.data() + done, size - done, 0);
    if (got <= 0) fail(got == 0 ? "the connection was closed" : error_text(errno));
    done += static_cast<std::size_t>(got);
  }
}

Bytes Connection::receive(milliseconds timeout) {
  const auto deadline = Clock::now() + timeout;
  read_exactly(4, deadline);
  const std::int32_t size = protocol::Reader(received_).read_int32();
  if (size < 4 || size > max_response_size) fail("this is not a Kafka listener");
  read_exactly(static_cast<std::size_t>(size), deadline);
  if (protocol::Reader(received_).read_int32() != correlation_id_) fail("wrong correlation id");
  return Bytes(received_).subspan(4);
}

}  // namespace muster::registration
