// Reading the options, and the checks between them that Kafka makes at start. Any thread.
#include "settings.hpp"

#include <muster/abi/task_assignor.h>
#include <common/settings_checks.hpp>

#include <algorithm>
#include <charconv>

#include "topology/java_order.hpp"

namespace muster::streams {
namespace {

constexpr std::string_view prefix = "group.streams.";

// A short name means whichever definition has it.
bool is_same_assignor(std::string_view a, std::string_view b) {
  if (a == b) return true;
  const bool both_tell = a.find('/') != a.npos && b.find('/') != b.npos;
  return !both_tell && groups::short_name(a) == groups::short_name(b);
}

TopologyUpdates read_topology_updates(const sdk::Options& options) {
  const sdk::StringOption updates(options, "streams.topology.updates");
  return groups::same_ignoring_case(updates(), "kafka") ? TopologyUpdates::kafka
                                                        : TopologyUpdates::kip;
}

void check_tags(const sdk::Options& options) {
  const auto tags = sdk::ListOption(options, "group.streams.rack.aware.assignment.tags")();
  const std::vector<std::string_view> all(tags.begin(), tags.end());
  groups::require(distinct(all).size() == all.size(),
                  "group.streams.rack.aware.assignment.tags must not contain duplicate tag keys.");
}

}  // namespace

Settings::Settings(const sdk::Host& host, const sdk::Options& options)
    : GroupSettings(host, options, {"streams", MUSTER_IFACE_TASK_ASSIGNOR, "org.muster/sticky"}),
      MigrationSettings(options, "group.streams.migration.policy"),
      assignors_handle_(options.find("group.streams.assignors")),
      in_protocols_(groups::is_in_protocols(options, "streams")),
      feature_level_(options, "streams.version"),
      topology_updates_(read_topology_updates(options)),
      keeps_descriptions_(groups::same_ignoring_case(
          sdk::StringOption(options, "streams.topology.descriptions")(), "keep")),
      initial_delay_(options, "streams.initial.rebalance.delay.ms"),
      task_offset_interval_(options, "streams.task.offset.interval.ms"),
      recovery_lag_(options, "streams.acceptable.recovery.lag"),
      standby_replicas_(options, "streams.num.standby.replicas"),
      warmup_replicas_(options, "streams.num.warmup.replicas"),
      rack_aware_tags_(options, "streams.rack.aware.assignment.tags"),
      topology_replace_(options, "streams.topology.replace"),
      approved_topologies_(options, "streams.topology.approved") {
  groups::check_bounds(options, prefix, "heartbeat.interval.ms");
  groups::check_bounds(options, prefix, "session.timeout.ms");
  groups::check_bounds(options, prefix, "assignment.interval.ms");
  groups::at_most(options, "group.streams.num.standby.replicas",
                  "group.streams.max.standby.replicas");
  groups::at_most(options, "group.streams.num.warmup.replicas",
                  "group.streams.max.warmup.replicas");
  groups::at_least(options, "group.streams.task.offset.interval.ms",
                   "group.streams.min.task.offset.interval.ms");
  check_tags(options);
  const auto listed = assignors();
  for (const std::string_view name : listed) {
    groups::require(std::ranges::count(listed, name) == 1,
                    sdk::text("group.streams.assignors names ", name, " more than once"));
  }
}

TopologyReplace Settings::topology_replace(std::string_view group) const {
  const std::string_view value = topology_replace_(group);
  if (groups::same_ignoring_case(value, "rolling")) return TopologyReplace::rolling;
  return groups::same_ignoring_case(value, "never") ? TopologyReplace::never
                                                    : TopologyReplace::empty;
}

bool Settings::is_approved(std::string_view group, std::string_view fingerprint) const {
  return std::ranges::count(approved_topologies_(group), fingerprint) != 0;
}

std::vector<std::string_view> Settings::rack_aware_tags(std::string_view group) const {
  const auto tags = rack_aware_tags_(group);
  return {tags.begin(), tags.end()};
}

GroupMetadata::AssignmentConfigs Settings::assignment_configs(std::string_view group) const {
  GroupMetadata::AssignmentConfigs out{
      {"num.standby.replicas", std::to_string(num_standby_replicas(group))}};
  std::string tags;
  for (const std::string_view tag : rack_aware_tags(group)) {
    if (!tags.empty()) tags += ',';
    tags += tag;
  }
  if (!tags.empty()) out.emplace("rack.aware.assignment.tags", std::move(tags));
  return out;
}

bool Settings::has_assignment_configs(std::string_view group,
                                      const GroupMetadata::AssignmentConfigs& configs) const {
  const auto standbys = configs.find("num.standby.replicas");
  if (standbys == configs.end()) return false;
  char digits[16];
  const auto end = std::to_chars(digits, digits + sizeof digits, num_standby_replicas(group)).ptr;
  if (standbys->second != std::string_view(digits, end)) return false;
  const auto tags = rack_aware_tags_(group);
  if (tags.size() == 0) return configs.size() == 1;
  return configs == assignment_configs(group);
}

std::string_view Settings::listed_assignor(std::string_view chosen) const {
  if (timing().sessions().is_default(assignors_handle_)) return chosen;
  const std::vector<std::string_view> listed = assignors();
  if (const auto exact = std::ranges::find(listed, chosen); exact != listed.end()) return *exact;
  for (const std::string_view name : listed) {
    if (is_same_assignor(chosen, name)) return name;
  }
  return {};
}

std::string_view Settings::wanted_assignor(std::string_view group) const {
  const std::string_view listed = listed_assignor(configured_assignor(group));
  return listed.empty() ? assignors().front() : listed;
}

}  // namespace muster::streams
