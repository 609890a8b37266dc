// Finds out what a library is before the host loads it, with or without a plugin.toml. [control]
#pragma once

#include "plugins/manifest.hpp"
#include "plugins/registry.hpp"

#include <expected>
#include <filesystem>
#include <string>

namespace muster::host {

// `path` is a library, or a directory that holds one. The result is the plugin.toml beside the
// library if that describes it, and is otherwise made from what the library tells a child process.
//
// A plugin.toml describes the only library of its directory, or the one that is named like the
// directory. Among several, as in cargo's target/release, it describes those with its id.
[[nodiscard]] std::expected<Manifest, std::string> inspect_library(
    const std::filesystem::path& path, const RegistryEnvironment& environment);

// Tries the library in a child process, unless the same content has passed before.
[[nodiscard]] std::expected<void, std::string> probe_once(const PrivateCopy& copy,
                                                          const RegistryEnvironment& environment);

}  // namespace muster::host
