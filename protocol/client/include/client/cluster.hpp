// An asynchronous client of a Kafka cluster, with a thread of its own. It connects on demand,
// keeps a bounded number of connections to each broker, and never resends a write. It honours
// throttle times, and one client id neither waits for another's throttle nor fills a pool.
#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include <client/cluster_call.hpp>
#include <client/framing.hpp>
#include <client/fronting.hpp>
#include <client/settings.hpp>

namespace muster::client {

struct Credentials {
  ClientSettings settings{};
  std::optional<TlsContext> tls{};  // required if the security protocol uses TLS
};

// The callbacks are optional, and run on the cluster's thread.
struct ClusterConfig {
  std::vector<Address> bootstrap{};
  Credentials credentials{};
  std::array<std::size_t, 4> pool_sizes{32, 16, 128, 64};  // for each broker, in the order of Pool
  std::chrono::milliseconds connect_timeout{3'000};        // for each IP address
  std::chrono::milliseconds setup_timeout{10'000};         // TLS, ApiVersions and the login
  // Decides, before the login, whether a broker with these versions may be used.
  std::function<Result<void>(const BrokerVersions&, std::string_view peer)> vet{};
  // Reports the end of each attempt to connect. The failure is null after a success.
  std::function<void(const BrokerAddress&, const Failure*)> on_connect{};
  // Reports an exception that a callback threw.
  std::function<void(std::string_view what)> on_exception{};
  // Reports a response with a throttle time.
  std::function<void(const BrokerAddress&, const ClusterCall&, std::chrono::milliseconds)>
      on_throttle{};
  // Reports that the cluster has dropped a silent broker, whose calls then fail.
  std::function<void(const BrokerAddress&)> on_dropped{};
  // These nodes are dialled here, whatever address the cluster gives for them.
  RealAddresses real_addresses{};
};

// Any thread may call any function. Callbacks run later, one at a time, on the cluster's thread,
// and must not block. Calls and changes take effect in the order in which they were made.
class Cluster {
 public:
  using Task = std::move_only_function<void()>;

  explicit Cluster(ClusterConfig config);
  ~Cluster();

  // Ends the thread, on which it must not be called. Callbacks that have not run are dropped.
  void stop();

  // For any_node it tries the brokers in turn, and then the bootstrap servers, until one of them
  // takes the request, and does not wait for a silent one. Calls to a broker that has just refused
  // a connection fail at once.
  void call(std::int32_t node, ClusterCall call, CallDone done);
  // Blocks, so it must not be called on the cluster's thread.
  [[nodiscard]] CallResult call_and_wait(std::int32_t node, ClusterCall call);

  void post(Task task);
  void after(std::chrono::milliseconds delay, Task task);
  void every(std::chrono::milliseconds period, std::function<void()> task);

  // Replaces the brokers that any_node prefers. The others can still be called by their ids.
  void set_brokers(std::map<std::int32_t, Address> live);
  // Adds a broker or changes its address.
  void learn_broker(std::int32_t node, const Address& address);
  // Where a broker that advertises this address is dialled.
  [[nodiscard]] Address real_address(std::int32_t node, const Address& advertised) const;
  // New connections use these. Idle ones are closed.
  void set_credentials(Credentials credentials);

  // For callers that make connections of their own. Returns null until the name is resolved.
  // For any_node it rotates in the order in which `call` tries them.
  [[nodiscard]] std::shared_ptr<const BrokerAddress> address_of(std::int32_t node);
  // Resolves the name again, and makes any_node avoid the address for a while.
  void avoid(const BrokerAddress& address);
  // Reports that the caller has waited long for this broker, which is then pinged. Returns what is
  // known so far, so repeat it while the wait lasts.
  [[nodiscard]] Liveness suspect(std::int32_t node);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace muster::client
