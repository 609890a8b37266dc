// The ranges of the tokens of this plugin's calls. Those of commits and placeholders count from 1.
#pragma once

#include <cstdint>

namespace muster::offsets {

inline constexpr std::uint64_t first_move_token = std::uint64_t{1} << 62;
inline constexpr std::uint64_t first_notice_token = std::uint64_t{1} << 63;

}  // namespace muster::offsets
