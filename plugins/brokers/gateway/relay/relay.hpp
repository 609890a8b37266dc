// Relays clients' own requests. Each client connection gets one connection to the upstream, a Link,
// at its first relayed request. It lives on the client's I/O thread and ends with the client.
//
// Threads: any. Destroy the relay after the host's I/O threads and the Upstream's have stopped.
#pragma once

#include "probes/inquiry.hpp"
#include "relay/apis.hpp"
#include "relay/login.hpp"

#include <functional>
#include <memory>
#include <string_view>

#include <muster/sdk/broker.hpp>

namespace muster::gateway {

class Upstream;

class Relay {
 public:
  // Throws if the host lacks muster.io/1. `upstream` is not used before the first request.
  // `acls_changed` is called, on any thread, for each response to CreateAcls or DeleteAcls.
  Relay(const sdk::Host& host, Upstream& upstream, std::function<void()> acls_changed = {},
        Login::Accepts logins = Login::Accepts::named);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  // The request must come from a client connection, and `can_relay` must hold for its API.
  void handle(const sdk::Request& request, sdk::Answer answer);
  // Sends probes on the upstream connection of `client`, which is opened if it needs no login.
  void ask(const sdk::Request& client, probes::Inquiry inquiry);
  void gone(std::uint64_t connection);

  struct Response {
    std::string_view listener;  // whose addresses replace the upstream's
    std::int16_t api_key = 0;
    std::int16_t version = 0;
    sdk::Bytes body;
    bool validate_only = false;  // of a CreateTopics request, whose response then does not wait
  };
  // Passes on a response that did not come through `handle`, as for a user of the local socket:
  // rewrites its addresses, and reports brokers and topic changes to the Upstream. The body is
  // copied. If it is malformed, the connection is closed.
  void respond(const Response& response, sdk::Answer answer);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace muster::gateway
