// Where the broken plugins are, and a configuration around one of them.
#pragma once

#include "plugins/registry.hpp"

#include <filesystem>
#include <string>

#include "support/paths.hpp"

namespace muster::host::testing {

inline std::filesystem::path bad_plugin(const std::string& name) {
  return muster::testing::bad_plugin_path(name);
}

inline PluginDefinition definition(std::string name, std::filesystem::path path) {
  return {std::move(name), "", std::move(path), true, false, {"c.toml", 4}};
}

// No probing: the registry loads in this process only.
inline RegistryEnvironment no_probing() { return {{}, {}, {}, std::chrono::milliseconds(0)}; }

inline RegistryEnvironment probing() {
  return {muster::testing::program_path("probe_child"), {}, {}, std::chrono::milliseconds(2000)};
}

}  // namespace muster::host::testing
