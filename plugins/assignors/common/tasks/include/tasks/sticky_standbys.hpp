// Where Kafka's sticky assignor puts standbys. Any thread.
#pragma once

#include <tasks/placement.hpp>

namespace muster::tasks {

// For every stateful task, in processes that have nothing of it yet: to the member that ran it,
// else to one with state of it, as quotas allow; what is left to the least loaded. Active tasks are
// placed already.
void place_sticky_standbys(const Group& group, Placement& placement);

}  // namespace muster::tasks
