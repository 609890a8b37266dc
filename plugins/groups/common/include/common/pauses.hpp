// Reports a group's paused partitions in the view of its assignor. [shard]
#pragma once

#include <muster/abi/partition_assignor.h>
#include <muster/abi/task_assignor.h>
#include <common/steering/state.hpp>

#include <vector>

namespace muster::groups {

// These set `view.progress` if the group has a pause. It then points into the result.
[[nodiscard]] std::vector<muster_progress> report_pauses(const Steering& steering,
                                                         muster_partition_assignor_view& view);
// A task is paused if one of its source partitions is.
[[nodiscard]] std::vector<muster_progress> report_pauses(const Steering& steering,
                                                         muster_task_assignor_view& view);

}  // namespace muster::groups
