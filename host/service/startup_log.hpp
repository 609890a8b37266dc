// What a host logs about itself before it starts its plugins.
#pragma once

#include "observe/log.hpp"
#include "plugins/registry.hpp"

namespace muster::host {

// Logs the version, the plugins and what is remarkable about the configuration.
void log_startup(Log& log, const HostConfig& config, const Composition& composition);

}  // namespace muster::host
