// The route of a group's rebalance history.
#pragma once

#include "admin/api/context.hpp"

namespace muster::host {

void add_history_routes(AdminRoutes& routes, const ApiContext& context);

}  // namespace muster::host
