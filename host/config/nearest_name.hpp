// "did you mean": the known name that is closest to a mistyped one. Owner: host/config. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace muster::host {

// Empty if nothing is close, or within `max_edits`.
[[nodiscard]] std::string nearest_name(std::string_view mistyped,
                                       std::span<const std::string> known,
                                       std::size_t max_edits = SIZE_MAX);

// "; did you mean 'x'?", or nothing.
[[nodiscard]] std::string did_you_mean(std::string_view mistyped,
                                       std::span<const std::string> known);

// The end of a message that lists what is valid: "; did you mean 'x'? The keys are: ...", or
// "; the keys are: ...". `choices` starts with a lower-case word.
[[nodiscard]] std::string suggestion_and_choices(std::string_view mistyped,
                                                 std::span<const std::string> known,
                                                 std::string_view choices);

}  // namespace muster::host
