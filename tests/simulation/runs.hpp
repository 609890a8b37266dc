// Whole runs by seed. Tests only.
#pragma once

#include <string>

#include "share/share_world.hpp"
#include "world.hpp"

namespace muster::simulation {

// What `use` makes of the world of that seed.
template <class Use>
auto with_world(std::uint64_t seed, Populace populace, bool is_loud, Use use,
                Hosts hosts = Hosts::one) {
  if (populace == Populace::share) return use(ShareWorld(seed, is_loud, hosts));
  return use(World(seed, populace, is_loud, hosts));
}

using Counts = std::map<std::string_view, std::uint64_t>;

// Empty: fine. Otherwise what went wrong, the last events and how to see them again.
inline std::string run_one(std::uint64_t seed, Populace populace, bool is_loud = false,
                           Hosts hosts = Hosts::one, Counts* totals = nullptr) {
  return with_world(
      seed, populace, is_loud,
      [&](auto world) -> std::string {
        constexpr std::int64_t max_jumps_ms[] = {0, 2000, 600'000, 30 * 86'400'000LL};
        world.deployment().jump_clock(seed, max_jumps_ms[seed % std::size(max_jumps_ms)]);
        const std::string wrong = world.run();
        if (totals != nullptr) {
          for (const auto& [event, count] : world.trace().counts) (*totals)[event] += count;
        }
        if (wrong.empty()) return {};
        constexpr const char* options[] = {"--seed ", "--streams-seed ", "--share-seed "};
        constexpr const char* flags[] = {"", " --hosts", " --hosts-without-fencing",
                                         " --hosts-with-cuts"};
        return world.trace().text() + "\n" + wrong + "\nreproduce: simulation_test " +
               options[std::to_underlying(populace)] + std::to_string(seed) +
               flags[std::to_underlying(hosts)] + "\n";
      },
      hosts);
}

// Lists the events that no run of 400 seeds has in its trace or its counts, and what went wrong in
// the runs.
inline std::string unseen(std::initializer_list<const char*> events, Populace populace,
                          Hosts hosts = Hosts::one, std::uint64_t first_seed = 1) {
  std::map<std::string, int> missing;
  for (const char* event : events) missing[event] = 0;
  std::string names;
  for (std::uint64_t seed = first_seed; seed < first_seed + 400 && !missing.empty(); ++seed) {
    const auto watch = [&](auto world) {
      Trace& trace = world.trace();
      trace.watched = missing;
      if (const std::string wrong = world.run(); !wrong.empty())
        names += "seed " + std::to_string(seed) + ": " + wrong + "; ";
      std::erase_if(missing, [&](const auto& event) {
        const auto counted = trace.counts.find(event.first);
        return trace.watched[event.first] > 0 ||
               (counted != trace.counts.end() && counted->second > 0);
      });
    };
    with_world(seed, populace, false, watch, hosts);
  }
  for (const auto& [event, count] : missing) names += event + "; ";
  return names;
}

}  // namespace muster::simulation
