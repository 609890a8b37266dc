// Fills in what a simulation needs and a group's file does not say.
#pragma once

#include "author/offline/group.hpp"

namespace muster::host::simulation {

// The most that partitions and members together, times the seconds, may be. It bounds the time and
// the memory of one simulation.
inline constexpr std::int64_t max_size_times_seconds = 36'000'000;

// Gives every topic a cost, rates and ages, and every member a speed and commit times. Returns one
// sentence for each assumption. The error names the key that is beyond a limit.
[[nodiscard]] std::expected<offline::Names, std::string> complete(offline::Group& group,
                                                                  std::uint64_t seed,
                                                                  std::uint32_t seconds);

}  // namespace muster::host::simulation
