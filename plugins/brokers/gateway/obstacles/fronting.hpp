// The rules for a cluster in which only the brokers of upstream.fronted advertise Muster. The table
// in docs/coordinator-only.md follows them. Nothing here blocks.
#pragma once

#include <optional>

#include "obstacles/rules.hpp"

namespace muster::gateway {

// A view, which must not outlive its arguments. `fronted` must not be empty.
class FrontingRules {
 public:
  FrontingRules(const sdk::Host& host, const client::RealAddresses& fronted,
                const client::Topology& topology)
      : host_(host), fronted_(fronted), topology_(topology) {}

  // Why a group's members may be sent to Kafka's coordinator, past Muster.
  [[nodiscard]] ObstacleList bypasses() const;
  // All other obstacles.
  [[nodiscard]] ObstacleList others(const ConfigsByNode& configs) const;
  // The listener that has this address for the node. With node ports, any host name may lead to it.
  [[nodiscard]] std::optional<sdk::Listener> listener_at(std::int32_t node,
                                                         const client::Address& address) const;

 private:
  void review_real_address(std::int32_t node, const BrokerConfigs* configs,
                           ObstacleList& found) const;
  void review_listeners(std::int32_t node, const BrokerConfigs& configs, ObstacleList& found) const;
  void review_topics(ObstacleList& found) const;

  const sdk::Host& host_;
  const client::RealAddresses& fronted_;
  const client::Topology& topology_;
};

}  // namespace muster::gateway
