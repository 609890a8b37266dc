// simulation_test [--[streams-|share-]seed N | --[streams-|share-]soak] [GoogleTest options]
//   seed  one run of consumers, Streams applications or share consumers; every event printed
//   soak  new seeds for MUSTER_SOAK_SECONDS (60); of the latter two at least MUSTER_SOAK_SEEDS
//         (10000)
// After either, --hosts, --hosts-without-fencing or --hosts-with-cuts runs the world on several
// hosts.
//
// simulation_test --hosts-seeds FIRST COUNT [--hosts-without-fencing | --hosts-with-cuts]
//   runs these seeds on several hosts, taking the three worlds in turn, lists the seeds that fail
//   and prints how often each path was taken
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <random>

#include "runs.hpp"

namespace muster::simulation {
namespace {

int show(std::uint64_t seed, Populace populace, Hosts hosts) {
  const std::string wrong = run_one(seed, populace, true, hosts);
  std::cout << (wrong.empty() ? "fine\n" : wrong.substr(wrong.find("\n\n") + 1));
  return wrong.empty() ? 0 : 1;
}

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* const given = std::getenv(name);
  return given == nullptr ? otherwise : std::strtoull(given, nullptr, 10);
}

int run_seeds(std::uint64_t first, std::uint64_t count, Hosts hosts) {
  constexpr Populace in_turn[] = {Populace::consumers, Populace::streams, Populace::consumers,
                                  Populace::streams, Populace::share};
  Counts totals;
  std::uint64_t failures = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    // The share world cannot follow a fault of an owner.
    const std::size_t worlds = std::size(in_turn) - (hosts == Hosts::several_with_cuts ? 1 : 0);
    const std::string wrong = run_one(seed, in_turn[seed % worlds], false, hosts, &totals);
    if (wrong.empty()) continue;
    ++failures;
    std::cout << wrong.substr(wrong.find("\n\n") + 2) << std::flush;
  }
  for (const auto& [event, times] : totals) std::cout << event << ": " << times << "\n";
  std::cout << failures << " of " << count << " runs from seed " << first << " failed\n";
  return failures == 0 && count != 0 ? 0 : 1;
}

int soak(Populace populace, Hosts hosts) {
  const std::chrono::seconds length(setting("MUSTER_SOAK_SECONDS", 60));
  const std::uint64_t least =
      populace != Populace::consumers ? setting("MUSTER_SOAK_SEEDS", 10000) : 0;
  const auto start = std::chrono::steady_clock::now();
  const std::uint64_t first =
      setting("MUSTER_SOAK_FIRST", std::random_device{}() * std::uint64_t{1000});
  std::uint64_t runs = 0;
  for (; std::chrono::steady_clock::now() < start + length || runs < least; ++runs) {
    const std::string wrong = run_one(first + runs, populace, false, hosts);
    if (wrong.empty()) continue;
    std::cout << wrong;
    return 1;
  }
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start;
  std::cout << runs << " runs from seed " << first << " are fine, "
            << static_cast<double>(runs) / took.count() << " a second\n";
  return 0;
}

}  // namespace
}  // namespace muster::simulation

int main(int argc, char** argv) {
  ::testing::InitGoogleTest(&argc, argv);
  const std::string_view wish = argc > 1 ? argv[1] : "";
  using muster::simulation::Populace;
  const Populace populace = wish.starts_with("--streams") ? Populace::streams
                            : wish.starts_with("--share") ? Populace::share
                                                          : Populace::consumers;
  using muster::simulation::Hosts;
  const std::string_view last = argv[argc - 1];
  const Hosts hosts = last == "--hosts-without-fencing" ? Hosts::several_without_fencing
                      : last == "--hosts-with-cuts"     ? Hosts::several_with_cuts
                      : last == "--hosts" || wish == "--hosts-seeds" ? Hosts::several
                                                                     : Hosts::one;
  if (wish == "--hosts-seeds") {
    if (argc < 4) {
      std::cerr << "usage: simulation_test --hosts-seeds FIRST COUNT\n";
      return 2;
    }
    return muster::simulation::run_seeds(std::strtoull(argv[2], nullptr, 10),
                                         std::strtoull(argv[3], nullptr, 10), hosts);
  }
  if (wish.ends_with("seed") && argc > 2) {
    return muster::simulation::show(std::strtoull(argv[2], nullptr, 10), populace, hosts);
  }
  if (wish.ends_with("soak")) return muster::simulation::soak(populace, hosts);
  return RUN_ALL_TESTS();
}
