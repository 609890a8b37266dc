// Sends a request to its group's side, or serves it for a move. [shard]
#pragma once

#include <optional>

#include "mover.hpp"

namespace muster::upstream_offsets {

// Returns false if the request is served as without upstream.groups.
bool route_by_side(Turn& turn, MoveMemory& memory, const sdk::Request& request);

// Returns the result of `check_join`, unless the request is to start or wait for a placeholder.
std::optional<protocol::Error> check_side(Turn& turn, std::string_view group);

}  // namespace muster::upstream_offsets
