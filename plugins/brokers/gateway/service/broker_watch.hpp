// Tries the brokers at the addresses that they advertise, and reads how long they keep an idle
// connection. Metadata alone tells neither, because a bootstrap server may have supplied it.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include <muster/sdk/host.hpp>

#include "service/service_client.hpp"

namespace muster::gateway {

class BrokerWatch {
 public:
  BrokerWatch(const sdk::Host& host, ServiceClient& upstream) : host_(host), upstream_(upstream) {}

  // Call it on the service thread with each new topology.
  void update(const client::Topology& topology);
  // Why no client could produce or fetch, or an empty string. Any thread.
  [[nodiscard]] std::string trouble() const;

 private:
  struct Broker {
    client::Address address;
    bool is_asked = false;  // a call is in flight
    bool is_reached = false;
    std::int64_t due_ms = 0;
    std::int64_t idle_limit_ms = 0;  // 0 if there is none, or it is unknown
  };

  void try_broker(std::int32_t node);
  void read_idle_limit(std::int32_t node);
  void finish(std::int32_t node, const std::string& failure);

  const sdk::Host host_;
  ServiceClient& upstream_;
  mutable std::mutex mutex_;  // guards `trouble_`
  std::string trouble_ = "no upstream broker has been reached yet";
  // Only the service thread uses the rest.
  std::map<std::int32_t, Broker> brokers_;
  bool reads_configs_ = true;  // until that is denied, because the brokers log each denial
};

}  // namespace muster::gateway
