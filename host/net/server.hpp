// The listeners and their connections. Asio stays behind Impl.
//
// Threads: `bind` is [any]; [control] to accept and drain; connections live each on one thread of
// the IoPool.
#pragma once

#include "config/host_config.hpp"
#include "dispatch/dispatcher.hpp"
#include "net/io_pool.hpp"

#include <client/socket.hpp>
#include <client/tls.hpp>

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

namespace muster::host {

enum class ClientFault : std::uint8_t {
  proxy_header,
  handshake,  // of TLS
  login,
  request,  // one that needs a valid login, or no login in time
};

// A connection that is closed for a reason of security.
struct RefusedClient {
  ClientFault fault;
  std::string_view listener;
  std::string_view client_host;
  std::string_view why;
};

// A connection that is closed because of a request's API or version.
struct RefusedVersion {
  std::string_view client_host;
  std::string_view client_id;
  std::string_view request;  // the API and version
  std::string_view why;
};

class RequestTally;

class NetObserver {
 public:
  virtual ~NetObserver() = default;
  virtual void opened() = 0;
  virtual void closed() = 0;
  virtual void requests(std::uint64_t count) = 0;
  virtual void repeated_heartbeat() {}
  // Where the connections of one thread count their requests; see RequestStats::tally_of.
  virtual RequestTally& tally_of(const void* thread) = 0;
  virtual void unread(int by) = 0;  // connections that are open but not read, more or less
  virtual void closed_idle() = 0;
  virtual void closed_by_limit(std::string_view client_host, std::string_view why) = 0;
  virtual void accept_failed(std::string_view why) = 0;
  virtual void refused_frame(std::string_view why) = 0;
  virtual void refused_version(const RefusedVersion& refused) = 0;
  virtual void logged_in() = 0;
  virtual void refused_client(const RefusedClient& client) = 0;
  // A client produces or fetches on a shared port, but its handshake named no node.
  virtual void named_no_node(std::string_view listener, std::string_view client_host) = 0;
};

struct ServerParts {
  IoPool* pool = nullptr;
  Dispatcher* dispatcher = nullptr;
  NetObserver* observer = nullptr;
  Clock* clock = nullptr;
  std::atomic<std::uint64_t>* request_ids = nullptr;
  LimitsConfig limits = {};
  std::uint64_t connection_capacity = 0;  // what the open file limit allows
  bool broker_relays = false;
};

// What the connections to one port are.
struct PortRole {
  std::string listener;
  std::int32_t node = MUSTER_NO_NODE;
  bool uses_sasl = false;
  // [any] The context for a new connection. Empty if the port does not use TLS.
  std::function<client::TlsContext()> tls = {};
  bool certificate_names_client = false;
  // [any] Set if the nodes share the port. Returns the node for the name in a TLS handshake:
  // MUSTER_NO_NODE for a bootstrap name, and nothing for the name of an unknown node.
  std::function<std::optional<std::int32_t>(std::string_view)> node_by_name = {};
  // The addresses that must send a PROXY header. The ranges outlive the server.
  std::span<const base::IpRange> proxies = {};
  // If set, it gets each new socket and its remote host, and the server makes no connection of it.
  std::function<void(client::Descriptor, std::string)> adopt = {};
};

struct ConnectionIdentity {
  std::uint64_t id = 0;
  PortRole role;
  std::string client_host;  // "/127.0.0.1"
  bool is_proxied = false;  // `client_host` is the balancer until its header has been read
};

class Server {
 public:
  explicit Server(ServerParts parts);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Returns the IP address and port that were bound, or an error message. Port 0 takes a free one.
  // After accept(), the new port accepts at once.
  [[nodiscard]] std::expected<Address, std::string> bind(const Address& address, PortRole role);
  // Listens on a socket in the file system as well, for who may open it; after the listeners, of
  // which `listener` names the one that it counts as. Empty: fine; otherwise why not.
  [[nodiscard]] std::string bind_local(const std::filesystem::path& path,
                                       const std::string& listener);
  // Starts to accept on all listeners.
  void accept();
  // Accepts and reads nothing more; connections close once what they owe is answered and sent.
  // It takes one node's connections after the other, `gap` apart, and blocks for up to 2 s.
  void drain(std::chrono::milliseconds gap = {});
  bool is_draining() const;
  std::size_t connections() const;
  void close_connection(std::uint64_t connection);
  // [any] Closes all connections but those of the local socket, and returns their number.
  std::size_t close_clients();
  std::uint64_t in_flight_bytes() const;
  std::uint64_t receiving_bytes() const;
  std::uint64_t unsent_bytes() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace muster::host
