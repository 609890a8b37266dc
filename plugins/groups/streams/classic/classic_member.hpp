// Serves the classic Kafka Streams members of a streams group. Reads only. [shard]
//
// Such a member has an epoch, a target and a current assignment like any other. Its generation is
// its member epoch, and it is never the leader. JoinGroup reports its active tasks and reconciles
// it, SyncGroup delivers the result, and Heartbeat tells it to rejoin whenever a streams member
// would get news in its response.
#pragma once

#include <muster/sdk/request.hpp>

#include "context.hpp"

namespace muster::streams {

// Decides a JoinGroup, SyncGroup, Heartbeat or LeaveGroup request.
void decide_classic(const Context& context, const sdk::Request& request, sdk::Decision& decision);

}  // namespace muster::streams
