// `muster assign`: runs one or two assignors on the groups of a file.
#pragma once

#include "author/offline/group.hpp"
#include "cli/commands.hpp"
#include "cli/named_assignor.hpp"

namespace muster::host {

struct AssignOptions : AssignorFlags {
  std::string input;
  std::vector<offline::Step> steps;  // after those of the file
  bool repeat = false;
  bool json = false;
};

// Reads a file of groups, or standard input for "-". The error names the file.
[[nodiscard]] std::expected<std::vector<offline::Group>, std::string> read_input_groups(
    const std::string& path, offline::GroupType default_type);

[[nodiscard]] ExitCode assign_command(const AssignOptions& options, const Streams& streams);

}  // namespace muster::host
