// The route /api/v1/groups, and the surveys that share its list of groups.
#pragma once

#include "admin/api/context.hpp"

#include <memory>

namespace muster::host {

class ShardLister;
struct AssignorCensus;

// What other routes get from the list of groups.
struct GroupSurveys {
  std::function<std::string()> lag_metrics;  // in the Prometheus text format
  std::function<std::shared_ptr<const AssignorCensus>()> assignors;
};

// `context` and `lister` outlive the result and the route. `lag_groups` is admin.lag_groups.
[[nodiscard]] GroupSurveys add_list_routes(AdminRoutes& routes, const ApiContext& context,
                                           ShardLister& lister, std::size_t lag_groups);

}  // namespace muster::host
