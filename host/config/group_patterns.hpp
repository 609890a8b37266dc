// The option upstream.groups, which names the groups that Muster may coordinate. [pure]
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

class Options;

inline constexpr const char* group_patterns_option = "upstream.groups";
inline constexpr const char* takeover_option = "upstream.takeover.enable";

// Sorted and distinct, or nothing if the option is not set. An empty list opts in no group.
using GroupPatterns = std::optional<std::vector<std::string>>;

[[nodiscard]] GroupPatterns group_patterns(const Options& options);
[[nodiscard]] std::expected<void, std::string> check_group_pattern(
    const std::string& pattern, const std::string& option = group_patterns_option);

}  // namespace muster::host
