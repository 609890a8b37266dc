// The routes about one group: /api/v1/groups/{key} and its members, offsets, topology, dry runs and
// rebalance.
#pragma once

#include "admin/api/context.hpp"

namespace muster::host {

void add_group_routes(AdminRoutes& routes, const ApiContext& context);

}  // namespace muster::host
