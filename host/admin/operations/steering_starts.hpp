// Keeps a pause or a forced drain from making a partition without a usable offset skip records.
// One thread.
#pragma once

#include "admin/operations/group_steering.hpp"

namespace muster::host {

// As send_steering. For the partitions that the request stops, it has the coordinator remember
// their ends. It commits that offset for those that were empty, and with `latest` for all that it
// resumes. It refuses to resume others while the policy is unknown. The report names those that
// are left without an offset.
[[nodiscard]] Outcome<SteeringReport> steer_and_keep_starts(Client& client, const GroupRow& group,
                                                            protocol::SteerGroupRequest request,
                                                            AssumedReset assumed);

// Returns what a move must be sent for the group's partitions without an offset, or refuses the
// move. It corrects the ends in `unread`.
[[nodiscard]] Outcome<protocol::Buffer> starts_of_move(Client& client, const std::string& group,
                                                       UnreadReport& unread, AssumedReset assumed);

}  // namespace muster::host
