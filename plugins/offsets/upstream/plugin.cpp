// The entry point of org.muster.upstream-offsets.
#include <muster/sdk/plugin.hpp>

#include "shard.hpp"

MUSTER_PLUGIN(MUSTER_GROUP_PROTOCOL(muster::upstream_offsets::UpstreamOffsets, "upstream-offsets"));
