// Serves ListConfigResources on any upstream. The host offers version 1, which lists its groups,
// but before Kafka 4.1 a broker lists only client metrics subscriptions, or lacks the API.
#pragma once

#include <muster/sdk/broker.hpp>

#include "service/service_client.hpp"

namespace muster::gateway {

// `allowed` says whether the caller has DESCRIBE_CONFIGS on the cluster, since the upstream sees
// only the service principal. The upstream must have listed its topics once.
void list_config_resources(ServiceClient& upstream, sdk::Bytes body, std::int16_t version,
                           bool allowed, sdk::Answer answer);

}  // namespace muster::gateway
