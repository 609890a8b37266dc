#include "config/group_patterns.hpp"

#include "config/options.hpp"

#include <set>

namespace muster::host {

GroupPatterns group_patterns(const Options& options) {
  if (!options.is_configured(*options.find(group_patterns_option))) return std::nullopt;
  const std::vector<std::string> given = options.list(group_patterns_option);
  const std::set<std::string> distinct(given.begin(), given.end());
  return std::vector<std::string>(distinct.begin(), distinct.end());
}

// Dots are common in group ids, so "billing.*" is taken as it is.
std::expected<void, std::string> check_group_pattern(const std::string& pattern,
                                                     const std::string& option) {
  if (pattern.empty()) return std::unexpected(option + " has an empty pattern");
  const bool is_expression = pattern.find_first_of("?^$[](){}|\\") != std::string::npos ||
                             pattern.starts_with(".*") || pattern.contains("-.*") ||
                             pattern.contains("_.*") || pattern.contains(".+");
  if (!is_expression) return {};
  return std::unexpected(
      option + ": '" + pattern +
      "' looks like a regular expression; only * is special, and it matches any text, as in "
      "'billing-*'");
}

}  // namespace muster::host
