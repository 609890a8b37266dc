// `muster assign`: runs one or two assignors on the groups of a file.
#pragma once

#include "author/offline/group.hpp"
#include "cli/commands.hpp"

namespace muster::host {

struct AssignOptions {
  std::string library;  // empty for an installed assignor
  std::string input;
  std::string assignor;
  std::string against;
  LoaderKeys loader_keys;
  LoaderKeys against_keys;
  std::vector<std::string> sets;     // NAME=VALUE
  std::vector<offline::Step> steps;  // after those of the file
  std::uint32_t deadline_ms = 30'000;
  bool repeat = false;
  bool in_process = false;  // only the first assignor
  bool json = false;
};

// Reads a file of groups, or standard input for "-". The error names the file.
[[nodiscard]] std::expected<std::vector<offline::Group>, std::string> read_input_groups(
    const std::string& path, offline::GroupType default_type);

[[nodiscard]] ExitCode assign_command(const AssignOptions& options, const Streams& streams);

}  // namespace muster::host
