// Works out how much work each partition brings, and how each member copes with its own.
//
// Records of different topics may cost anything, so work is not counted in records. Instead the
// average partition of each topic brings one unit per second. A member that looks slow in these
// units may only have expensive records, and the remedy is the same.
#pragma once

#include <loads/balancer.hpp>

#include "memo.hpp"

#include <cstdint>
#include <vector>

namespace muster::lag_aware {

enum class Health : std::uint8_t {
  working,  // it keeps up, is late only briefly, or has just had its partitions changed
  behind,   // it may give up partitions in this run
  silent,   // it has missed a commit, so it may hang, and gains nothing
  stalled,  // it has missed two, and is to be emptied
};

// The work that a member has, or would have after a move.
struct Queue {
  double rate = 0;
  double backlog = 0;
  double delay = 0;  // the age of the backlog in seconds

  // Predicts the longest wait of the next minutes, if the oldest records are processed first.
  [[nodiscard]] double worst_wait(double speed) const;
};

struct Diagnosis {
  // Updates the records in `memo` with what the input shows.
  Diagnosis(const Input& input, const Settings& settings, Memo& memo);

  // Whether the member may gain partitions.
  [[nodiscard]] bool works(std::uint32_t member) const { return health[member] < Health::silent; }

  // By member.
  std::vector<Health> health;
  std::vector<double> capacities;  // in units per second, and positive
  double usual_capacity = 1;       // of a member that has not been behind
};

// By partition, in units per second. Only a run that may move something needs them.
struct Demands {
  Demands(const Input& input, const Settings& settings, const Memo& memo, const Diagnosis& state);

  std::vector<double> rates;
  std::vector<double> backlogs;  // in units
  std::vector<double> needs;     // the rate, and what clears the backlog in the catch-up time
};

// Adds a margin for traffic to come, for runs in which members join and leave.
std::vector<double> sizes_of(const Input& input, const Memo& memo, std::vector<double> needs);

}  // namespace muster::lag_aware
