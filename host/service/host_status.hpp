// What a running host reports about itself: its readiness and its metrics.
#pragma once

#include "net/io_pool.hpp"
#include "service/broker_needs.hpp"
#include "service/deployment.hpp"
#include "service/group_overview.hpp"
#include "service/host_observer.hpp"
#include "service/watchdog.hpp"

#include <expected>

namespace muster::host {

struct StatusParts {
  const std::atomic<bool>& draining;
  const Watchdog& watchdog;
  const Registry& registry;
  const Instances& instances;
  const std::optional<BrokerNeeds>& broker_needs;
  const Deployment& deployment;
  const std::vector<std::unique_ptr<Space>>& spaces;
  const Verdicts* verdicts;  // Null unless the broker can ask for verdicts.
  const IoPool& pool;
  Listeners& listeners;
  Clock& clock;
  GroupOverview& groups;
  HostObserver& observer;
  Metrics& metrics;
};

// What /readyz reports.
[[nodiscard]] std::expected<void, std::string> check_host_ready(const StatusParts& host);

// Updates the metrics that are sampled, and returns the text of /metrics. One caller at a time.
[[nodiscard]] std::string scrape_metrics(const StatusParts& host);

}  // namespace muster::host
