// Requests about share-partition state as the plugin's slots meet them: the share coordinator's and
// the offsets admin's. Here they meet the group's membership.
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <cstdint>

#include "context.hpp"
#include "state/describe_offsets.hpp"

namespace muster::share {

[[nodiscard]] bool is_state_request(std::int16_t api_key);

// [any]
void route_state_request(const sdk::Request& request, sdk::RouteSink& out);
protocol::Buffer refuse_state_request(const sdk::Request& request, const sdk::Host& host,
                                      bool enabled, protocol::Error error);

// [shard]
void decide_state_request(const Context& context, const sdk::Request& request,
                          sdk::Decision& decision);
// The end offsets have come that a description waits for.
void answer_description(const Context& context, std::uint64_t token, const sdk::Reply& reply,
                        sdk::Decision& decision);

}  // namespace muster::share
