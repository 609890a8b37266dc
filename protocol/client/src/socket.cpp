#include <client/socket.hpp>

#include <base/ascii.hpp>
#include <client/secret.hpp>

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <climits>
#include <cstring>
#include <optional>
#include <system_error>

namespace muster::client {
namespace {

static_assert(sizeof(sockaddr_storage) <= sizeof(Endpoint::storage));

std::unexpected<Failure> connect_failure(int error, const Address& address) {
  if (error == ECONNREFUSED) {
    return fail(Cause::unreachable, "connection refused by " + address.text());
  }
  return fail(Cause::unreachable, "cannot connect to " + address.text() + ": " +
                                      std::generic_category().message(error));
}

}  // namespace

std::string Address::text() const {
  return (host.contains(':') ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

Result<Address> parse_address(std::string_view text) {
  const auto refuse = [text](std::string_view why) {
    return fail(Cause::settings,
                "'" + quotable({}, text) + "' is not a valid address: " + std::string(why));
  };
  std::string_view rest = base::trim(text, " \t");
  if (const std::size_t at = rest.find("://"); at != std::string_view::npos) {
    rest.remove_prefix(at + 3);
  }
  const std::size_t colon = rest.rfind(':');
  if (colon == std::string_view::npos || rest.ends_with(']')) return refuse("expected HOST:PORT");

  std::string_view host = rest.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.contains(':')) {
    return refuse("expected HOST:PORT, with an IPv6 address in brackets");
  }
  const auto misplaced = [](char c) { return c <= ' ' || std::string_view("[]/,@").contains(c); };
  if (host.empty() || std::ranges::any_of(host, misplaced)) return refuse("expected HOST:PORT");

  Address address{std::string(host)};
  const char* const end = rest.data() + rest.size();
  const auto parsed = std::from_chars(rest.data() + colon + 1, end, address.port);
  if (parsed.ec != std::errc() || parsed.ptr != end || address.port == 0) {
    return refuse("the port must be between 1 and 65535");
  }
  return address;
}

Result<std::vector<Endpoint>> resolve(const Address& address) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error =
      ::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &wanted, &found);
  if (error != 0) {
    return fail(Cause::unreachable,
                "'" + address.host + "' cannot be resolved: " + ::gai_strerror(error));
  }
  std::vector<Endpoint> endpoints;
  for (const addrinfo* at = found; at != nullptr; at = at->ai_next) {
    Endpoint& endpoint = endpoints.emplace_back();
    endpoint.size = at->ai_addrlen;
    std::memcpy(endpoint.storage.data(), at->ai_addr, at->ai_addrlen);
  }
  ::freeaddrinfo(found);
  return endpoints;
}

Result<Descriptor> start_connect(const Endpoint& endpoint, const Address& address) {
  sockaddr_storage peer{};
  std::memcpy(&peer, endpoint.storage.data(), sizeof peer);
  Descriptor socket(::socket(peer.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (socket.get() < 0) return connect_failure(errno, address);
  const int on = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(socket.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&peer), endpoint.size) != 0 &&
      errno != EINPROGRESS) {
    return connect_failure(errno, address);
  }
  return socket;
}

Result<void> finish_connect(int descriptor, const Address& address) {
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  if (error != 0) return connect_failure(error, address);
  return {};
}

void limit_retransmission(int descriptor, std::chrono::milliseconds limit) {
  const auto ms = static_cast<unsigned>(limit.count());
  ::setsockopt(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, sizeof ms);
}

bool ready_before(int descriptor, bool writable, std::chrono::steady_clock::time_point until,
                  const std::stop_token& stop) {
  const std::int64_t slice_ms = stop.stop_possible() ? 100 : INT_MAX;
  while (!stop.stop_requested()) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
    if (left.count() <= 0) return false;
    pollfd entry{descriptor, static_cast<short>(writable ? POLLOUT : POLLIN), 0};
    const int ready =
        ::poll(&entry, 1, static_cast<int>(std::min<std::int64_t>(left.count(), slice_ms)));
    if (ready > 0) return true;
    if (ready < 0 && errno != EINTR) return false;
  }
  return false;
}

// Each IP address gets an equal share of the time, so that a silent one does not hide the others.
Result<Descriptor> connect_within(const Address& address, std::chrono::milliseconds timeout,
                                  const std::stop_token& stop) {
  const auto endpoints = resolve(address);
  if (!endpoints) return std::unexpected(endpoints.error());
  std::optional<Failure> failure;
  for (const Endpoint& endpoint : *endpoints) {
    const auto until = std::chrono::steady_clock::now() + timeout / std::ssize(*endpoints);
    auto socket = start_connect(endpoint, address);
    const Result<void> connected = !socket ? std::unexpected(socket.error())
                                   : ready_before(socket->get(), true, until, stop)
                                       ? finish_connect(socket->get(), address)
                                       : no_response(address.text(), timeout);
    if (connected) return socket;
    // A refusal says more than an address family that this machine lacks.
    if (!failure || socket) failure = connected.error();
  }
  return std::unexpected(failure.value_or(Failure{}));
}

std::unexpected<Failure> no_response(const std::string& peer, std::chrono::milliseconds timeout) {
  const auto ms = timeout.count();
  return fail(Cause::unreachable,
              "no response from " + peer + " within " +
                  (ms % 1000 == 0 ? std::to_string(ms / 1000) + " s" : std::to_string(ms) + " ms"));
}

}  // namespace muster::client
