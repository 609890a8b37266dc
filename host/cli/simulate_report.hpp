// What `muster simulate` has measured, and how it is printed.
#pragma once

#include "author/simulation/simulation.hpp"

#include <iosfwd>

namespace muster::host {

struct SimulateReport {
  // One assignor on one workload.
  struct Entry {
    std::string name;
    std::string title;  // differs from the name if both assignors have the same
    std::string library;
    // By seed. They end before the assignor's first fault, which may be on an earlier workload.
    std::vector<simulation::Score> scores = {};
    std::optional<simulation::TimedFault> fault = {};
  };
  // A named workload, or the group of a file.
  struct Case {
    std::string name;
    offline::GroupType type;
    std::string description;  // empty for a file
    offline::Names assumptions = {};
    std::vector<Entry> entries = {};
  };

  std::uint32_t seconds = 0;
  std::uint64_t first_seed = 0;
  std::uint32_t seeds = 0;
  std::vector<Case> cases = {};
};

// "20 s" or "20.5 s"
[[nodiscard]] std::string simulated_time_text(std::int64_t at_ms);

// The figures, the chart and the moves.
void print_case_results(const SimulateReport& report, const SimulateReport::Case& its,
                        std::ostream& out);
// Prints one case in detail, and several as a scorecard.
void print_simulate_text(const SimulateReport& report, std::ostream& out);
void print_simulate_json(const SimulateReport& report, std::ostream& out);

}  // namespace muster::host
