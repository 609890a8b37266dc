// The routes about the responding host and its deployment: status, hosts, plugins and assignors.
#pragma once

#include "admin/api/context.hpp"
#include "plugins/registry.hpp"

#include <expected>
#include <memory>

namespace muster::host {

struct AssignorCensus;

struct PluginHealth {
  PluginStatus status;
  std::uint64_t faults = 0;
  std::int64_t last_fault_ms = 0;
  std::string last_fault = {};
  std::string problem = {};  // what is wrong now
};

// What Kafka's requests do not tell about a host. The functions are called on any thread.
struct HostFacts {
  std::string_view version;  // these two are of static storage
  std::string_view mode;
  bool accepts_changes = false;
  std::function<std::expected<void, std::string>()> check_ready;
  // In the order of the configuration.
  std::function<std::vector<PluginHealth>()> plugins;
  std::function<std::shared_ptr<const Options>()> options;                // those in force
  std::function<std::shared_ptr<const AssignorCensus>()> assignors = {};  // optional
};

void add_host_routes(AdminRoutes& routes, const ApiContext& context, const HostFacts& host);

}  // namespace muster::host
