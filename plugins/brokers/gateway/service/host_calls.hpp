// Serves, as the service principal, the requests of the host, of its plugins and of the users of
// its local socket. A request without a response closes its answer, which a plugin sees as
// NETWORK_EXCEPTION. No request is sent twice.
#pragma once

#include <muster/sdk/broker.hpp>

#include "relay/relay.hpp"
#include "service/service_client.hpp"

namespace muster::gateway {

// Any thread. The upstream must have listed its topics once.
void serve_host(ServiceClient& upstream, Relay& relay, const sdk::Request& request,
                sdk::Answer answer);

}  // namespace muster::gateway
