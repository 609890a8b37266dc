// Describes consumer, share and streams groups that only the upstream has. It is asked as the
// service principal, and its reply is cut down to what the client may see. [shard]
#pragma once

#include "turn.hpp"

namespace muster::upstream_offsets {

// For Action::describe_unmoved, whose `upstream_body` is the client's request.
protocol::Buffer unmoved_response(const offsets::Caller& caller, const Pending& request,
                                  const Reply& reply);
protocol::Buffer unmoved_error_response(const Pending& request, std::int16_t error);

}  // namespace muster::upstream_offsets
