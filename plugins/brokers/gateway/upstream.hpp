// The upstream cluster as the relay and the copy of the ACLs see it.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include <client/cluster_call.hpp>

namespace muster::client {
class TlsContext;
}

namespace muster::gateway::probes {
struct Question;
}

namespace muster::gateway {

// Any thread may call any function, and only `call_and_wait` blocks. Callbacks run one at a time
// on the service thread and must not block. That thread stops before the relay and the copy of the
// ACLs are destroyed, and callbacks that have not run by then are dropped.
class Upstream {
 public:
  static constexpr std::int64_t longest_keep_alive_ms = 60'000;

  virtual ~Upstream() = default;

  // Where to connect for `node`. For client::any_node, successive calls rotate over the brokers
  // that are up, or else over all brokers and the bootstrap servers. Returns null if the node is
  // unknown or its name has not been resolved yet; otherwise `resolved` is not empty.
  [[nodiscard]] virtual std::shared_ptr<const client::BrokerAddress> address_of(
      std::int32_t node) = 0;
  // Reports that no connection to `address` could be made. Its name is resolved again, any_node
  // avoids it for a while, and `why` is logged, with a limit on the rate.
  virtual void connect_failed(const client::BrokerAddress& address, std::string_view why) = 0;
  // Reports that a broker accepted a client's connection, and closed it before any response.
  virtual void closed_early(const client::BrokerAddress& /*address*/) {}
  // Reports that the upstream has denied the service principal a right that Muster needs.
  virtual void was_denied(const probes::Question& /*right*/) {}
  // Reports that a connection has waited long for this broker. Repeat it while the wait lasts.
  [[nodiscard]] virtual client::Liveness suspect(std::int32_t /*node*/) {
    return client::Liveness::responsive;
  }

  // The context for the connection of a client with this certificate, which is DER or empty. It is
  // null if the upstream does not use TLS. After a failure, which is logged, close the client.
  [[nodiscard]] virtual client::Result<std::shared_ptr<const client::TlsContext>> client_tls(
      std::string_view /*certificate*/) {
    return nullptr;
  }
  [[nodiscard]] virtual bool uses_sasl() const = 0;
  // Whether the brokers advertise the addresses that clients are meant to use.
  [[nodiscard]] virtual bool is_fronted() const { return false; }
  // Whether other hosts may serve this one's clients.
  [[nodiscard]] virtual bool has_peers() const { return false; }
  // How long a connection may be idle before it needs a request, lest the broker close it.
  [[nodiscard]] virtual std::int64_t keep_alive_ms() const { return longest_keep_alive_ms; }

  // Reports a broker's true address from a relayed response. This is cheap if it is known.
  virtual void saw_broker(std::int32_t node, std::string_view host, std::int32_t port) = 0;
  // Reports that a relayed request created, grew or deleted topics. Calls are coalesced.
  virtual void topics_changed() = 0;

  // Calls `node`, or client::any_node, as the service principal. `done` runs once, later.
  virtual void call(std::int32_t node, client::ClusterCall call, client::CallDone done) = 0;
  // As `call`, for the checks at start and in `muster check`. Never use it on the service thread.
  [[nodiscard]] virtual client::CallResult call_and_wait(std::int32_t node,
                                                         client::ClusterCall call) = 0;
  // Runs `task` after each `period`.
  virtual void every(std::chrono::milliseconds period, std::function<void()> task) = 0;
  // Runs `task` once, after `delay`.
  virtual void after(std::chrono::milliseconds delay, std::move_only_function<void()> task) = 0;
};

}  // namespace muster::gateway
