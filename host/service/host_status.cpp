#include "service/host_status.hpp"

#include "service/storage.hpp"

namespace muster::host {
namespace {

void set_verdict_metrics(Metrics& metrics, const Verdicts::Counters& counters) {
  const auto total = [&](const MetricName& name, std::uint64_t value) {
    metrics.fractional_counter(name).set(static_cast<double>(value));
  };
  total({"muster_verdict_waits_total", "Times that a request waited for the upstream's verdicts"},
        counters.waits);
  total({"muster_verdict_failures_total", "Those waits that ended without a verdict"},
        counters.failures);
  total({"muster_verdict_refreshes_total", "Times that verdicts were asked for ahead of their end"},
        counters.refreshes);
  metrics.gauge({"muster_verdict_bytes", "Bytes of memory held by verdicts"})
      .set(static_cast<double>(counters.bytes));
}

}  // namespace

std::expected<void, std::string> check_host_ready(const StatusParts& host) {
  if (host.draining) return std::unexpected("shutting down");
  if (auto done = host.watchdog.check(); !done) return done;
  const Registry& registry = host.registry;
  for (const auto& [bound, self] :
       {std::pair{&registry.bound_store(), host.instances.store().self},
        std::pair{&registry.bound_broker(), host.instances.broker().self}}) {
    if (auto done = check_storage_ready(registry, *bound, self); !done) return done;
  }
  if (host.broker_needs) {
    if (auto done = host.broker_needs->check(); !done) return done;
  }
  if (host.deployment.is_shared()) return host.deployment.check_ready();
  for (const auto& space : host.spaces) {
    const std::uint32_t active = space->active();
    if (active == space->size()) continue;
    return std::unexpected(std::to_string(space->size() - active) + " of " +
                           std::to_string(space->size()) + " shards of '" + space->context().name +
                           "' are not loaded");
  }
  return {};
}

std::string scrape_metrics(const StatusParts& host) {
  Metrics& metrics = host.metrics;
  host.groups.count();
  host.deployment.update_metrics();
  host.observer.update_metrics();
  if (host.verdicts != nullptr) set_verdict_metrics(metrics, host.verdicts->counters());
  metrics.gauge({"muster_ready", "1 while /readyz reports that the host is ready"})
      .set(check_host_ready(host) ? 1 : 0);
  const Server& server = host.listeners.server();
  metrics.gauge({"muster_in_flight_bytes", "Total bytes of in-flight requests"})
      .set(static_cast<double>(server.in_flight_bytes()));
  metrics.gauge({"muster_receiving_bytes", "Bytes reserved for partly received requests"})
      .set(static_cast<double>(server.receiving_bytes()));
  metrics.gauge({"muster_unsent_bytes", "Bytes of memory held by unsent responses"})
      .set(static_cast<double>(server.unsent_bytes()));
  metrics.gauge({"muster_workers_written_off", "Worker threads currently past their deadline"})
      .set(static_cast<double>(host.pool.workers_written_off()));
  for (const auto& space : host.spaces) {
    const std::string labels = "space=" + space->context().name;
    metrics.gauge({"muster_shards_active", "Shards that are loaded and serving requests", labels})
        .set(space->active());
    metrics
        .gauge({"muster_heartbeat_interval_floor_seconds",
                "Shortest heartbeat interval that the host's load and recent delays allow", labels})
        .set(static_cast<double>(space->context().pace->floor_ms(host.clock.monotonic_ms())) /
             1000);
    metrics
        .gauge({"muster_shards_stalled", "Shards that are paused until pending batches commit",
                labels})
        .set(space->stalled());
    metrics
        .gauge({"muster_offloads_waiting",
                "Offloaded tasks waiting for a running task with the same key", labels})
        .set(space->offloads_waiting());
  }
  return metrics.text();
}

}  // namespace muster::host
