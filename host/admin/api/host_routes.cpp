#include "admin/api/host_routes.hpp"

#include "admin/inspect/client.hpp"
#include "admin/inspect/cluster_report.hpp"
#include "admin/inspect/group_json.hpp"

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>
#include <muster/protocol/messages/describe_hosts_request.hpp>

#include <nlohmann/json.hpp>

namespace muster::host {
namespace host_routes {
namespace {

using Json = nlohmann::ordered_json;

AdminResponse hosts(const ApiContext& context) {
  const auto reply =
      context.client().ask<protocol::DescribeHostsResponse>(protocol::DescribeHostsRequest{});
  if (!reply) return failure_response(reply.error());
  const protocol::DescribeHostsResponse& status = reply->message;
  if (status.error_code != 0) {
    return failure_response(
        kafka_failure("cannot describe the hosts", status.error_code, status.error_message));
  }
  return json_response(ClusterReport(status).json());
}

AdminResponse plugins(const std::vector<PluginHealth>& all) {
  Json list = Json::array();
  for (const PluginHealth& health : all) {
    const PluginStatus& status = health.status;
    Json plugin{{"name", status.definition},
                {"id", status.id},
                {"version", status.version},
                {"license", status.license},
                {"state", to_string(status.state)}};
    if (!status.why.empty()) plugin["why"] = status.why;
    plugin["optional"] = status.optional;
    plugin["file"] = status.file.string();
    plugin["exports"] = status.exports;
    plugin["isolation"] = status.isolated ? "process" : "none";
    plugin["faults"] = health.faults;
    if (health.faults != 0) {
      plugin["last_fault"] = {{"at_ms", health.last_fault_ms}, {"why", health.last_fault}};
    }
    plugin["problem"] = json_or_null(health.problem);
    list.push_back(std::move(plugin));
  }
  return json_response(list);
}

// The assignors of one interface, by the name that selects each.
std::map<std::string, const PluginStatus*> assignors_of(const std::vector<PluginHealth>& all,
                                                        const std::string& interface_id) {
  std::map<std::string, const PluginStatus*> found;
  for (const PluginHealth& plugin : all) {
    if (plugin.status.state != LoadState::loaded) continue;
    for (const std::string& exported : plugin.status.exports) {
      if (!exported.starts_with(interface_id + " ")) continue;
      // A name without its plugin selects the first assignor that has it.
      const std::string name = exported.substr(interface_id.size() + 1);
      found.emplace(found.contains(name) ? plugin.status.definition + "/" + name : name,
                    &plugin.status);
    }
  }
  return found;
}

AdminResponse assignors(const std::vector<PluginHealth>& all, const std::string& wanted_type) {
  Json list = Json::array();
  for (const auto& [type, interface_id] : {std::pair("consumer", MUSTER_IFACE_PARTITION_ASSIGNOR),
                                           std::pair("share", MUSTER_IFACE_SHARE_ASSIGNOR),
                                           std::pair("streams", MUSTER_IFACE_TASK_ASSIGNOR)}) {
    if (!wanted_type.empty() && wanted_type != type) continue;
    for (const auto& [name, plugin] : assignors_of(all, interface_id)) {
      list.push_back({{"name", name},
                      {"type", type},
                      {"plugin", plugin->definition},
                      {"version", plugin->version}});
    }
  }
  return json_response(list);
}

AdminResponse status(const ApiContext& context, const HostFacts& host, std::int64_t started_ms) {
  return json_response({{"version", host.version},
                        {"mode", host.mode},
                        {"started_ms", started_ms},
                        {"now_ms", context.wall_ms()},
                        {"problem", json_or_null(host.not_ready())},
                        {"accepts_changes", host.accepts_changes}});
}

}  // namespace
}  // namespace host_routes

void add_host_routes(AdminRoutes& routes, const ApiContext& context, const HostFacts& host) {
  routes.add({.path = "/api/v1/status",
              .handler = [&context, host, started_ms = context.wall_ms()](const AdminRequest&) {
                return host_routes::status(context, host, started_ms);
              }});
  routes.add({.path = "/api/v1/hosts",
              .handler = [&context](const AdminRequest&) { return host_routes::hosts(context); }});
  routes.add(
      {.path = "/api/v1/plugins", .ignores_query = true, .handler = [host](const AdminRequest&) {
         return host_routes::plugins(host.plugins());
       }});
  routes.add({.path = "/api/v1/assignors",
              .parameters = {text_parameter("type")},
              .handler = [host](const AdminRequest& request) {
                return host_routes::assignors(host.plugins(), request.query.text("type"));
              }});
}

}  // namespace muster::host
