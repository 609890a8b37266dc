// For how many seconds a reload tries assignors on live groups.
#pragma once

#include <cstdint>

namespace muster::host {

inline constexpr std::int32_t default_try_for_s = 10;
inline constexpr std::int32_t max_try_for_s = 600;

}  // namespace muster::host
