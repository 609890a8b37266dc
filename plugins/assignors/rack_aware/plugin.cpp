// The door of org.muster.assignor.rack-aware.
#include <muster/sdk/plugin.hpp>

#include <tasks/rack_aware.hpp>

MUSTER_PLUGIN(MUSTER_TASK_ASSIGNOR(muster::rack_aware::RackAwareTaskAssignor, "rack-aware"));
