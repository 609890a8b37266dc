// simulation_test [--[streams-|share-]seed N | --[streams-|share-]soak] [GoogleTest options]
//   seed  one run of consumers, Streams applications or share consumers; every event printed
//   soak  new seeds for MUSTER_SOAK_SECONDS (60); of the latter two at least MUSTER_SOAK_SEEDS
//         (10000)
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <random>

#include "runs.hpp"

namespace muster::simulation {
namespace {

int show(std::uint64_t seed, Populace populace) {
  const std::string wrong = run_one(seed, populace, true);
  std::cout << (wrong.empty() ? "fine\n" : wrong.substr(wrong.find("\n\n") + 1));
  return wrong.empty() ? 0 : 1;
}

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* const given = std::getenv(name);
  return given == nullptr ? otherwise : std::strtoull(given, nullptr, 10);
}

int soak(Populace populace) {
  const std::chrono::seconds length(setting("MUSTER_SOAK_SECONDS", 60));
  const std::uint64_t least =
      populace != Populace::consumers ? setting("MUSTER_SOAK_SEEDS", 10000) : 0;
  const auto start = std::chrono::steady_clock::now();
  const std::uint64_t first =
      setting("MUSTER_SOAK_FIRST", std::random_device{}() * std::uint64_t{1000});
  std::uint64_t runs = 0;
  for (; std::chrono::steady_clock::now() < start + length || runs < least; ++runs) {
    const std::string wrong = run_one(first + runs, populace);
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
  if (wish.ends_with("seed") && argc > 2) {
    return muster::simulation::show(std::strtoull(argv[2], nullptr, 10), populace);
  }
  if (wish.ends_with("soak")) return muster::simulation::soak(populace);
  return RUN_ALL_TESTS();
}
