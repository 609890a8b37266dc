// The routes that pause, drain, reset and configure groups.
#pragma once

#include "admin/api/context.hpp"

namespace muster::host {

void add_steering_routes(AdminRoutes& routes, const ApiContext& context);

}  // namespace muster::host
