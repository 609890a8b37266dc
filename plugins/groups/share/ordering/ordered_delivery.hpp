// Serves the waiting fetches of a group with `share.ordering=key` from its partitions' KeyOrder.
// Every event of such a group only wakes it, so this always sees the replayed state. [shard]
#pragma once

#include "fetching/delivery_step.hpp"

namespace muster::share {

void deliver_in_order(DeliveryStep& step);
// Starts or ends each partition's order as the group's configs say.
void review_ordering(DeliveryStep& step);
// After a load, members may still work on records whose locks are forgotten.
void await_members(DeliveryStep& step);
[[nodiscard]] bool awaits_members(const DeliveryContext& context, std::string_view group);

}  // namespace muster::share
