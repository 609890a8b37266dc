#include "service/broker_watch.hpp"

#include <algorithm>
#include <charconv>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>

#include "broker_configs.hpp"

namespace muster::gateway {
namespace {

constexpr std::int64_t broker_watch_interval_ms = 60'000;
constexpr std::string_view idle_limit_config = "connections.max.idle.ms";

std::int64_t idle_limit_in(const protocol::DescribeConfigsResponse::DescribeConfigsResult& result) {
  std::int64_t limit_ms = 0;
  for (const auto& config : result.configs) {
    if (config.name != idle_limit_config || !config.value) continue;
    std::from_chars(config.value->begin(), config.value->end(), limit_ms);
  }
  return std::max<std::int64_t>(limit_ms, 0);
}

}  // namespace

void BrokerWatch::update(const client::Topology& topology) {
  const std::int64_t now_ms = host_.monotonic_us() / 1000;
  std::erase_if(brokers_, [&](const auto& entry) {
    return !entry.second.is_asked && !topology.brokers.contains(entry.first);
  });
  // A broker that was reached earlier may be why a bootstrap server had to respond.
  const bool tries_all = topology.source == client::any_node;
  for (const auto& [node, listed] : topology.brokers) {
    Broker& broker = brokers_[node];
    const bool is_due = tries_all || !broker.is_reached || now_ms >= broker.due_ms ||
                        broker.address != listed.address;
    if (broker.is_asked || !is_due) continue;
    broker.address = listed.address;
    broker.is_asked = true;
    broker.due_ms = now_ms + broker_watch_interval_ms;
    try_broker(node);
  }
}

void BrokerWatch::try_broker(std::int32_t node) {
  upstream_.call(node, client::cluster_call(protocol::ApiVersionsRequest{}, 0, 2),
                 [this, node](const client::CallResult& result) {
                   if (result && reads_configs_) return read_idle_limit(node);
                   finish(node, result ? "" : result.error().what);
                 });
}

void BrokerWatch::read_idle_limit(std::int32_t node) {
  using Response = protocol::DescribeConfigsResponse;
  const auto read = [this, node](const client::Result<Response>& response) {
    const bool has_result = response && response->results.size() == 1;
    const auto error = has_result ? protocol::Error{response->results.front().error_code}
                                  : protocol::Error::network_exception;
    if (error == protocol::Error::none) {
      brokers_.at(node).idle_limit_ms = idle_limit_in(response->results.front());
    } else if (error == protocol::Error::cluster_authorization_failed &&
               std::exchange(reads_configs_, false)) {
      host_.warn(
          "the service principal lacks DESCRIBE_CONFIGS on the cluster, so Muster assumes "
          "that the upstream's ",
          idle_limit_config, " is more than a minute");
    }
    finish(node, "");
  };
  client::ask<Response>(upstream_, node, broker_configs_call(node, std::vector{idle_limit_config}),
                        read);
}

void BrokerWatch::finish(std::int32_t node, const std::string& failure) {
  Broker& tried = brokers_.at(node);
  tried.is_asked = false;
  tried.is_reached = failure.empty();
  bool any_reached = false;
  std::int64_t keep_alive_ms = Upstream::longest_keep_alive_ms;
  for (const auto& [id, broker] : brokers_) {
    any_reached = any_reached || broker.is_reached;
    // A third leaves room for a timer and a request that are both late.
    if (broker.idle_limit_ms != 0)
      keep_alive_ms = std::min(keep_alive_ms, broker.idle_limit_ms / 3);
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
  return trouble_;
}

}  // namespace muster::gateway
