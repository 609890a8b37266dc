#include <client/source_ip.hpp>

#include <netdb.h>
#include <sys/socket.h>

namespace muster::client {

// Connecting a datagram socket selects a source address, and sends nothing.
std::string source_ip(const Endpoint& broker) {
  const auto* const peer = reinterpret_cast<const sockaddr*>(broker.storage.data());
  const Descriptor socket(::socket(peer->sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_storage storage{};
  auto* const own = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  std::array<char, NI_MAXHOST> text{};
  const bool is_known =
      socket.get() >= 0 && ::connect(socket.get(), peer, broker.size) == 0 &&
      ::getsockname(socket.get(), own, &size) == 0 &&
      ::getnameinfo(own, size, text.data(), NI_MAXHOST, nullptr, 0, NI_NUMERICHOST) == 0;
  return is_known ? text.data() : "";
}

}  // namespace muster::client
