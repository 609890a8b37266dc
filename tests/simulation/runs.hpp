// Whole runs by seed. Tests only.
#pragma once

#include <string>

#include "share/share_world.hpp"
#include "world.hpp"

namespace muster::simulation {

// What `use` makes of the world of that seed.
template <class Use>
auto with_world(std::uint64_t seed, Populace populace, bool is_loud, Use use) {
  if (populace == Populace::share) return use(ShareWorld(seed, is_loud));
  return use(World(seed, populace, is_loud));
}

// Empty: fine. Otherwise what went wrong, the last events and how to see them again.
inline std::string run_one(std::uint64_t seed, Populace populace, bool is_loud = false) {
  return with_world(seed, populace, is_loud, [&](auto world) -> std::string {
    constexpr std::int64_t max_jumps_ms[] = {0, 2000, 600'000, 30 * 86'400'000LL};
    world.sim_host().jump_clock(seed, max_jumps_ms[seed % std::size(max_jumps_ms)]);
    const std::string wrong = world.run();
    if (wrong.empty()) return {};
    constexpr const char* options[] = {"--seed ", "--streams-seed ", "--share-seed "};
    return world.trace().text() + "\n" + wrong + "\nreproduce: simulation_test " +
           options[std::to_underlying(populace)] + std::to_string(seed) + "\n";
  });
}

}  // namespace muster::simulation
