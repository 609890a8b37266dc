// The plugin's options: declared as data, read by name once. Host-scope values are constant for the
// process; group-scope ones are asked for each time. Any thread.
#pragma once

#include <common/group_settings.hpp>
#include <common/migration_settings.hpp>
#include <muster/sdk/options.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "membership/group.hpp"
#include "topology/topology_rules.hpp"

namespace muster::streams {

enum class TopologyReplace : std::uint8_t { never, empty, rolling };

class Settings : public groups::GroupSettings, public groups::MigrationSettings {
 public:
  Settings(const sdk::Host& host, const sdk::Options& options);

  [[nodiscard]] bool enabled() const { return in_protocols_ && feature_level_() >= 1; }
  [[nodiscard]] TopologyUpdates topology_updates() const { return topology_updates_; }
  [[nodiscard]] bool imitates_kafka() const { return topology_updates_ == TopologyUpdates::kafka; }
  [[nodiscard]] TopologyReplace topology_replace(std::string_view group) const;
  [[nodiscard]] bool is_approved(std::string_view group, std::string_view fingerprint) const;
  // Whether descriptions of topologies (KIP-1331) are asked for and kept.
  [[nodiscard]] bool keeps_descriptions() const { return keeps_descriptions_; }

  [[nodiscard]] std::uint32_t initial_rebalance_delay_ms(std::string_view group) const {
    return static_cast<std::uint32_t>(initial_delay_(group));
  }
  [[nodiscard]] std::int32_t task_offset_interval_ms(std::string_view group) const {
    return static_cast<std::int32_t>(task_offset_interval_(group));
  }
  [[nodiscard]] std::int64_t acceptable_recovery_lag(std::string_view group) const {
    return recovery_lag_(group);
  }
  [[nodiscard]] std::int32_t num_standby_replicas(std::string_view group) const {
    return static_cast<std::int32_t>(standby_replicas_(group));
  }
  [[nodiscard]] std::int32_t num_warmup_replicas(std::string_view group) const {
    return static_cast<std::int32_t>(warmup_replicas_(group));
  }
  [[nodiscard]] WarmupRules warmup_rules(std::string_view group) const {
    return {num_warmup_replicas(group), acceptable_recovery_lag(group)};
  }
  // Each once; the views live until the slot returns.
  [[nodiscard]] std::vector<std::string_view> rack_aware_tags(std::string_view group) const;

  // What an assignment depends on, as the group's record keeps it: another one is due when it
  // changes.
  [[nodiscard]] GroupMetadata::AssignmentConfigs assignment_configs(std::string_view group) const;
  // Whether they are these.
  [[nodiscard]] bool has_assignment_configs(std::string_view group,
                                            const GroupMetadata::AssignmentConfigs& configs) const;

  // The entry of assignors() that the group config names, or else the first.
  [[nodiscard]] std::string_view wanted_assignor(std::string_view group) const;
  // The entry of group.streams.assignors that `chosen` means; empty if there is none. If the
  // operator has not set that option, every name counts as listed.
  [[nodiscard]] std::string_view listed_assignor(std::string_view chosen) const;

 private:
  std::int32_t assignors_handle_;
  bool in_protocols_;
  sdk::Int64Option feature_level_;  // UpdateFeatures changes it at run time
  TopologyUpdates topology_updates_;
  bool keeps_descriptions_;
  sdk::Int64Option initial_delay_;
  sdk::Int64Option task_offset_interval_;
  sdk::Int64Option recovery_lag_;
  sdk::Int64Option standby_replicas_;
  sdk::Int64Option warmup_replicas_;
  sdk::ListOption rack_aware_tags_;
  sdk::StringOption topology_replace_;
  sdk::ListOption approved_topologies_;
};

}  // namespace muster::streams
