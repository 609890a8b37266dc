#include "service/service_client.hpp"

#include <algorithm>
#include <future>

#include <base/threads.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>

#include "relay/apis.hpp"

namespace muster::gateway {
namespace {

// A broker learns of a change a little after the controller has acknowledged it.
constexpr std::chrono::milliseconds topic_follow_up{500};
constexpr std::chrono::milliseconds stale_routes_pause{500};
constexpr std::chrono::milliseconds relay_trial_ping_timeout{2'000};
constexpr std::int64_t relay_trial_pause_ms = 10'000;

}  // namespace

protocol::Buffer own_api_versions(std::int16_t version, const std::vector<std::string>& features) {
  protocol::ApiVersionsResponse response;
  for (const muster_api_claim& api : relayed_apis) {
    response.api_keys.push_back({api.key, api.min, api.max});
  }
  for (const std::string& name : features) response.finalized_features.push_back({name, 1, 1});
  return encode_message(response, version);
}

ServiceClient::ServiceClient(const sdk::Host& host, const Settings& settings,
                             client::Routes::Hooks hooks)
    : ServiceClient(host, settings, std::move(hooks), settings.read_secrets()) {}

ServiceClient::ServiceClient(const sdk::Host& host, const Settings& settings,
                             client::Routes::Hooks hooks, Secrets secrets)
    : host_(host),
      uses_sasl_(client::uses_sasl(settings.service.protocol)),
      is_fronted_(!settings.fronted.empty()),
      has_peers_(settings.has_cluster_name),
      calls_(host.counter("muster_gateway_calls_total",
                          "Calls to the upstream as the service principal")),
      call_failures_(host.counter("muster_gateway_call_failures_total",
                                  "Calls as the service principal that got no response")),
      connect_failures_(host.counter("muster_gateway_connect_failures_total",
                                     "Failed attempts to connect or log in to the upstream")),
      throttled_calls_(host.counter("muster_gateway_throttled_calls_total",
                                    "Calls as the service principal that the upstream throttled")),
      relay_tls_(std::move(secrets.relay_tls)),
      cluster_(cluster_config(settings, std::move(secrets.service))),
      routes_(cluster_, std::move(hooks)) {
  settings.log_renewals(host);
}

void ServiceClient::stop() {
  relay_trials_ = {};
  cluster_.stop();
}

void ServiceClient::start_logging() {
  logging_ = true;
  const auto tls = current_relay_tls();
  if (!tls || !tls->needs_trial()) return;
  relay_trials_ =
      base::start_periodic_thread(relay_trial_pause_ms, [this](const std::stop_token& stop) {
        std::string trouble = relay_refusal(stop).value_or("");
        if (!trouble.empty() && relay_trouble().empty()) host_.error(trouble);
        const std::lock_guard lock(mutex_);
        relay_trouble_ = std::move(trouble);
      });
}

client::ClusterConfig ServiceClient::cluster_config(const Settings& settings,
                                                    client::Credentials credentials) {
  return {.bootstrap = settings.bootstrap,
          .credentials = std::move(credentials),
          .vet = std::bind_front(&ServiceClient::vet, this),
          .on_connect =
              [this](const client::BrokerAddress& address, const client::Failure* failure) {
                if (failure == nullptr) return report_connect(address, std::nullopt);
                report_connect(address, failure->what);
              },
          .on_exception =
              [this](std::string_view what) { host_.error("an upstream call failed: ", what); },
          .on_throttle =
              [this](const client::BrokerAddress& address, const client::ClusterCall& call,
                     std::chrono::milliseconds time) { report_throttle(address, call, time); },
          .on_dropped =
              [this](const client::BrokerAddress& address) {
                report_connect(address, "it does not respond, and the cluster no longer lists it");
                routes_.refresh();
              },
          .real_addresses = settings.fronted};
}

client::Result<void> ServiceClient::vet(const client::BrokerVersions& versions,
                                        std::string_view peer) {
  const std::lock_guard lock(mutex_);
  gateways_.erase(std::string(peer));
  if (versions.features.contains(upstream::gateway_feature)) gateways_.emplace(peer);
  return upstream::vet_broker(versions, peer);
}

protocol::Buffer ServiceClient::introduction(const sdk::Request& request) const {
  std::vector<std::string> features{std::string(upstream::gateway_feature)};
  if (is_fronted_ && request.node() != MUSTER_NO_NODE) {
    const sdk::Endpoint own = host_.advertised(request.listener());
    const client::Address bootstrap{own.host, static_cast<std::uint16_t>(own.port)};
    features.push_back(sdk::text(client::fronted_node_feature, request.node()));
    features.push_back(sdk::text(client::fronted_bootstrap_feature, bootstrap.text()));
  }
  return own_api_versions(request.version(), features);
}

// A client's throttle concerns only that client, which is told. Muster's own delays all groups.
void ServiceClient::report_throttle(const client::BrokerAddress& address,
                                    const client::ClusterCall& call,
                                    std::chrono::milliseconds time) {
  throttled_calls_.add(1);
  if (!call.client_id.empty() || !throttle_log_.allows(host_.monotonic_us() / 1000)) return;
  host_.warn("upstream broker ", address.address.text(), " throttled Muster's own ",
             client::api_name(call.api_key), " for ", time.count(),
             " ms; raise the quota of the service principal or of the client id ",
             service_client_id);
}

void ServiceClient::report_connect(const client::BrokerAddress& address,
                                   std::optional<std::string_view> why) {
  if (why) connect_failures_.add(1);
  // The gateway itself reports a failure of all bootstrap servers.
  if (!logging_ || address.node == client::any_node) return;
  Outage& outage = outages_[address.address];
  if (!why) {
    if (!std::exchange(outage.recovery_due, false)) return;
    return host_.info("upstream broker ", address.node, " is reachable again");
  }
  if (!outage.log.allows(host_.monotonic_us() / 1000)) return;
  outage.recovery_due = true;
  host_.warn("upstream broker ", address.node, ": ", *why);
}

client::Routes::Refresh ServiceClient::refresh_and_wait() {
  std::promise<client::Routes::Refresh> promise;
  auto refreshed = promise.get_future();
  routes_.refresh([promise = std::move(promise)](const client::Routes::Refresh& result) mutable {
    promise.set_value(result);
  });
  return refreshed.get();
}

void ServiceClient::replace(Secrets secrets) {
  cluster_.set_credentials(std::move(secrets.service));
  const std::lock_guard lock(mutex_);
  relay_tls_ = std::move(secrets.relay_tls);
}

void ServiceClient::routes_are_stale() {
  if (routes_stale_.exchange(true)) return;
  routes_.refresh();
  cluster_.after(stale_routes_pause, [this] { routes_stale_ = false; });
}

void ServiceClient::count(const client::CallResult& result) const {
  calls_.add(1);
  // An upstream may lack an optional API, such as that for quotas.
  if (!result && result.error().cause != client::Cause::too_old) call_failures_.add(1);
}

std::shared_ptr<const client::BrokerAddress> ServiceClient::address_of(std::int32_t node) {
  auto broker = cluster_.address_of(node);
  // A client that is relayed to Muster would be relayed again, until no connection is left.
  const std::lock_guard lock(mutex_);
  return broker && gateways_.contains(broker->address.text()) ? nullptr : broker;
}

void ServiceClient::connect_failed(const client::BrokerAddress& address, std::string_view why) {
  cluster_.avoid(address);
  cluster_.post([this, address, why = std::string(why)] { report_connect(address, why); });
  routes_are_stale();
}

void ServiceClient::closed_early(const client::BrokerAddress& address) {
  const std::lock_guard lock(mutex_);
  early_closes_.insert(address.node);
}

std::set<std::int32_t> ServiceClient::take_early_closes() {
  const std::lock_guard lock(mutex_);
  return std::exchange(early_closes_, {});
}

std::string ServiceClient::topic_name(const protocol::Uuid& id) const {
  const sdk::AcquiredMetadata snapshot = host_.metadata();
  const auto topic = (*snapshot).by_id(sdk::Uuid{id.bytes});
  return topic ? std::string(topic->name()) : std::string();
}

std::shared_ptr<const RelayTls> ServiceClient::current_relay_tls() const {
  const std::lock_guard lock(mutex_);
  return relay_tls_;
}

client::Result<std::shared_ptr<const client::TlsContext>> ServiceClient::client_tls(
    std::string_view certificate) {
  const auto tls = current_relay_tls();
  if (!tls) return nullptr;
  auto context = tls->for_client(certificate);
  if (context) return std::make_shared<const client::TlsContext>(std::move(*context));
  if (refused_clients_log_.allows(host_.monotonic_us() / 1000)) {
    host_.warn("closing a client's connection: ", context.error().what);
  }
  return std::unexpected(context.error());
}

std::shared_ptr<const client::TlsContext> ServiceClient::relay_tls() const {
  const auto tls = current_relay_tls();
  if (!tls) return nullptr;
  auto context = tls->for_trial();
  if (!context) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, context.error().what);
  return std::make_shared<const client::TlsContext>(std::move(*context));
}

std::optional<std::string> ServiceClient::relay_refusal(const std::stop_token& stop) {
  const auto tls = current_relay_tls();
  const auto topology = routes_.topology();
  if (!tls || !topology) return std::nullopt;
  // A broker that has just responded goes first.
  client::ClusterCall ping = client::cluster_call(protocol::ApiVersionsRequest{}, 0, 2);
  ping.timeout = relay_trial_ping_timeout;
  const client::CallResult pong = cluster_.call_and_wait(client::any_node, std::move(ping));
  std::vector<std::pair<std::int32_t, client::Topology::Broker>> brokers(topology->brokers.begin(),
                                                                         topology->brokers.end());
  std::ranges::stable_partition(brokers,
                                [&](const auto& one) { return pong && one.first == pong->node; });
  std::optional<std::string> refusal;
  for (const auto& [node, broker] : brokers) {
    const auto tried = tls->try_at(broker.address);
    if (tried || stop.stop_requested()) return std::nullopt;
    if (tried.error().cause == client::Cause::settings) refusal = tried.error().what;
  }
  return refusal;
}

std::string ServiceClient::relay_trouble() const {
  const std::lock_guard lock(mutex_);
  return relay_trouble_;
}

void ServiceClient::saw_broker(std::int32_t node, std::string_view host, std::int32_t port) {
  if (host.empty() || port <= 0 || port > UINT16_MAX) return;
  cluster_.learn_broker(node, {std::string(host), static_cast<std::uint16_t>(port)});
}

void ServiceClient::topics_changed() {
  routes_.refresh();
  if (follow_up_due_.exchange(true)) return;
  cluster_.after(topic_follow_up, [this] {
    follow_up_due_ = false;
    routes_.refresh();
  });
}

void ServiceClient::call(std::int32_t node, client::ClusterCall call, client::CallDone done) {
  auto wanted = call.still_wanted;
  cluster_.call(node, std::move(call),
                [this, wanted = std::move(wanted),
                 done = std::move(done)](client::CallResult&& result) mutable {
                  if (result || !wanted || wanted()) count(result);
                  done(std::move(result));
                });
}

client::CallResult ServiceClient::call_and_wait(std::int32_t node, client::ClusterCall call) {
  return cluster_.call_and_wait(node, std::move(call));
}

void ServiceClient::every(std::chrono::milliseconds period, std::function<void()> task) {
  cluster_.every(period, std::move(task));
}

void ServiceClient::after(std::chrono::milliseconds delay, std::move_only_function<void()> task) {
  if (delay.count() <= 0) return cluster_.post(std::move(task));
  cluster_.after(delay, std::move(task));
}

}  // namespace muster::gateway
