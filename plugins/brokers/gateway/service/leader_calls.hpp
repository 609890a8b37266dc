// Serves the host's Fetch, ListOffsets, Produce and DeleteRecords requests from the leaders of
// their partitions. A partition whose leader is down gets a retriable error, and the others are
// served.
#pragma once

#include <muster/sdk/broker.hpp>

#include "service/service_client.hpp"

namespace muster::gateway {

[[nodiscard]] bool goes_to_leaders(std::int16_t api_key);

// The upstream must have listed its topics once.
void call_leaders(ServiceClient& upstream, const sdk::Request& request, sdk::Answer answer);

// The client id for the upstream calls that serve `request`; empty for the gateway's own.
[[nodiscard]] std::string upstream_client_id(const sdk::Request& request);

// Passes on the body of `response` without a copy.
void pass_on(client::CallResponse response, sdk::Answer& answer);

}  // namespace muster::gateway
