// The plugin's options: declared as data, read by name once. Host-scope values are constant for the
// process; group-scope ones are asked for each time. Any thread.
#pragma once

#include <common/group_settings.hpp>
#include <common/migration_settings.hpp>
#include <common/server_assignment.hpp>
#include <muster/sdk/options.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::consumer {

class Settings : public groups::GroupSettings, public groups::MigrationSettings {
 public:
  Settings(const sdk::Host& host, const sdk::Options& options);

  [[nodiscard]] bool enabled() const { return in_protocols_ && feature_level_() >= 1; }
  [[nodiscard]] bool assigns_classic_members(std::string_view group) const {
    return server_assigns_(group);
  }
  [[nodiscard]] bool assigns_all_classic_members() const { return server_assigns_.is_for_all(); }
  // Whether the group has the config co.partitioned, with either value. [shard]
  [[nodiscard]] bool has_decided_pairs(std::string_view group) const {
    return !timing().sessions().is_default(co_partitioned_handle_, group);
  }
  [[nodiscard]] std::int64_t successor_wait_ms(std::string_view group) const {
    return successor_wait_ms_(group);
  }
  [[nodiscard]] std::int64_t regex_refresh_interval_ms() const { return regex_refresh_ms_; }
  [[nodiscard]] const groups::ClassicTiming& classic_timing() const { return classic_timing_; }

 private:
  groups::ClassicTiming classic_timing_;
  bool in_protocols_;
  sdk::Int64Option feature_level_;  // UpdateFeatures changes it at run time
  groups::ServerAssignmentOption server_assigns_;
  std::int32_t co_partitioned_handle_;
  sdk::Int64Option successor_wait_ms_;
  std::int64_t regex_refresh_ms_;
};

// Whether a member that asks for `requested` means this entry of the list of assignors.
inline bool means(std::string_view requested, std::string_view listed) {
  return requested == listed || requested == groups::short_name(listed);
}

}  // namespace muster::consumer
