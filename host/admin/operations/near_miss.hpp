// Tells a mistyped member pattern from the name of a machine that has no members. Pure.
#pragma once

#include <string_view>

namespace muster::host {

// Whether `pattern` probably means `name`: it differs in punctuation, case, a typo or the notation
// of an address, or is a part of the name. Another number or a single other letter names another
// machine.
[[nodiscard]] bool is_near_miss(std::string_view pattern, std::string_view name);

}  // namespace muster::host
