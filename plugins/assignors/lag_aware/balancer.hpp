// Balances produce rate and backlog over a group's members. See docs/built-in-assignors.md.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <pools/pools.hpp>

#include <cstdint>

namespace muster::lag_aware {

// A group's values of the options in plugin.cpp.
struct Settings {
  std::int64_t max_moves;
  std::int64_t tolerance_percent;
  std::int64_t lagging_tolerance_percent;
  std::int64_t acceptable_lag_ms;
  std::int64_t catch_up_ms;
};

// Starts from the current assignment and takes three steps:
//   1. Partitions without an owner go to the least loaded members, heaviest first.
//   2. Members that owned nothing take partitions from the most loaded ones.
//   3. The most loaded members give up or swap partitions, within the budget of moves.
// Nothing is remembered between runs. The hysteresis lies in step 3, which needs a wide margin to
// start and a narrow one to continue.
pools::Owners balance(const sdk::PartitionView& view, const Settings& settings);

}  // namespace muster::lag_aware
