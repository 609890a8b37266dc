// Keeps a pause or a forced drain from making a partition without a usable offset skip records.
// One thread.
#pragma once

#include "admin/operations/group_steering.hpp"

namespace muster::host {

// As send_steering. For the partitions that the request stops, it has the coordinator remember
// their ends. It commits that offset for those that were empty, and with `assumes_latest` for all
// that it resumes. The report names the others.
[[nodiscard]] Outcome<SteeringReport> steer_and_keep_starts(Client& client, const GroupRow& group,
                                                            protocol::SteerGroupRequest request,
                                                            bool assumes_latest);

}  // namespace muster::host
