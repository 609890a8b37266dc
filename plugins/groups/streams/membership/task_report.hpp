// Gets a report of its tasks from a member that is to revoke some and says nothing. [shard]
//
// The Java client lists its tasks only if they differ from its last list. If it gains and revokes a
// task between two heartbeats, it never confirms the revocation, and the task stands still until
// the rebalance timeout. Any error makes the client send its whole state again.
#pragma once

#include "draft.hpp"
#include "membership/subject.hpp"

namespace muster::streams {

// Notes how long the member has been silent. If that is too long, returns the retriable error to
// respond with. The caller emits the draft in either case.
[[nodiscard]] std::optional<Refusal> ask_for_task_report(Draft& draft, const Subject& subject,
                                                         const HeartbeatRequest& heartbeat);

}  // namespace muster::streams
