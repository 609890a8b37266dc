#include "admin/api/history_routes.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/history_json.hpp"

#include <nlohmann/json.hpp>

namespace muster::host {

// The history's limits bound the cost of a reading, so none is reused.
void add_history_routes(AdminRoutes& routes, const ApiContext& context) {
  routes.add(
      {.path = "/api/v1/groups/{key}/history", .handler = [&context](const AdminRequest& request) {
         Client client = context.client();
         const auto group = inspect_group(client, request.id, {.history = true});
         return group ? json_response(group->history) : failure_response(group.error());
       }});
}

}  // namespace muster::host
