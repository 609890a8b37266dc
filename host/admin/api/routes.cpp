#include "admin/api/routes.hpp"

#include "admin/api/embedded_files.hpp"
#include "admin/api/group_routes.hpp"
#include "admin/api/history_routes.hpp"
#include "admin/api/host_routes.hpp"
#include "admin/api/steering_routes.hpp"

#include <algorithm>

namespace muster::host {
namespace {

AdminResponse embedded_file_response(std::string_view path) {
  const auto files = embedded_files();
  const auto file = std::ranges::find(files, path, &EmbeddedFile::path);
  if (file == files.end()) return error_response(HttpStatus::not_found, "file not found");
  return {.type = file->type, .body = std::string(file->bytes), .etag = std::string(file->etag)};
}

void add_file_routes(AdminRoutes& routes) {
  routes.add({.path = "/api/v1/openapi.yaml", .handler = [](const AdminRequest&) {
                return embedded_file_response("api/openapi.yaml");
              }});
  routes.add({.path = "/console/{key}",
              .ignores_query = true,
              .is_static = true,
              .handler = [](const AdminRequest& request) {
                return embedded_file_response("console/" +
                                              (request.id.empty() ? "index.html" : request.id));
              }});
  // The location is relative, so that it keeps the path prefix of a reverse proxy.
  for (const char* const path : {"/", "/console"}) {
    routes.add({.path = path,
                .ignores_query = true,
                .is_static = true,
                .handler = [](const AdminRequest&) -> AdminResponse {
                  return {.status = HttpStatus::found,
                          .body = "the console is at /console/\n",
                          .location = "console/"};
                }});
  }
}

}  // namespace

void add_api_routes(AdminRoutes& routes, const ApiContext& context, const HostFacts& host) {
  add_file_routes(routes);
  add_history_routes(routes, context);
  add_host_routes(routes, context, host);
  add_group_routes(routes, context);
  add_steering_routes(routes, context);
}

}  // namespace muster::host
