// Reading the options, and the checks between them that Kafka makes at start. Any thread.
#include "settings.hpp"

#include <muster/abi/partition_assignor.h>
#include <base/successors.hpp>
#include <common/settings_checks.hpp>

#include <algorithm>

namespace muster::consumer {
namespace {

constexpr std::string_view prefix = "group.consumer.";

}  // namespace

Settings::Settings(const sdk::Host& host, const sdk::Options& options)
    : GroupSettings(host, options,
                    {"consumer", MUSTER_IFACE_PARTITION_ASSIGNOR, "org.muster/uniform"}),
      MigrationSettings(options, "group.consumer.migration.policy"),
      classic_timing_(host, options),
      in_protocols_(groups::is_in_protocols(options, "consumer")),
      feature_level_(options, "group.version"),
      server_assigns_(options),
      co_partitioned_handle_(options.find(groups::co_partitioned_config.name)),
      successor_wait_ms_(options, base::successor_wait_config),
      regex_refresh_ms_(sdk::Int64Option(options, "group.consumer.regex.refresh.interval.ms")()) {
  groups::check_bounds(options, prefix, "session.timeout.ms");
  groups::check_bounds(options, prefix, "heartbeat.interval.ms");
  groups::check_bounds(options, prefix, "assignment.interval.ms");
}

}  // namespace muster::consumer
