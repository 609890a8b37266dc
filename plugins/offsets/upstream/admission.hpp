// Checks a request when it arrives, and prepares the call for what passes. Everything goes upstream
// as the service principal, so these are the only checks of the client's rights. [shard]
#pragma once

#include <optional>

#include "turn.hpp"

namespace muster::upstream_offsets {

// Where a request comes from.
struct Arrival {
  sdk::Bytes body;
  bool is_for_lag = false;
  bool topics_looked_up = false;  // The upstream lacks the topic ids that the metadata lacks.
  bool is_from_tool = false;
  bool is_copy_deleted = false;  // The upstream has no start offsets of the share group.
};

// Thrown for a body that cannot be decoded.
struct Malformed {};

// Returns the response if the upstream is not needed. Otherwise it completes `request`, in which
// the caller has set the id, API, version, node, principal and client host.
std::optional<protocol::Buffer> admit(Turn& turn, const Arrival& arrival, Pending& request);

}  // namespace muster::upstream_offsets
