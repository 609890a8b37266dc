// The end of a share session: the locks that it holds on its partitions are released. [shard]
#pragma once

#include <cstdint>
#include <string_view>

#include "fetching/delivery_step.hpp"

namespace muster::share {

// The session exists. connection: over which it is closed.
void close_session(DeliveryStep& step, const SessionId& id, std::uint64_t connection);

// The feature is off: the group's sessions and share partitions go, and nothing is stored of it.
void drop_sessions(const DeliveryContext& context, std::string_view group, sdk::Decision& decision);

// A connection is gone, and with it the sessions that it opened, and the share partitions of groups
// that have no session left.
void close_sessions_of(const DeliveryContext& context, std::uint64_t connection,
                       sdk::Decision& decision);

}  // namespace muster::share
