// The check of what a partition assignor gave. [worker]
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <muster/abi/partition_assignor.h>

namespace muster::host {

// Empty: every partition with a subscriber has one owner, who subscribes to its topic. Otherwise
// one sentence. With `leaves_unassigned`, a partition may have no owner.
std::optional<std::string> check_assignment(const muster_partition_assignor_view& view,
                                            const std::vector<std::uint32_t>& owner,
                                            bool leaves_unassigned = false);

}  // namespace muster::host
