// Takes an assignor and a group through simulated time, and measures how long records wait.
// docs/simulate.md describes the model.
#pragma once

#include "author/offline/runner.hpp"
#include "author/simulation/group_configs.hpp"

namespace muster::host::simulation {

inline constexpr std::size_t max_listed_moves = 10'000;
inline constexpr std::size_t max_listed_bytes = 255;  // of each name and reason in a listed move
inline constexpr std::uint32_t max_samples = 60;

struct TimedMove {
  std::int64_t at_ms = 0;
  offline::Move move;
  std::string reason;  // the assignor's, or empty
};

// A wait is the age of the oldest unprocessed record. All figures leave out ignored partitions.
struct Score {
  // Shortens each list of moves, and frees the rest.
  void list_at_most(std::size_t count);

  double worst_wait_s = 0;
  double final_wait_s = 0;  // the worst of the last 30 s
  double mean_wait_s = 0;   // of all records
  std::int64_t move_count = 0;
  std::vector<TimedMove> moves;     // when the new owner got the partition
  std::int64_t repeated_count = 0;  // of records
  std::int64_t pending_count = 0;
  // The moves to a target that are not complete at the end, with the time of their run.
  std::vector<TimedMove> pending_moves;
  std::map<std::string, std::size_t> counts;  // of partitions or active tasks at the end, by member

  // The highest values in each interval of `sample_seconds`.
  std::uint32_t sample_seconds = 1;
  std::vector<double> waits_s;
  std::vector<double> lags;
};

struct TimedFault {
  std::int64_t at_ms = 0;
  offline::Fault fault;
};

// `group` must have been through complete(). The seed chooses when its records arrive.
[[nodiscard]] std::expected<Score, TimedFault> simulate(offline::Runner& runner,
                                                        const offline::Group& group,
                                                        const GroupConfigs& configs,
                                                        std::uint64_t seed, std::uint32_t seconds);
// The same without an assignor, so that each member keeps its partitions.
[[nodiscard]] Score simulate_unchanged(const offline::Group& group, std::uint64_t seed,
                                       std::uint32_t seconds);

}  // namespace muster::host::simulation
