// The part of reading a configuration that has to wait for the plugins: which options the
// environment and a server.properties name, and which assignors --plugin makes the default.
#pragma once

#include "plugins/registry.hpp"

namespace muster::host {

[[nodiscard]] ConfiguredOptions configured_options(const HostConfig& config,
                                                   const Registry& registry);

}  // namespace muster::host
