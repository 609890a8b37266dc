// Gets a report from a member that says nothing although the group waits for one. [shard]
//
// The Java client lists its tasks only if they differ from its last list. If it gains and revokes a
// task between two heartbeats, it never confirms the revocation, and the task stands still until
// the rebalance timeout. Nor does it repeat unchanged offsets to a new coordinator. Any error makes
// the client send its whole state again.
#pragma once

#include "draft.hpp"
#include "membership/subject.hpp"

namespace muster::streams {

// Notes how long the member has been silent. If that is too long, returns the retriable error to
// respond with. The caller emits the draft in either case.
[[nodiscard]] std::optional<Refusal> ask_for_task_report(Draft& draft, const Subject& subject,
                                                         const HeartbeatRequest& heartbeat);

}  // namespace muster::streams
