// Reading the options, and the checks between them that Kafka makes at start. Any thread.
#include "settings.hpp"

#include <muster/abi/partition_assignor.h>
#include <common/settings_checks.hpp>

#include <algorithm>

namespace muster::consumer {
namespace {

constexpr std::string_view prefix = "group.consumer.";

bool policy_is(const sdk::Options& options, std::string_view one, std::string_view other) {
  const std::string_view policy = sdk::StringOption(options, "group.consumer.migration.policy")();
  return groups::same_ignoring_case(policy, one) || groups::same_ignoring_case(policy, other);
}

}  // namespace

Settings::Settings(const sdk::Options& options)
    : GroupSettings(options, {"consumer", MUSTER_IFACE_PARTITION_ASSIGNOR, "uniform"}),
      in_protocols_(groups::is_in_protocols(options, "consumer")),
      feature_level_(options, "group.version"),
      upgrade_(policy_is(options, "bidirectional", "upgrade")),
      downgrade_(policy_is(options, "bidirectional", "downgrade")),
      server_assigns_(options),
      classic_max_size_(sdk::Int64Option(options, "group.max.size")()),
      classic_min_session_ms_(sdk::Int64Option(options, "group.min.session.timeout.ms")()),
      classic_max_session_ms_(sdk::Int64Option(options, "group.max.session.timeout.ms")()),
      regex_refresh_ms_(sdk::Int64Option(options, "group.consumer.regex.refresh.interval.ms")()) {
  groups::check_bounds(options, prefix, "session.timeout.ms");
  groups::check_bounds(options, prefix, "heartbeat.interval.ms");
  groups::check_bounds(options, prefix, "assignment.interval.ms");
}

}  // namespace muster::consumer
