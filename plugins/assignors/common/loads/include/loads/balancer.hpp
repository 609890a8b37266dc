// Balances produce rate and backlog over a group's members. See docs/built-in-assignors.md.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <pools/pools.hpp>

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace muster::lag_aware {

// A group's values of the options in options.hpp.
struct Settings {
  std::int64_t max_moves;
  std::int64_t tolerance_percent;
  std::int64_t lagging_tolerance_percent;
  std::int64_t acceptable_lag_ms;
  std::int64_t catch_up_ms;
};

// What it takes to move a task. A dear move needs a margin that is wider by half.
enum class Effort : std::uint8_t { cheap, dear, excluded };

// A task counts as a partition here.
struct Input {
  std::uint32_t member_count = 0;
  std::span<const pools::Pool> pools;
  std::span<const muster_load> loads;  // by partition, or empty
  pools::Owners owners;
  std::vector<std::uint32_t> newcomers =
      {};  // they take part in step 2 although they own something
  // Without it, every move is cheap.
  std::function<Effort(std::uint32_t partition, std::uint32_t receiver)> effort = {};
};

// Starts from the current assignment and takes three steps:
//   1. Partitions without an owner go to the least loaded members, heaviest first.
//   2. Members that owned nothing take partitions from the most loaded ones.
//   3. The most loaded members give up or swap partitions, within the budget of moves.
// Nothing is remembered between runs. The hysteresis lies in step 3, which needs a wide margin to
// start and a narrow one to continue.
pools::Owners balance(const Input& input, const Settings& settings);

}  // namespace muster::lag_aware
