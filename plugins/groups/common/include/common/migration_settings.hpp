// The options of migration from and to classic groups, which the consumer and streams plugins
// both declare. Any thread.
#pragma once

#include <common/settings_checks.hpp>
#include <muster/sdk/options.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace muster::groups {

constexpr auto migration_policy_option(const char* name) {
  return sdk::string_option(name)
      .by_default("bidirectional")
      .one_of("bidirectional,upgrade,downgrade,disabled");
}

inline constexpr muster_option classic_max_size_option =
    sdk::int_option("group.max.size")
        .by_default("2147483647")
        .range("1", "2147483647")
        .doc("Maximum number of members in a classic group.")
        .since("0.1.0");
inline constexpr muster_option classic_min_session_option =
    sdk::int_option("group.min.session.timeout.ms")
        .by_default("6000")
        .range("0", "2147483647")
        .doc("Minimum session timeout that a classic group member may request.")
        .since("0.1.0");
inline constexpr muster_option classic_max_session_option =
    sdk::int_option("group.max.session.timeout.ms")
        .by_default("1800000")
        .range("0", "2147483647")
        .doc("Maximum session timeout that a classic group member may request.")
        .since("0.1.0");

class MigrationSettings {
 public:
  // `policy` is the name of the plugin's migration_policy_option().
  MigrationSettings(const sdk::Options& options, std::string_view policy)
      : upgrade_(allows(options, policy, "upgrade")),
        downgrade_(allows(options, policy, "downgrade")),
        classic_max_size_(sdk::Int64Option(options, classic_max_size_option.name)()),
        min_session_ms_(sdk::Int64Option(options, classic_min_session_option.name)()),
        max_session_ms_(sdk::Int64Option(options, classic_max_session_option.name)()) {}

  // The policy applies to groups that have members. An empty group can always change its type.
  [[nodiscard]] bool upgrade_allowed() const { return upgrade_; }
  [[nodiscard]] bool downgrade_allowed() const { return downgrade_; }
  [[nodiscard]] bool classic_members_allowed() const { return upgrade_ || downgrade_; }
  [[nodiscard]] std::int64_t classic_max_size() const { return classic_max_size_; }
  // Whether the policy and the size limit let a group of this many members become classic.
  [[nodiscard]] bool may_become_classic(std::size_t members) const {
    return downgrade_ && static_cast<std::int64_t>(members) <= classic_max_size_;
  }
  // Whether a classic member may request this session timeout.
  [[nodiscard]] bool is_session_timeout(std::int32_t ms) const {
    return ms >= min_session_ms_ && ms <= max_session_ms_;
  }

 private:
  static bool allows(const sdk::Options& options, std::string_view option,
                     std::string_view direction) {
    const std::string_view policy = sdk::StringOption(options, option)();
    return same_ignoring_case(policy, "bidirectional") || same_ignoring_case(policy, direction);
  }

  bool upgrade_;
  bool downgrade_;
  std::int64_t classic_max_size_;
  std::int64_t min_session_ms_;
  std::int64_t max_session_ms_;
};

}  // namespace muster::groups
