// A static member that was killed, and the process that takes its place. [shard]
#pragma once

#include <optional>

#include "draft.hpp"
#include "membership/validate.hpp"

namespace muster::consumer {

// For a join whose instance id belongs to a member that has closed its connection without a leave.
// Once a live client would have reconnected, that member leaves for a while, as it does at a clean
// stop. Returns the response that makes the newcomer retry, and then the draft is complete.
std::optional<Refusal> notice_restart(Draft& draft, const HeartbeatRequest& heartbeat);

}  // namespace muster::consumer
