// "did you mean": the known name that is closest to a mistyped one. Owner: host/config. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace muster::host {

// Precedes the list of the loaded exports in the message about an unknown one.
inline constexpr const char* valid_names_intro = "; the valid names are ";

// Empty if nothing is close, or within `max_edits`.
[[nodiscard]] std::string nearest_name(std::string_view mistyped,
                                       std::span<const std::string> known,
                                       std::size_t max_edits = SIZE_MAX);

// "; did you mean 'x'?", or nothing.
[[nodiscard]] std::string did_you_mean(std::string_view mistyped,
                                       std::span<const std::string> known);

}  // namespace muster::host
