// JoinGroup of a classic Kafka Streams member in a streams group. Reads only. [shard]
#pragma once

#include <common/classic_requests.hpp>

#include "context.hpp"

namespace muster::streams {

// Responds at once, with the member's next step towards the stored target. If the join causes a
// new target, the member's SyncGroup or Heartbeat tells it to rejoin.
void join_classic(const Context& context, const sdk::Request& request,
                  const groups::JoinRequest& message, sdk::Decision& decision);

}  // namespace muster::streams
