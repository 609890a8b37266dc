// The plugin's entry point.
#include <muster/sdk/plugin.hpp>

#include "register_groups.hpp"

MUSTER_PLUGIN(MUSTER_GROUP_PROTOCOL(muster::registration::RegisterGroups, "register"));
