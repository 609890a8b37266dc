// The first step of the commands that need a configuration with its plugins, but no running host.
#pragma once

#include "cli/commands.hpp"
#include "plugins/registry.hpp"

#include <expected>

namespace muster::host {

struct LoadedConfig {
  HostConfig config;
  Composition composition;
};

// Writes errors and warnings to standard error.
[[nodiscard]] std::expected<LoadedConfig, ExitCode> load_and_compose(const ConfigSource& source,
                                                                     const Streams& streams);

}  // namespace muster::host
