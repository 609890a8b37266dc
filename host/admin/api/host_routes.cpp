#include "admin/api/host_routes.hpp"

#include "admin/operations/assignor_census.hpp"
#include "admin/operations/client.hpp"
#include "admin/operations/cluster_report.hpp"
#include "admin/operations/group_json.hpp"

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>
#include <base/export_name.hpp>
#include <muster/protocol/messages/describe_hosts_request.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace muster::host {
namespace host_routes {
namespace {

using Json = nlohmann::ordered_json;

// Only the totals, so that a request does not copy every group.
AssignorCensus census_of(const HostFacts& host) {
  if (!host.assignors) return {};
  const auto whole = host.assignors();
  return {{}, whole->uses, whole->asked, whole->incomplete};
}

AdminResponse hosts(const ApiContext& context, const HostFacts& host) {
  const auto reply =
      context.client().ask<protocol::DescribeHostsResponse>(protocol::DescribeHostsRequest{});
  if (!reply) return failure_response(reply.error());
  const protocol::DescribeHostsResponse& status = reply->message;
  if (status.error_code != 0) {
    return failure_response(
        kafka_failure("cannot describe the hosts", status.error_code, status.error_message));
  }
  const ClusterReport report(status);
  return json_response(report.json(report.census([&] { return census_of(host); })));
}

constexpr std::pair<std::string_view, const char*> assignor_interfaces[] = {
    {"consumer", MUSTER_IFACE_PARTITION_ASSIGNOR},
    {"share", MUSTER_IFACE_SHARE_ASSIGNOR},
    {"streams", MUSTER_IFACE_TASK_ASSIGNOR}};

struct LoadedAssignor {
  const ExportNames::Entry* entry = nullptr;
  const PluginStatus* plugin = nullptr;
};

// The assignors of one interface, by the name that selects each.
std::map<std::string, LoadedAssignor> assignors_of(const std::vector<PluginHealth>& all,
                                                   const ExportNames& names,
                                                   std::string_view interface_id) {
  std::map<std::string, LoadedAssignor> found;
  for (const ExportNames::Entry& entry : names.entries()) {
    if (entry.interface_id != interface_id) continue;
    const auto plugin = std::ranges::find_if(all, [&](const PluginHealth& one) {
      return one.status.definition == base::plugin_in(entry.name);
    });
    // A reload may have come between the readings of the plugins and of the names.
    if (plugin != all.end()) found[names.selector(entry)] = {&entry, &plugin->status};
  }
  return found;
}

// Has an entry for each loaded plugin with an assignor, even if no group uses it.
std::map<const PluginStatus*, std::vector<AssignorUse>> uses_by_plugin(
    const std::vector<PluginHealth>& all, const ExportNames& names, const AssignorCensus& census) {
  std::map<const PluginStatus*, std::vector<AssignorUse>> uses;
  for (const auto& [type, interface_id] : assignor_interfaces) {
    for (const auto& [name, assignor] : assignors_of(all, names, interface_id)) {
      std::vector<AssignorUse>& own = uses[assignor.plugin];
      for (const AssignorUse& use : census.uses) {
        if (use.type == type && names.find(interface_id, use.name) == assignor.entry)
          own.push_back(use);
      }
    }
  }
  return uses;
}

AdminResponse plugins(const std::vector<PluginHealth>& all, const Options& options,
                      const AssignorCensus& census) {
  const auto uses = uses_by_plugin(all, options.export_names(), census);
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
    std::string problem = health.problem;
    if (const auto own = uses.find(&status); own != uses.end()) {
      plugin["assignors"] = own->second;
      plugin["assignors_incomplete"] = json_or_null(census.incomplete);
      for (const AssignorUse& use : own->second) {
        if (problem.empty()) problem = use.problem();
      }
    }
    plugin["problem"] = json_or_null(problem);
    list.push_back(std::move(plugin));
  }
  return json_response(list);
}

AdminResponse assignors(const std::vector<PluginHealth>& all, const Options& options,
                        const std::string& wanted_type) {
  Json list = Json::array();
  for (const auto& [type, interface_id] : assignor_interfaces) {
    if (wanted_type != "any" && wanted_type != type) continue;
    const ExportNames& exports = options.export_names();
    const std::string option = "group." + std::string(type) + ".assignors";
    const auto listed = options.find(option) ? options.list(option) : std::vector<std::string>();
    const auto* const standard = listed.empty() ? nullptr : exports.find(interface_id, listed[0]);
    for (const auto& [name, assignor] : assignors_of(all, exports, interface_id)) {
      Overrides choice;
      choice[std::string(type) + ".assignor.name"] = name;
      list.push_back({{"name", name},
                      {"type", type},
                      {"plugin", assignor.plugin->definition},
                      {"version", assignor.plugin->version},
                      {"built_in", assignor.plugin->built_in()},
                      {"selectable", options.check_group(choice).has_value()},
                      {"default", exports.find(interface_id, name) == standard}});
    }
  }
  return json_response(list);
}

AdminResponse status(const ApiContext& context, const HostFacts& host, std::int64_t started_ms) {
  const auto ready = host.check_ready();
  return json_response({{"version", host.version},
                        {"mode", host.mode},
                        {"started_ms", started_ms},
                        {"now_ms", context.wall_ms()},
                        {"problem", json_or_null(ready ? "" : ready.error())},
                        {"accepts_changes", host.accepts_changes}});
}

}  // namespace
}  // namespace host_routes

void add_host_routes(AdminRoutes& routes, const ApiContext& context, const HostFacts& host) {
  routes.add({.path = "/api/v1/status",
              .handler = [&context, host, started_ms = context.wall_ms()](const AdminRequest&) {
                return host_routes::status(context, host, started_ms);
              }});
  routes.add({.path = "/api/v1/hosts", .handler = [&context, host](const AdminRequest&) {
                return host_routes::hosts(context, host);
              }});
  routes.add({.path = "/api/v1/plugins", .handler = [host](const AdminRequest&) {
                return host_routes::plugins(host.plugins(), *host.options(),
                                            host_routes::census_of(host));
              }});
  routes.add(
      {.path = "/api/v1/assignors",
       .parameters = {choice_parameter("type", {"any", "classic", "consumer", "share", "streams"})},
       .handler = [host](const AdminRequest& request) {
         return host_routes::assignors(host.plugins(), *host.options(), request.query.text("type"));
       }});
}

}  // namespace muster::host
