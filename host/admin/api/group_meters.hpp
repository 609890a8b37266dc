// Measures the groups that the host's MeterBoard wants, on a thread of low priority, and posts
// their assessments there as JSON.
#pragma once

#include "admin/api/context.hpp"

#include <thread>

namespace muster::host {

class MeterBoard;

// Both arguments outlive the thread. Make the clients' calls fail before it is stopped.
[[nodiscard]] std::jthread start_group_meters(const ApiContext& context, MeterBoard& board);

}  // namespace muster::host
