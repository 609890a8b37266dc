// Tells which requests must not be dispatched on an I/O thread. Any thread.
// See docs/decisions/slow-requests.md.
#pragma once

#include "dispatch/api_table.hpp"

#include <optional>

namespace muster::host {

// Returns the lane whose workers dispatch the request, or nothing if the calling thread may.
[[nodiscard]] std::optional<SlowLane> slow_lane_of(const ApiEntry& api,
                                                   const muster_request& request,
                                                   bool broker_relays);

}  // namespace muster::host
