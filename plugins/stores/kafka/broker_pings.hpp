// Finds out which of the listed brokers respond to this host (docs/decisions/partial-failures.md).
// A broker is silent only if it responds on none of several connections.
//
// It counts its own ticks instead of time, so a stall of this process makes no broker silent. Only
// the store's thread may use it, and it must outlive that thread.
#pragma once

#include <map>
#include <vector>

#include <muster/abi/shared_store.h>
#include <client/cluster.hpp>

#include "store_metrics.hpp"

namespace muster::kafka_store {

class BrokerPings {
 public:
  static constexpr std::chrono::milliseconds tick_time{250};

  BrokerPings(const sdk::Host& host, client::Cluster& cluster) : host_(host), cluster_(cluster) {}

  // Call it every `tick_time`. The result is valid until the next call, and lacks a new broker
  // until that has responded or is silent.
  std::vector<muster_broker_contact> tick(const std::map<std::int32_t, client::Address>& listed);

 private:
  struct Broker {
    sdk::OwnedMetric unreachable;
    std::string address{};
    int unanswered_ticks = 0;  // since the first ping after its last response
    int pings_in_flight = 0;
    bool has_responded = false;
    bool is_shown_silent = false;
  };

  void ping(std::int32_t node, Broker& broker);

  const sdk::Host host_;
  client::Cluster& cluster_;
  std::map<std::int32_t, Broker> brokers_;  // A ping refers to its entry until it ends.
  bool is_due_ = false;
};

}  // namespace muster::kafka_store
