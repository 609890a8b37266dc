// `muster group release`, which talks to the upstream instead of a host.
#pragma once

#include "cli/commands.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

struct ReleaseFlags {
  std::vector<std::string> groups;
  bool all = false;
  std::string deployment;
  std::string command_config;
  std::optional<std::uint32_t> watch_s;
  bool dry_run = false;
  bool json = false;
};

[[nodiscard]] ExitCode group_release_command(ConfigSource source, const ReleaseFlags& flags,
                                             const Streams& streams);

}  // namespace muster::host
