// From a view to a group, and from a placement to a sink. Any thread.
#pragma once

#include <muster/sdk/task_assignor.hpp>

#include <tasks/group.hpp>
#include <tasks/placement.hpp>

namespace muster::tasks {

// Good as long as the view.
Group group_of(const sdk::TaskView& view);

void give(const Placement& placement, sdk::TaskSink& out);

}  // namespace muster::tasks
