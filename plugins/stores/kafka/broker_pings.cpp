#include "broker_pings.hpp"

#include <muster/protocol/messages/api_versions_request.hpp>

namespace muster::kafka_store {
namespace {

constexpr int ticks_until_silent = 3;
// A late ping may only wait for a stalled network thread of the broker. Each further one takes
// another connection, and Kafka deals two that are opened together to different threads.
constexpr int pings_per_late_tick = 2;
constexpr std::chrono::seconds broker_ping_timeout{3};

}  // namespace

std::vector<muster_broker_contact> BrokerPings::tick(
    const std::map<std::int32_t, client::Address>& listed) {
  for (const auto& [node, address] : listed) {
    if (!brokers_.contains(node)) {
      const sdk::Metric gauge = host_.gauge("muster_broker_unreachable",
                                            "1 while a listed broker does not respond to this host",
                                            sdk::label("broker", sdk::text(node)));
      brokers_.emplace(node, Broker{sdk::OwnedMetric(gauge)});
    }
    brokers_.at(node).address = cluster_.real_address(node, address).text();
  }
  std::erase_if(brokers_, [&](const auto& known) {
    return !listed.contains(known.first) && known.second.pings_in_flight == 0;
  });
  is_due_ = !is_due_;
  std::vector<muster_broker_contact> contacts;
  for (auto& [node, broker] : brokers_) {
    const bool is_silent = listed.contains(node) && broker.unanswered_ticks >= ticks_until_silent;
    if (std::exchange(broker.is_shown_silent, is_silent) != is_silent)
      broker.unreachable.add(is_silent ? 1 : -1);
    if (!listed.contains(node)) {
      broker.unanswered_ticks = 0;
      broker.has_responded = false;
      continue;
    }
    if (is_silent || broker.has_responded) {
      contacts.push_back({node, is_silent ? 1 : 0, sdk::to_str(broker.address)});
    }
    const bool is_late = broker.unanswered_ticks > 0;
    if (!is_late && !is_due_) continue;
    for (int left = is_late ? pings_per_late_tick : 1; left > 0; --left) ping(node, broker);
    if (!is_silent) ++broker.unanswered_ticks;
  }
  return contacts;
}

void BrokerPings::ping(std::int32_t node, Broker& broker) {
  client::ClusterCall call = client::cluster_call(protocol::ApiVersionsRequest{}, 0, 2);
  call.pool = client::Pool::joins;  // The shards' calls can fill each of the others.
  call.timeout = broker_ping_timeout;
  call.waits_for_throttle = false;
  ++broker.pings_in_flight;
  cluster_.call(node, std::move(call), [&broker](const client::CallResult& result) {
    --broker.pings_in_flight;
    if (result || result.error().cause != client::Cause::unreachable ||
        result.error().is_throttled()) {
      broker.unanswered_ticks = 0;
      broker.has_responded = true;
    }
  });
}

}  // namespace muster::kafka_store
