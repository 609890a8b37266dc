// Makes a connection's requests take effect at the broker in the order of their responses. A later
// response must not report an older state: a ListOffsets that ran during a long poll would take
// back the end offset of the Fetch. See docs/decisions/request-order.md. Not thread-safe.
#pragma once

#include "dispatch/api_table.hpp"

#include <muster/protocol/apis.hpp>

#include <cassert>

namespace muster::host {

class BrokerOrder {
 public:
  // A broker that relays needs no help, because the upstream keeps the order.
  explicit BrokerOrder(bool broker_relays) : broker_relays_(broker_relays) {}

  [[nodiscard]] bool covers(const ApiEntry& api) const {
    return !broker_relays_ && api.built_in == BuiltIn::none && api.protocols == nullptr &&
           api.claim.scope == MUSTER_SCOPE_BROKER;
  }
  // Whether a request of this API may start. If not, blocks() until the earlier ones are answered.
  [[nodiscard]] bool admits(const ApiEntry& api) {
    blocks_ =
        in_flight_ != 0 && covers(api) && !(producing_ && api.claim.key == protocol::api::produce);
    return !blocks_;
  }
  [[nodiscard]] bool blocks() const { return blocks_; }

  // These two are for the requests that it covers.
  void started(const ApiEntry& api) {
    ++in_flight_;
    producing_ = api.claim.key == protocol::api::produce;
  }
  void answered() {
    assert(in_flight_ > 0);
    if (--in_flight_ == 0) blocks_ = false;
  }

 private:
  bool broker_relays_;
  bool producing_ = false;  // all that are in flight are Produce requests
  bool blocks_ = false;
  std::uint32_t in_flight_ = 0;
};

}  // namespace muster::host
