// The upstream as the service principal reaches it: connections, routes, and their logs and
// metrics.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <thread>

#include <base/log_throttle.hpp>
#include <client/cluster_routes.hpp>
#include <muster/sdk/request.hpp>

#include "obstacles/rights_watch.hpp"
#include "settings.hpp"
#include "upstream.hpp"

namespace muster::gateway {

// The body of an ApiVersions response with all that a gateway may relay.
[[nodiscard]] protocol::Buffer own_api_versions(std::int16_t version,
                                                const std::vector<std::string>& features = {});

// Any thread may call any function.
class ServiceClient final : public Upstream {
 public:
  ServiceClient(const sdk::Host& host, const Settings& settings, client::Routes::Hooks hooks);
  ~ServiceClient() override { stop(); }

  void stop();
  [[nodiscard]] client::Routes& routes() { return routes_; }
  [[nodiscard]] Obstacles& obstacles() { return obstacles_; }
  [[nodiscard]] RightsWatch& rights() { return rights_; }
  // The name under which the host knows a topic, even one that is hidden now, or an empty string.
  [[nodiscard]] std::string topic_name(const protocol::Uuid& id) const;
  // Returns the nodes that `closed_early` has named since the last call.
  [[nodiscard]] std::set<std::int32_t> take_early_closes();
  // Blocks until the upstream has listed its brokers and topics, or has failed to.
  [[nodiscard]] client::Routes::Refresh refresh_and_wait();
  // Until this is called, failures are only returned to the callers. It also starts to repeat
  // `relay_refusal` for `relay_trouble`, since certificates expire and truststores change.
  void start_logging();
  // The context for checks in a client's place, or null if the upstream does not use TLS.
  [[nodiscard]] std::shared_ptr<const client::TlsContext> relay_tls() const;
  // Blocks until a broker takes the TLS connection of a client. If none does and one refuses it,
  // returns why.
  [[nodiscard]] std::optional<std::string> relay_refusal(const std::stop_token& stop = {});
  // The latest such refusal, or an empty string.
  [[nodiscard]] std::string relay_trouble() const;
  void replace(Secrets secrets);
  void set_keep_alive_ms(std::int64_t interval_ms) { keep_alive_ms_ = interval_ms; }
  // Reports that a call went to the wrong leader or coordinator. The rate of refreshes is limited.
  void routes_are_stale();
  // The response to an ApiVersions request by which another Muster asks who this is.
  [[nodiscard]] protocol::Buffer introduction(const sdk::Request& request) const;
  // Adds a call's result to the metrics.
  void count(const client::CallResult& result) const;

  [[nodiscard]] std::shared_ptr<const client::BrokerAddress> address_of(std::int32_t node) override;
  void connect_failed(const client::BrokerAddress& address, std::string_view why) override;
  void closed_early(const client::BrokerAddress& address) override;
  void was_denied(const probes::Question& right) override { rights_.denied(right); }
  [[nodiscard]] client::Liveness suspect(std::int32_t node) override {
    return cluster_.suspect(node);
  }
  [[nodiscard]] client::Result<std::shared_ptr<const client::TlsContext>> client_tls(
      std::string_view certificate) override;
  [[nodiscard]] bool uses_sasl() const override { return uses_sasl_; }
  [[nodiscard]] bool is_fronted() const override { return is_fronted_; }
  [[nodiscard]] bool has_peers() const override { return has_peers_; }
  [[nodiscard]] std::int64_t keep_alive_ms() const override { return keep_alive_ms_; }
  void saw_broker(std::int32_t node, std::string_view host, std::int32_t port) override;
  void topics_changed() override;
  void call(std::int32_t node, client::ClusterCall call, client::CallDone done) override;
  [[nodiscard]] client::CallResult call_and_wait(std::int32_t node,
                                                 client::ClusterCall call) override;
  void every(std::chrono::milliseconds period, std::function<void()> task) override;
  void after(std::chrono::milliseconds delay, std::move_only_function<void()> task) override;

 private:
  ServiceClient(const sdk::Host& host, const Settings& settings, client::Routes::Hooks hooks,
                Secrets secrets);
  client::ClusterConfig cluster_config(const Settings& settings, client::Credentials credentials);
  client::Result<void> vet(const client::BrokerVersions& versions, std::string_view peer);
  void report_connect(const client::BrokerAddress& address, std::optional<std::string_view> why);
  void report_throttle(const client::BrokerAddress& address, const client::ClusterCall& call,
                       std::chrono::milliseconds time);
  [[nodiscard]] std::shared_ptr<const RelayTls> current_relay_tls() const;

  const sdk::Host host_;
  const bool uses_sasl_, is_fronted_, has_peers_;
  const sdk::Metric calls_, call_failures_, connect_failures_, throttled_calls_;
  base::LogThrottle throttle_log_{1, 60'000};
  mutable std::mutex mutex_;        // guards the next four
  std::set<std::string> gateways_;  // addresses at which a gateway responded in place of a broker
  std::set<std::int32_t> early_closes_;
  std::shared_ptr<const RelayTls> relay_tls_;
  std::string relay_trouble_;
  base::LogThrottle refused_clients_log_{5, 10'000};
  std::atomic<std::int64_t> keep_alive_ms_{longest_keep_alive_ms};
  std::atomic<bool> logging_{false};
  std::atomic<bool> follow_up_due_{false};
  std::atomic<bool> routes_stale_{false};
  struct Outage {
    base::LogThrottle log{1, 30'000};
    bool recovery_due = false;  // the latest line about this address reported a failure
  };
  std::map<client::Address, Outage> outages_;  // only the service thread uses it
  Obstacles obstacles_{host_};
  RightsWatch rights_{host_, *this, obstacles_};
  client::Cluster cluster_;
  client::Routes routes_;
  std::jthread relay_trials_;
};

}  // namespace muster::gateway
