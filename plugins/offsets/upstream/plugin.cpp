// The entry point of org.muster.upstream-offsets.
#define MUSTER_PLUGIN_ABI_MINOR 4  // for call_broker
#include <muster/sdk/plugin.hpp>

#include "shard.hpp"

MUSTER_PLUGIN(MUSTER_GROUP_PROTOCOL(muster::upstream_offsets::UpstreamOffsets, "upstream-offsets"));
