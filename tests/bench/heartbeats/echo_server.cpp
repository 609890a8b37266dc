// The least that a server can do for a heartbeat: it reads each request's size and
// correlation id, and sends a fixed ConsumerGroupHeartbeat response.
// Usage: echo_server PORT. Several copies can share the port.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

namespace {

using namespace std::string_view_literals;

// Returns false if the connection has ended. `input` keeps an incomplete request.
bool serve(int socket, std::string& input) {
  constexpr auto after_id = "\0\0\0\0\0\0\0\0\0\0\0\0\1\0\0\0\372\377\0"sv;
  constexpr std::array<char, 4> size{0, 0, 0, 4 + after_id.size()};
  static std::array<char, 65536> chunk;
  static std::string output;
  const ssize_t count = recv(socket, chunk.data(), chunk.size(), 0);
  if (count <= 0) return false;
  input.append(chunk.data(), static_cast<std::size_t>(count));
  output.clear();
  std::size_t at = 0;
  for (std::uint32_t length = 0; input.size() - at >= 12; at += 4 + ntohl(length)) {
    std::memcpy(&length, &input[at], sizeof length);
    if (input.size() - at - 4 < ntohl(length)) break;
    output.append(size.data(), size.size()).append(input, at + 8, 4).append(after_id);
  }
  input.erase(0, at);
  return send(socket, output.data(), output.size(), MSG_NOSIGNAL) == std::ssize(output);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0), poller = epoll_create1(0);
  const auto port = static_cast<std::uint16_t>(std::stoi(argv[1]));
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(listener, SOL_SOCKET, SO_REUSEPORT, &on, sizeof on);
  setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    std::perror("echo_server");
    return 1;
  }
  const auto watch = [poller](int socket) {
    epoll_event event{EPOLLIN, {.fd = socket}};
    epoll_ctl(poller, EPOLL_CTL_ADD, socket, &event);
  };
  watch(listener);
  std::unordered_map<int, std::string> inputs;
  for (std::array<epoll_event, 128> events{};;) {
    const int ready = epoll_wait(poller, events.data(), events.size(), -1);
    for (const epoll_event& event :
         std::span(events.data(), ready > 0 ? static_cast<std::size_t>(ready) : 0)) {
      const int socket = event.data.fd;
      if (socket == listener) {
        watch(accept(listener, nullptr, nullptr));
      } else if (!serve(socket, inputs[socket])) {
        inputs.erase(socket);
        close(socket);
      }
    }
  }
}
