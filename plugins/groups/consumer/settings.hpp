// The plugin's options: declared as data, read by name once. Host-scope values are constant for the
// process; group-scope ones are asked for each time. Any thread.
#pragma once

#include <common/group_settings.hpp>
#include <common/server_assignment.hpp>
#include <muster/sdk/options.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::consumer {

class Settings : public groups::GroupSettings {
 public:
  explicit Settings(const sdk::Options& options);

  [[nodiscard]] bool enabled() const { return in_protocols_ && feature_level_() >= 1; }
  // The policy for non-empty groups: may classic groups become consumer groups, and the other way;
  // may classic members be in a consumer group.
  [[nodiscard]] bool upgrade_allowed() const { return upgrade_; }
  [[nodiscard]] bool downgrade_allowed() const { return downgrade_; }
  [[nodiscard]] bool classic_members_allowed() const { return upgrade_ || downgrade_; }
  [[nodiscard]] bool assigns_classic_members(std::string_view group) const {
    return server_assigns_(group);
  }
  [[nodiscard]] std::int64_t classic_max_size() const { return classic_max_size_; }
  [[nodiscard]] bool is_session_timeout(std::int32_t ms) const {
    return ms >= classic_min_session_ms_ && ms <= classic_max_session_ms_;
  }
  [[nodiscard]] std::int64_t regex_refresh_interval_ms() const { return regex_refresh_ms_; }

 private:
  bool in_protocols_;
  sdk::Int64Option feature_level_;  // UpdateFeatures changes it at run time
  bool upgrade_;
  bool downgrade_;
  groups::ServerAssignmentOption server_assigns_;
  std::int64_t classic_max_size_;
  std::int64_t classic_min_session_ms_;
  std::int64_t classic_max_session_ms_;
  std::int64_t regex_refresh_ms_;
};

// Whether a member that asks for `requested` means this entry of the list of assignors.
inline bool means(std::string_view requested, std::string_view listed) {
  return requested == listed || requested == groups::short_name(listed);
}

}  // namespace muster::consumer
