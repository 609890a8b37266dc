// Decides which of the upstream's configs, quotas, brokers and topics are obstacles. The table in
// docs/gateway.md follows these rules.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include <client/cluster_routes.hpp>

#include "obstacles/obstacles.hpp"
#include "settings.hpp"

namespace muster::gateway {

// One broker's response to `broker_configs_call`.
struct BrokerConfigs {
  // `address` is the broker's, or null.
  [[nodiscard]] static BrokerConfigs read(const client::CallResult& result,
                                          const client::BrokerAddress* address);
  // Returns an empty string, or nothing, for a config that the broker lacks or hides.
  [[nodiscard]] std::string_view text(std::string_view name) const;
  [[nodiscard]] std::optional<std::int64_t> number(std::string_view name) const;

  std::map<std::string, std::string, std::less<>> values;
  std::set<std::string, std::less<>> explicit_names;  // those that an operator has set
  std::string failure;                                // why there are no values
  bool is_denied = false;
  bool is_other_node = false;  // than the one that was asked
  std::string own_ip;          // from which Muster connects to the broker, or empty
};

using ConfigsByNode = std::map<std::int32_t, BrokerConfigs>;

// Brokers with the same obstacle make one entry.
[[nodiscard]] ObstacleList config_obstacles(const ConfigsByNode& brokers,
                                            const client::Topology& topology,
                                            const Settings& settings);

[[nodiscard]] client::ClusterCall quotas_call();
// `result` is that of `quotas_call`, which needs the same right as reading the configs.
[[nodiscard]] ObstacleList quota_obstacles(const client::CallResult& result,
                                           const std::string& own_ip, const Settings& settings);

using HasPort = std::function<bool(const std::string& listener, std::int32_t node)>;
[[nodiscard]] ObstacleList port_obstacles(const std::vector<sdk::Listener>& listeners,
                                          const client::Topology& topology,
                                          const HasPort& has_port);

[[nodiscard]] ObstacleList topic_id_obstacles(const client::Topology& topology);

}  // namespace muster::gateway
