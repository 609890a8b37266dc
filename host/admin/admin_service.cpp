#include "admin/admin_service.hpp"

#include "admin/api/group_meters.hpp"
#include "admin/api/host_routes.hpp"
#include "admin/api/list_routes.hpp"
#include "admin/api/own_calls.hpp"
#include "admin/api/routes.hpp"
#include "admin/http/admin_server.hpp"
#include "admin/operations/lag_times.hpp"
#include "config/muster_apis.hpp"
#include "dispatch/dispatcher.hpp"
#include "service/host_observer.hpp"
#include "service/instances.hpp"
#include "service/list_shards.hpp"
#include "service/listeners.hpp"
#include "service/reloader.hpp"
#include "service/storage.hpp"
#include "service/version.hpp"

#include <unistd.h>

#include <array>

namespace muster::host {
namespace {

client::BrokerVersions served_versions(const ApiTable& apis) {
  client::BrokerVersions versions;
  for (const auto& [key, api] : apis.entries()) {
    if (!is_muster_api(key)) versions.apis[key] = {api.claim.min, api.claim.max};
  }
  return versions;
}

std::string_view deployment_mode(const AdminPlane::Parts& parts) {
  if (parts.deployment.is_shared()) return "cluster";
  return parts.instances.broker().relays() ? "gateway" : "embedded";
}

std::vector<PluginHealth> plugin_health(const AdminPlane::Parts& parts) {
  const auto registry = parts.reloader.registry();
  std::vector<PluginHealth> all;
  for (PluginStatus& status : registry->statuses()) {
    PluginFaults faults = parts.observer.faults_of(status.definition);
    std::string problem;
    for (const auto& [bound, self] :
         {std::pair{&registry->bound_store(), parts.instances.store().self},
          std::pair{&registry->bound_broker(), parts.instances.broker().self}}) {
      if (!problem.empty() || bound->definition != status.definition) continue;
      if (auto ready = check_storage_ready(*registry, *bound, self); !ready)
        problem = ready.error();
    }
    all.push_back({std::move(status), faults.count, faults.last_at_ms, std::move(faults.last_why),
                   std::move(problem)});
  }
  return all;
}

// The names that the operator has given this host.
std::vector<std::string> admin_host_names(const HostConfig& config) {
  // A browser checks the certificate, so DNS rebinding cannot reach a listener with TLS.
  if (!config.admin_tls.certificate.empty()) return {"*"};
  std::vector<std::string> names = config.admin_allowed_hosts;
  names.push_back(config.admin->host);
  if (std::array<char, 256> own{}; ::gethostname(own.data(), own.size() - 1) == 0)
    names.emplace_back(own.data());
  return names;
}

class AdminService final : public AdminPlane {
 public:
  explicit AdminService(Parts parts)
      : parts_(std::move(parts)),
        calls_(parts_.dispatcher, parts_.clock, served_versions(parts_.dispatcher.apis())),
        lister_(parts_.dispatcher, parts_.deployment.is_shared(),
                parts_.instances.broker().relays()),
        context_{[this] { return calls_.client(); }, parts_.metrics,
                 [this] { return parts_.clock.wall_ms(); },
                 [this] { return parts_.clock.monotonic_ms(); }, std::make_shared<RecordTimes>()} {}
  // Fails the calls that handlers wait for, before the listener waits for the handlers.
  ~AdminService() override {
    calls_.close();
    lister_.close();
  }

  [[nodiscard]] std::expected<void, std::string> listen();
  [[nodiscard]] std::uint16_t port() const override { return server_->port(); }

 private:
  AdminHandlers make_handlers();

  Parts parts_;
  OwnCalls calls_;
  ShardLister lister_;
  ApiContext context_;
  GroupMeters meters_{context_, parts_.instances.meter_board(), lister_,
                      parts_.instances.options()};
  std::unique_ptr<AdminServer> server_;
};

AdminHandlers AdminService::make_handlers() {
  AdminHandlers handlers{parts_.check_ready, {}, parts_.check_health};
  const GroupSurveys surveys =
      add_list_routes(handlers.routes, context_, lister_, parts_.config.admin_lag_groups);
  add_api_routes(handlers.routes, context_,
                 {.version = build_version(),
                  .mode = deployment_mode(parts_),
                  .accepts_changes = !parts_.config.admin_token_file.empty(),
                  .check_ready = parts_.check_ready,
                  .plugins = [this] { return plugin_health(parts_); },
                  .options = [this] { return parts_.instances.options().latest(); },
                  .assignors = surveys.assignors});
  handlers.metrics_text = [this, lag = surveys.lag_metrics] {
    return lag() + meters_.metrics_text() + parts_.metrics_text();
  };
  const Listeners& listeners = parts_.listeners;
  if (listeners.credentials()->admin) {
    handlers.tls = [&listeners] { return listeners.credentials()->admin->context; };
  }
  handlers.access.is_read_only = listeners.requires_read_token();
  if (listeners.credentials()->admin_token || listeners.requires_read_token()) {
    handlers.access.accepts_token = [&listeners](std::string_view token) {
      const auto in_use = listeners.credentials();
      const auto& right = in_use->admin_token ? in_use->admin_token : in_use->read_token;
      return right && right->matches(token);
    };
  }
  handlers.access.allowed_hosts = admin_host_names(parts_.config);
  return handlers;
}

std::expected<void, std::string> AdminService::listen() {
  const Address& address = *parts_.config.admin;
  const auto ip = resolve_host(address.host);
  if (!ip) return std::unexpected("the admin listener " + ip.error());
  auto server = AdminServer::start(*ip, address.port, make_handlers());
  if (!server) return std::unexpected(server.error());
  server_ = std::move(*server);
  const bool is_wildcard = *ip == "0.0.0.0" || *ip == "::";
  const std::string authority = host_and_port({is_wildcard ? "localhost" : address.host, port()});
  const std::string scheme = parts_.listeners.credentials()->admin ? "https://" : "http://";
  parts_.log.info("host", "serving the console", {{"url", scheme + authority + "/console/"}});
  return {};
}

}  // namespace

std::expected<std::unique_ptr<AdminPlane>, std::string> start_admin_service(
    const AdminPlane::Parts& parts) {
  auto service = std::make_unique<AdminService>(parts);
  if (auto listening = service->listen(); !listening) return std::unexpected(listening.error());
  return service;
}

}  // namespace muster::host
