// Tests on the names of groups, topics and members. [pure]
#pragma once

#include <cstddef>
#include <string_view>

namespace muster::base {

// In the pattern, `*` matches any text. The earliest match of each part leaves the most text for
// the others, so there is no backtracking.
constexpr bool matches_pattern(std::string_view pattern, std::string_view text) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  while (star != std::string_view::npos) {
    const std::size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
  }
  return text.ends_with(pattern);
}

// Of the group that the hosts of a deployment form.
inline constexpr std::string_view hosts_protocol_type = "muster";

// Whether the name is reserved for the state topic and the hosts' group of a deployment.
constexpr bool is_state_name(std::string_view name) {
  return name.starts_with("__muster_") || name.starts_with("__muster-");
}

}  // namespace muster::base
