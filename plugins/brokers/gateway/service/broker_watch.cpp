#include "service/broker_watch.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/sdk/selection.hpp>

#include "broker_configs.hpp"
#include "obstacles/fronting.hpp"

namespace muster::gateway {
namespace {

constexpr std::int64_t broker_watch_interval_ms = 30'000;
// The brokers log each denial.
constexpr std::int64_t denied_configs_pause_ms = 600'000;

}  // namespace

BrokerWatch::BrokerWatch(const sdk::Host& host, const Settings& settings, ServiceClient& upstream)
    : host_(host), settings_(settings), listeners_(host.listeners()), upstream_(upstream) {
  if (!settings.fronted.empty()) sdk::Selection(host).front();
}

void BrokerWatch::update(const client::Topology& topology) {
  review_ports(topology);
  upstream_.obstacles().set(Obstacles::Kind::topic_ids, topic_id_obstacles(topology));
  std::erase_if(brokers_, [&](const auto& entry) {
    return !entry.second.is_asked && !topology.brokers.contains(entry.first);
  });
  // A broker that was reached earlier may be why a bootstrap server had to respond.
  const bool tries_all = topology.source == client::any_node;
  for (const auto& [node, listed] : topology.brokers) {
    Broker& broker = brokers_[node];
    const bool is_due = tries_all || !broker.is_reached || now_ms() >= broker.due_ms ||
                        broker.address != listed.address;
    if (broker.is_asked || !is_due) continue;
    broker.address = listed.address;
    broker.is_asked = true;
    broker.due_ms = now_ms() + broker_watch_interval_ms;
    try_broker(node);
  }
  std::erase_if(configs_, [&](const auto& entry) { return !brokers_.contains(entry.first); });
  review_configs();
  review_fronting(topology);
  review_connections();
  review_state_rights();
  upstream_.rights().tick();
}

// This also binds the nodes' ports. Clients return to them without asking for metadata first.
void BrokerWatch::review_ports(const client::Topology& topology) {
  // A host that stops gives no more addresses, which is no obstacle.
  const auto has_port = [this](const std::string& listener, std::int32_t node) {
    if (!settings_.needs_port(node) || host_.node_address(listener, node))
      ports_.emplace(listener, node);
    return ports_.contains({listener, node});
  };
  upstream_.obstacles().set(Obstacles::Kind::ports, port_obstacles(listeners_, topology, has_port));
}

void BrokerWatch::review_fronting(const client::Topology& topology) {
  if (settings_.fronted.empty()) return;
  const FrontingRules arrangement(host_, settings_.fronted, topology);
  const ObstacleList bypasses = arrangement.bypasses();
  sdk::Selection(host_).hinder(bypasses.empty() ? std::string_view() : bypasses.front().text);
  upstream_.obstacles().set(Obstacles::Kind::coordinators, bypasses);
  upstream_.obstacles().set(Obstacles::Kind::fronting, arrangement.others(configs_));
}

void BrokerWatch::review_configs() {
  if (!std::exchange(has_new_configs_, false)) return;
  upstream_.obstacles().set(Obstacles::Kind::configs,
                            config_obstacles(configs_, *upstream_.routes().topology(), settings_));
}

void BrokerWatch::review_connections() {
  const std::set<std::int32_t> closing = upstream_.take_early_closes();
  ObstacleList found;
  for (auto& [node, broker] : brokers_) {
    if (closing.contains(node)) broker.closing_until_ms = now_ms() + broker_watch_interval_ms;
    if (now_ms() >= broker.closing_until_ms) continue;
    found.push_back({Obstacle::Severity::error,
                     sdk::text("upstream broker ", node,
                               " closes clients' new connections; unless "
                               "it is stopping, raise max.connections.per.ip or the quota "
                               "connection_creation_rate for Muster's address")});
  }
  upstream_.obstacles().set(Obstacles::Kind::connections, found);
}

// The store has its own connections, and uses some of its rights only rarely.
void BrokerWatch::review_state_rights() {
  if (!settings_.has_cluster_name || now_ms() < state_rights_due_ms_) return;
  state_rights_due_ms_ = now_ms() + broker_watch_interval_ms;
  using sdk::Operation;
  for (const Operation operation :
       {Operation::read, Operation::write, Operation::remove, Operation::describe_configs}) {
    upstream_.rights().needed({operation, sdk::Resource::topic, settings_.state_name});
  }
  upstream_.rights().needed({Operation::read, sdk::Resource::group, settings_.state_name});
}

void BrokerWatch::try_broker(std::int32_t node) {
  upstream_.call(node, client::cluster_call(protocol::ApiVersionsRequest{}, 0, 2),
                 [this, node](const client::CallResult& result) {
                   if (result && now_ms() >= brokers_.at(node).denied_until_ms) {
                     return read_configs(node);
                   }
                   finish(node, result ? "" : result.error().what);
                 });
}

void BrokerWatch::read_configs(std::int32_t node) {
  upstream_.call(node, broker_configs_call(node), [this, node](const client::CallResult& result) {
    // A lost response does not change what is known.
    if (!result && configs_.contains(node)) return finish(node, "");
    const BrokerConfigs& configs = configs_[node] =
        BrokerConfigs::read(result, upstream_.address_of(node).get());
    if (configs.is_denied) brokers_.at(node).denied_until_ms = now_ms() + denied_configs_pause_ms;
    if (configs.failure.empty()) read_quotas(node);
    has_new_configs_ = true;
    finish(node, "");
  });
}

void BrokerWatch::read_quotas(std::int32_t node) {
  if (now_ms() < quotas_due_ms_) return;
  quotas_due_ms_ = now_ms() + broker_watch_interval_ms / 2;
  upstream_.call(node, quotas_call(),
                 [this, own_ip = configs_.at(node).own_ip](const client::CallResult& result) {
                   upstream_.obstacles().set(Obstacles::Kind::quotas,
                                             quota_obstacles(result, own_ip, settings_));
                 });
}

void BrokerWatch::finish(std::int32_t node, const std::string& failure) {
  Broker& tried = brokers_.at(node);
  tried.is_asked = false;
  tried.is_reached = failure.empty();
  // An obstacle is logged once, with all its brokers. The next update does not wait for a silent
  // one.
  if (std::ranges::none_of(std::views::values(brokers_), &Broker::is_asked)) review_configs();
  const bool any_reached =
      std::ranges::any_of(brokers_, [](const auto& entry) { return entry.second.is_reached; });
  std::int64_t keep_alive_ms = Upstream::longest_keep_alive_ms;
  for (const auto& [id, configs] : configs_) {
    const std::int64_t idle_limit_ms = configs.number("connections.max.idle.ms").value_or(0);
    // A third leaves room for a timer and a request that are both late.
    if (idle_limit_ms > 0) keep_alive_ms = std::min(keep_alive_ms, idle_limit_ms / 3);
  }
  constexpr std::int64_t shortest_keep_alive_ms = 100;
  upstream_.set_keep_alive_ms(std::max(keep_alive_ms, shortest_keep_alive_ms));
  const std::lock_guard lock(mutex_);
  trouble_ = any_reached ? ""
                         : sdk::text(
                               "no upstream broker can be reached at the address that it "
                               "advertises; broker ",
                               node, ": ", failure);
}

std::string BrokerWatch::trouble() const {
  const std::lock_guard lock(mutex_);
  return trouble_.empty() ? upstream_.obstacles().total() : trouble_;
}

}  // namespace muster::gateway
