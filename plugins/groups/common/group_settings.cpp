#include <common/group_settings.hpp>

#include <base/export_name.hpp>
#include <common/settings_checks.hpp>

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

namespace muster::groups {

GroupSettings::GroupSettings(const sdk::Host& host, const sdk::Options& options,
                             const GroupType& type)
    : type_(type),
      timing_(host, options, type.name),
      max_size_(sdk::Int64Option(options, sdk::text("group.", type.name, ".max.size"))()),
      assignor_wait_ms_(
          static_cast<std::uint32_t>(sdk::Int64Option(options, "assignor.wait.ms")())),
      session_timeout_(options, sdk::text(type.name, ".session.timeout.ms")),
      heartbeat_interval_(options, sdk::text(type.name, ".heartbeat.interval.ms")),
      assignment_interval_(options, sdk::text(type.name, ".assignment.interval.ms")),
      assignors_(options, sdk::text("group.", type.name, ".assignors")),
      assignor_(options, sdk::text(type.name, ".assignor.name")),
      shadow_(options, sdk::text(type.name, ".assignor.shadow")),
      period_(options, sdk::text(type.name, ".assignor.period.ms")),
      on_failure_(options, sdk::text(type.name, ".assignor.on.failure")),
      member_tags_(options, sdk::text(type.name, ".member.tags")) {
  const sdk::Strings listed = assignors_();
  require(listed.begin() != listed.end(),
          sdk::text("group.", type.name, ".assignors must name an assignor"));
}

std::vector<std::string_view> GroupSettings::assignors() const {
  const sdk::Strings listed = assignors_();
  std::vector<std::string_view> out(listed.begin(), listed.end());
  for (std::string_view& name : out) name = base::without_class(name);
  if (out.empty()) out.push_back(type_.last_resort);
  return out;
}

std::string_view GroupSettings::configured_assignor(std::string_view group) const {
  return base::without_class(assignor_(group));
}

std::string_view GroupSettings::shadow_assignor(std::string_view group) const {
  return base::without_class(shadow_(group));
}

bool is_in_protocols(const sdk::Options& options, std::string_view type) {
  return std::ranges::any_of(
      sdk::ListOption(options, "group.coordinator.rebalance.protocols")(),
      [&](std::string_view listed) { return same_ignoring_case(listed, type); });
}

}  // namespace muster::groups
