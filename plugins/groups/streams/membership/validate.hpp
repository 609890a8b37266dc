// What can be said against a heartbeat without looking at any group. Pure, any thread.
#pragma once

#include <muster/sdk/host.hpp>
#include <muster/sdk/request.hpp>

#include <optional>

#include "refusal.hpp"
#include "settings.hpp"
#include "topology/topology.hpp"

namespace muster::streams {

// Whether the protocol is on, and the caller may use the group and the topics that it names.
std::optional<Refusal> check_permission(const HeartbeatRequest& heartbeat,
                                        const sdk::Request& request, const sdk::Host& host,
                                        const Settings& settings);

// Kafka's checks of the request itself, in Kafka's order.
std::optional<Refusal> check_request(const HeartbeatRequest& heartbeat);

}  // namespace muster::streams
