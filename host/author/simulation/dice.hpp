// Random numbers that are the same in every build. The standard's distributions and the C library's
// exp() are not, so these use only the engine and the operations that IEEE 754 defines exactly.
#pragma once

#include "author/offline/group.hpp"

#include <base/stable_hash.hpp>

#include <algorithm>
#include <cmath>
#include <random>

namespace muster::host::simulation {

// e to the power of `x`, to about ten digits for |x| < 50.
[[nodiscard]] inline double portable_exp(double x) {
  constexpr int squarings = 16;
  const double small = x / (1 << squarings);
  double power = 1 + small * (1 + small / 2 * (1 + small / 3));
  for (int i = 0; i < squarings; ++i) power *= power;
  return power;
}

// Draw at most once in an expression, because the order of evaluation is unspecified.
class Dice {
 public:
  // Different purposes get unrelated numbers from one seed.
  Dice(const std::string& purpose, std::uint64_t seed)
      : engine_(base::stable_hash(purpose + "/" + std::to_string(seed))) {}

  std::uint32_t below(std::size_t limit) { return static_cast<std::uint32_t>(engine_() % limit); }
  double uniform() { return static_cast<double>(engine_() >> 11U) * 0x1p-53; }
  // Close to the standard normal distribution.
  double normal() {
    double sum = -6;
    for (int i = 0; i < 12; ++i) sum += uniform();
    return sum;
  }
  std::int64_t poisson(double mean) {
    constexpr double nearly_normal = 40;
    if (mean >= nearly_normal) {
      return std::max<std::int64_t>(std::llround(mean + std::sqrt(mean) * normal()), 0);
    }
    std::int64_t count = 0;
    double chance = portable_exp(-mean);
    for (double rest = uniform() - chance; rest > 0 && chance > 1e-20; rest -= chance) {
      chance *= mean / static_cast<double>(++count);
    }
    return count;
  }

 private:
  std::mt19937_64 engine_;
};

}  // namespace muster::host::simulation
