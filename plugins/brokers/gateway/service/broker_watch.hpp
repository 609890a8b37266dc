// Tries the brokers at the addresses that they advertise, which metadata alone does not test, and
// keeps the obstacles up to date. It also adapts the relay to the brokers' idle limits.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include <muster/sdk/host.hpp>

#include "obstacles/rules.hpp"
#include "service/service_client.hpp"

namespace muster::gateway {

class BrokerWatch {
 public:
  // With fronted brokers, it tells the host so, and later whether groups may come to Muster.
  BrokerWatch(const sdk::Host& host, const Settings& settings, ServiceClient& upstream);

  // Call it on the service thread with each new topology.
  void update(const client::Topology& topology);
  // Why no client could produce or fetch, or no group could work, or an empty string. Any thread.
  [[nodiscard]] std::string trouble() const;

 private:
  struct Broker {
    client::Address address;
    bool is_asked = false;  // a call is in flight
    bool is_reached = false;
    std::int64_t due_ms = 0;
    std::int64_t denied_until_ms = 0;   // Its configs are not asked for before then.
    std::int64_t closing_until_ms = 0;  // It counts as closing new connections until then.
  };

  void try_broker(std::int32_t node);
  void read_configs(std::int32_t node);
  void read_quotas(std::int32_t node);
  void review_ports(const client::Topology& topology);
  void review_fronting(const client::Topology& topology);
  void review_configs();
  void review_connections();
  void review_state_rights();
  [[nodiscard]] std::int64_t now_ms() const { return host_.monotonic_us() / 1000; }
  void finish(std::int32_t node, const std::string& failure);

  const sdk::Host host_;
  const Settings& settings_;
  const std::vector<sdk::Listener> listeners_;
  ServiceClient& upstream_;
  mutable std::mutex mutex_;  // guards `trouble_`
  std::string trouble_ = "no upstream broker has been reached yet";
  // Only the service thread uses the rest.
  std::map<std::int32_t, Broker> brokers_;
  ConfigsByNode configs_;
  bool has_new_configs_ = false;
  std::set<std::pair<std::string, std::int32_t>> ports_;  // by listener and node
  std::int64_t quotas_due_ms_ = 0;
  std::int64_t state_rights_due_ms_ = 0;
};

}  // namespace muster::gateway
