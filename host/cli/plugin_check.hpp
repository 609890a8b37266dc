// `muster plugin check`: checks each export of a library, and prints one report.
#pragma once

#include "cli/commands.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace muster::host {

struct PluginCheckOptions {
  std::string library;
  LoaderKeys loader_keys;
  std::vector<std::string> sets;  // NAME=VALUE
  std::uint64_t seed = 1;
  std::uint32_t deadline_ms = 3000;
  std::string failure_dir;
  std::string requests;
  std::string members;  // a file of groups
  bool in_process = false;
  bool json = false;
};

[[nodiscard]] ExitCode plugin_check_command(const PluginCheckOptions& options,
                                            const Streams& streams);

}  // namespace muster::host
