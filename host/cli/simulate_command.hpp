// `muster simulate`: takes two assignors through named workloads, or through the group of a file.
#pragma once

#include "cli/commands.hpp"
#include "cli/named_assignor.hpp"

namespace muster::host {

struct SimulateOptions : AssignorFlags {
  std::vector<std::string> workloads;
  std::string input;
  std::vector<std::string> against_sets;  // NAME=VALUE
  std::uint64_t seed = 1;
  std::uint32_t seeds = 1;
  std::optional<std::uint32_t> seconds;
  std::optional<std::string> max_wait;  // a duration
  bool lists = false;
  bool prints = false;
  bool json = false;
};

[[nodiscard]] ExitCode simulate_command(const SimulateOptions& options, const Streams& streams);

}  // namespace muster::host
