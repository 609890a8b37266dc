// The host's listeners: their ports and credentials, the ports of upstream nodes, the local socket,
// the admin listener and the peer listener.
//
// Threads: [control], except where a method says [any].
#pragma once

#include "config/options.hpp"
#include "net/addresses.hpp"
#include "net/connection_quota.hpp"
#include "net/credentials.hpp"
#include "net/server.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "service/data_folder.hpp"

#include <expected>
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

  // Before open(). If clients must log in and no admin token is configured, makes the host's own.
  // If that fails, the admin listener serves only the health checks.
  void prepare_read_token(const Options& options, DataFolder& data_folder);
  // [any] Whether the admin listener requires Credentials::read_token, which may be absent.
  [[nodiscard]] bool requires_read_token() const { return requires_read_token_; }
  // Binds every listener. `server` needs no limits or capacity.
  [[nodiscard]] std::expected<void, std::string> open(ServerParts server, const Broker& broker,
                                                      const Options& options);
  // Adds the local socket. A host also serves without it, so a failure is only logged.
  void open_local_socket(DataFolder& data_folder);
  // In a rehearsal: whether the admin listener could bind its port.
  [[nodiscard]] std::expected<void, std::string> try_admin_port() const;
  // After open(). Binds the peer listener, and returns the address that the other hosts dial.
  [[nodiscard]] std::expected<Address, std::string> open_peer(
      const Options& options, std::function<void(client::Descriptor, std::string)> adopt);
  // [any] The context for a new link between hosts, or nothing if links use no TLS.
  [[nodiscard]] std::optional<client::TlsContext> peer_tls(client::TlsRole role) const;
  void accept();
  // Destroys the server. The threads of the IoPool must have stopped.
  void close();
  // [any] As Server::close_clients, also after close().
  std::size_t close_clients();

  // These two are valid between open() and close().
  [[nodiscard]] Server& server() { return *server_; }
  [[nodiscard]] std::span<const BoundListener> bound() const { return bound_; }

  // [any] Those in use.
  [[nodiscard]] std::shared_ptr<const Credentials> credentials() const;
  // [any] Reads the files of the configuration with which the host started.
  [[nodiscard]] std::expected<Credentials, std::string> read_credentials() const;
  // [any] One line for each certificate, CA or secret that differs from the one in use.
  [[nodiscard]] std::vector<std::string> changes_in(const Credentials& wanted) const;
  // [any] Presents them to new connections.
  void use_credentials(Credentials credentials);

  // [any] The address that clients of `listener` are given for an upstream node. The first call
  // binds its port, or makes its name known. An empty `listener` means the first.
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
  // [any] See PortRole::node_by_name.
  std::optional<std::int32_t> node_by_name(std::size_t listener, std::string_view name);
  void warn_of_uncovered_node(std::size_t listener, std::int32_t node);
  void install_credentials(Credentials credentials);
  void warn_of_unencrypted_token();
  void warn(const std::string& message);

  Parts parts_;
  // Constructed before any plugin, because plugins size their file caches by the raised limit.
  const std::uint64_t open_files_ = raise_open_file_limit();
  bool relays_ = false;
  bool requires_read_token_ = false;
  UpstreamFiles upstream_files_;
  mutable std::mutex credentials_mutex_;  // guards credentials_
  std::shared_ptr<const Credentials> credentials_;
  std::mutex mutex_;  // guards the changes of server_ and bound_, and all of what follows them
  std::unique_ptr<Server> server_;
  std::vector<BoundListener> bound_;
  std::vector<PortUse> ports_;
  std::map<std::pair<std::size_t, std::int32_t>, NodePort> nodes_;  // by listener and node id
};

}  // namespace muster::host
