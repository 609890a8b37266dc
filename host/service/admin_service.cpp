#include "service/admin_service.hpp"

#include "admin/api/host_routes.hpp"
#include "admin/api/list_routes.hpp"
#include "admin/api/list_shards.hpp"
#include "admin/api/own_calls.hpp"
#include "admin/api/routes.hpp"
#include "config/muster_apis.hpp"
#include "dispatch/dispatcher.hpp"
#include "service/host_observer.hpp"
#include "service/reloader.hpp"
#include "service/storage.hpp"

namespace muster::host {
namespace {

client::BrokerVersions served_versions(const ApiTable& apis) {
  client::BrokerVersions versions;
  for (const auto& [key, api] : apis.entries()) {
    if (!is_muster_api(key)) versions.apis[key] = {api.claim.min, api.claim.max};
  }
  return versions;
}

std::string_view deployment_mode(const AdminService::Parts& parts) {
  if (parts.deployment.is_shared()) return "cluster";
  return parts.instances.broker().relays() ? "gateway" : "embedded";
}

std::vector<PluginHealth> plugin_health(const AdminService::Parts& parts) {
  const auto registry = parts.reloader.registry();
  std::vector<PluginHealth> all;
  for (PluginStatus& status : registry->statuses()) {
    PluginFaults faults = parts.observer.faults_of(status.definition);
    std::string problem;
    for (const auto& [bound, self] :
         {std::pair{&registry->bound_store(), parts.instances.store().self},
          std::pair{&registry->bound_broker(), parts.instances.broker().self}}) {
      if (problem.empty() && bound->definition == status.definition)
        problem = storage_not_ready(*registry, *bound, self);
    }
    all.push_back({std::move(status), faults.count, faults.last_at_ms, std::move(faults.last_why),
                   std::move(problem)});
  }
  return all;
}

}  // namespace

struct AdminService::Impl {
  explicit Impl(const Parts& given)
      : parts(given),
        calls(parts.dispatcher, parts.clock, served_versions(parts.dispatcher.apis())),
        lister(parts.dispatcher, parts.deployment.is_shared(), parts.instances.broker().relays()),
        context{[this] { return calls.client(); }, parts.metrics,
                [this] { return parts.clock.wall_ms(); },
                [this] { return parts.clock.monotonic_ms(); }} {}

  Parts parts;
  OwnCalls calls;
  ShardLister lister;
  ApiContext context;
  std::unique_ptr<AdminServer> server;  // null in a rehearsal
};

AdminService::AdminService(const Parts& parts) : impl_(std::make_unique<Impl>(parts)) {}

AdminService::~AdminService() {
  impl_->calls.close();
  impl_->lister.close();
}

std::string AdminService::start(AdminHandlers handlers) {
  const Parts& parts = impl_->parts;
  add_api_routes(handlers.routes, impl_->context,
                 {.version = MUSTER_VERSION,
                  .mode = deployment_mode(parts),
                  .accepts_changes = !parts.config.admin_token_file.empty(),
                  .not_ready = handlers.not_ready,
                  .plugins = [&parts] { return plugin_health(parts); }});
  handlers.metrics_text = [others = std::move(handlers.metrics_text),
                           lag = add_list_routes(handlers.routes, impl_->context, impl_->lister,
                                                 parts.config.admin_lag_groups)] {
    return lag() + others();
  };
  auto server = parts.listeners.open_admin(std::move(handlers));
  if (!server) return server.error();
  impl_->server = std::move(*server);
  return {};
}

std::uint16_t AdminService::port() const { return impl_->server ? impl_->server->port() : 0; }

}  // namespace muster::host
