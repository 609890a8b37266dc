// The protocol's three requests: routing, refusing and deciding them.
#pragma once

#include "rebalance.hpp"

namespace muster::registration {

// [pure] A malformed body is routed nowhere, so the host asks `join` for its response.
void route_request(const ApiKeys& keys, const sdk::Request& request, sdk::RouteSink& out);
// [pure] The response that reports `error`, for any body.
Buffer refusal_of(const ApiKeys& keys, const sdk::Request& request, Error error);
// [shard]
void decide_request(const Context& context, const sdk::Request& request, sdk::Decision& out);

}  // namespace muster::registration
