// The table of all routes of the admin API and the console.
#pragma once

#include "admin/api/context.hpp"

namespace muster::host {

struct HostFacts;

// `context` outlives `routes`.
void add_api_routes(AdminRoutes& routes, const ApiContext& context, const HostFacts& host);

}  // namespace muster::host
