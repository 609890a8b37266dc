// The route /api/v1/groups, and the lag metrics, which share its list of groups.
#pragma once

#include "admin/api/context.hpp"

namespace muster::host {

class ShardLister;

// Returns the function that gives the lag metrics in the Prometheus text format. `context` and
// `lister` outlive it and the route. `lag_groups` is admin.lag_groups.
[[nodiscard]] std::function<std::string()> add_list_routes(AdminRoutes& routes,
                                                           const ApiContext& context,
                                                           ShardLister& lister,
                                                           std::size_t lag_groups);

}  // namespace muster::host
