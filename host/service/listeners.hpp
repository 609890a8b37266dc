// The host's Kafka listeners: their ports, the ports of upstream nodes and the local socket.
//
// Threads: [control], except where a method says [any].
#pragma once

#include "config/options.hpp"
#include "net/addresses.hpp"
#include "net/connection_quota.hpp"
#include "net/server.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "service/data_folder.hpp"

#include <map>
#include <mutex>

namespace muster::host {

class Listeners {
 public:
  struct Parts {
    const HostConfig& config;
    Log& log;
    Metrics& metrics;
    Clock& clock;
    // Set for `muster check`, which only tries each port, and collects its warnings here.
    std::vector<std::string>* rehearsal_warnings;
  };

  explicit Listeners(Parts parts) : parts_(parts) {}

  // Binds every listener. `server` needs no limits or capacity. Returns why it failed, or "".
  [[nodiscard]] std::string open(ServerParts server, const Broker& broker, const Options& options);
  // Adds the local socket. A host also serves without it, so a failure is only logged.
  void open_local_socket(DataFolder& data_folder);
  void accept();
  // Destroys the server. The threads of the IoPool must have stopped.
  void close();

  // These two are valid between open() and close().
  [[nodiscard]] Server& server() { return *server_; }
  [[nodiscard]] std::span<const BoundListener> bound() const { return bound_; }

  // [any] The address that clients of `listener` are given for an upstream node. The first call
  // binds its port. An empty name means the first listener.
  [[nodiscard]] std::optional<Address> node_address(std::string_view listener, std::int32_t node);

 private:
  struct NodePort {
    std::optional<Address> advertised;
    std::string problem;  // the last one that was logged
    std::int64_t retry_ms = 0;
  };

  std::expected<Address, std::string> bind(std::size_t listener, const Address& address,
                                           std::int32_t node);
  std::expected<Address, std::string> bind_node(std::size_t listener, std::int32_t node);
  void warn(const std::string& message);

  Parts parts_;
  // Constructed before any plugin, because plugins size their file caches by the raised limit.
  const std::uint64_t open_files_ = raise_open_file_limit();
  bool relays_ = false;
  std::mutex mutex_;  // guards the changes of server_ and bound_, and all of what follows them
  std::unique_ptr<Server> server_;
  std::vector<BoundListener> bound_;
  std::vector<PortUse> ports_;
  std::map<std::pair<std::size_t, std::int32_t>, NodePort> nodes_;  // by listener and node id
};

}  // namespace muster::host
