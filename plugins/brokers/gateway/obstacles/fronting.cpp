#include "obstacles/fronting.hpp"

#include <algorithm>
#include <ranges>

#include <base/ascii.hpp>
#include <base/first_few.hpp>
#include <upstream/deployment.hpp>

namespace muster::gateway {
namespace fronting {
namespace {

constexpr auto warning = Obstacle::Severity::warning;
constexpr auto error = Obstacle::Severity::error;
constexpr std::string_view offsets_topic = "__consumer_offsets";
constexpr std::size_t most_named = 5;

std::vector<std::string_view> items_of(std::string_view list) {
  std::vector<std::string_view> items;
  for (const auto part : std::views::split(list, ',')) {
    items.push_back(base::trim(std::string_view(part.begin(), part.end())));
  }
  return items;
}

std::set<std::int32_t> nodes_of(const client::Topology::Topic& topic) {
  std::set<std::int32_t> nodes;
  for (const auto& partition : topic.partitions) {
    nodes.insert(partition.replicas.begin(), partition.replicas.end());
  }
  return nodes;
}

}  // namespace
}  // namespace fronting

std::optional<sdk::Listener> FrontingRules::listener_at(std::int32_t node,
                                                        const client::Address& address) const {
  std::optional<sdk::Listener> by_port;
  for (const sdk::Listener& listener : host_.listeners()) {
    const auto own = host_.node_address(listener.name, node);
    if (!own || own->port != address.port) continue;
    if (base::same_ignoring_case(own->host, address.host)) return listener;
    if (own->port != host_.advertised(listener.name).port) by_port = listener;
  }
  return by_port;
}

ObstacleList FrontingRules::bypasses() const {
  ObstacleList found;
  for (const auto& [node, broker] : topology_.brokers) {
    if (!fronted_.contains(node) || listener_at(node, broker.advertised)) continue;
    // A missing port is an obstacle of its own.
    const auto own = host_.node_address({}, node);
    if (!own) continue;
    found.push_back({fronting::error,
                     sdk::text("fronted broker ", node, " advertises ", broker.advertised.text(),
                               ", but Muster's address for it is ", own->host, ':', own->port,
                               "; correct its advertised.listeners, or Muster's listener")});
  }
  const auto* const offsets = topology_.find(fronting::offsets_topic);
  if (offsets == nullptr) {
    found.push_back({fronting::warning,
                     "the service principal sees no __consumer_offsets, so no group comes to "
                     "Muster; create it on the fronted brokers, or grant DESCRIBE on it"});
    return found;
  }
  // This is no error, because the hosts must pass the check and run before the topic is reassigned.
  std::vector<std::string> unfronted;
  for (const std::int32_t node : fronting::nodes_of(*offsets)) {
    if (!fronted_.contains(node)) unfronted.push_back(std::to_string(node));
  }
  if (!unfronted.empty()) {
    found.push_back({fronting::warning,
                     "__consumer_offsets has replicas on brokers that are not fronted (" +
                         base::first_few(unfronted, fronting::most_named) +
                         "), so no group comes to Muster; reassign them to fronted brokers"});
  }
  return found;
}

ObstacleList FrontingRules::others(const ConfigsByNode& configs) const {
  ObstacleList found;
  for (const auto& [node, real] : fronted_) {
    if (!topology_.brokers.contains(node)) {
      found.push_back({fronting::warning, sdk::text("upstream.fronted names node ", node,
                                                    ", which is down or does not exist")});
      continue;
    }
    const auto known = configs.find(node);
    review_real_address(node, known == configs.end() ? nullptr : &known->second, found);
    if (known != configs.end()) review_listeners(node, known->second, found);
  }
  review_topics(found);
  return found;
}

void FrontingRules::review_real_address(std::int32_t node, const BrokerConfigs* configs,
                                        ObstacleList& found) const {
  const client::Address& real = fronted_.at(node);
  const std::string subject =
      sdk::text("upstream.fronted gives node ", node, " the address ", real.text());
  const auto is_advertised_by_other = [&](const auto& other) {
    return other.first != node && other.second.advertised == real;
  };
  if (real == topology_.brokers.at(node).advertised && listener_at(node, real)) {
    found.push_back({fronting::error, subject + ", which leads to Muster; name the address at "
                                                "which the broker really listens"});
  } else if ((configs != nullptr && configs->is_other_node) ||
             std::ranges::any_of(topology_.brokers, is_advertised_by_other)) {
    found.push_back({fronting::error, subject + ", which is another broker's"});
  } else if (configs != nullptr && !configs->failure.empty()) {
    found.push_back({fronting::warning,
                     subject + ", but without its configs Muster cannot tell whether that is this "
                               "node, or its inter-broker listener"});
  }
}

void FrontingRules::review_listeners(std::int32_t node, const BrokerConfigs& configs,
                                     ObstacleList& found) const {
  std::string_view inter_broker = configs.text("inter.broker.listener.name");
  if (inter_broker.empty()) inter_broker = configs.text("security.inter.broker.protocol");
  const auto controllers = fronting::items_of(configs.text("controller.listener.names"));
  for (const std::string_view entry : fronting::items_of(configs.text("advertised.listeners"))) {
    const std::string_view name = entry.substr(0, entry.find("://"));
    const auto has_name = [&](std::string_view other) {
      return base::same_ignoring_case(name, other);
    };
    const auto address = client::parse_address(entry);
    const bool is_fronted = address && *address == topology_.brokers.at(node).advertised;
    if (is_fronted && has_name(inter_broker)) {
      found.push_back({fronting::error,
                       sdk::text("the fronted listener ", name, " of broker ", node,
                                 " is the inter-broker listener, so replication would depend on "
                                 "Muster; give the brokers a listener of their own")});
    } else if (!is_fronted && !has_name(inter_broker) &&
               std::ranges::none_of(controllers, has_name)) {
      found.push_back({fronting::warning,
                       sdk::text("fronted broker ", node, " also has the listener ", name,
                                 ", whose clients bypass Muster and cannot join its groups")});
    }
  }
}

void FrontingRules::review_topics(ObstacleList& found) const {
  const auto is_fronted = [this](std::int32_t node) { return fronted_.contains(node); };
  std::vector<std::string_view> strays;
  for (const auto& [name, topic] : topology_.topics) {
    // No client reads or writes the last two.
    if (name == fronting::offsets_topic || name == "__share_group_state" ||
        upstream::is_state_name(name) ||
        std::ranges::none_of(fronting::nodes_of(topic), is_fronted)) {
      continue;
    }
    if (name == "__transaction_state") {
      found.push_back({fronting::warning,
                       "__transaction_state has replicas on fronted brokers, so transactional "
                       "producers depend on Muster too; reassign them"});
    } else {
      strays.emplace_back(name);
    }
  }
  if (strays.empty()) return;
  found.push_back({fronting::warning,
                   "topics have replicas on fronted brokers, so their records can pass through "
                   "Muster; reassign them",
                   base::first_few(strays, fronting::most_named) + ": "});
}

}  // namespace muster::gateway
