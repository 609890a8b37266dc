// Bounds the nesting of a TOML text before it is parsed. toml++ recurses once for each part of a
// dotted key, so a long key would overflow the stack.
#pragma once

#include <optional>
#include <string_view>

namespace muster::host {

// Applies to the parts of one key and, separately, to nested arrays and inline tables.
inline constexpr int max_toml_nesting = 32;

// Returns the number of the first line that exceeds the limit. Syntax errors are not reported.
[[nodiscard]] std::optional<int> line_nested_too_deeply(std::string_view text);

}  // namespace muster::host
