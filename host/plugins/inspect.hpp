// Finds out what a library is before the host loads it, with or without a plugin.toml. [control]
#pragma once

#include "plugins/manifest.hpp"
#include "plugins/registry.hpp"
#include "plugins/source.hpp"

#include <cstdint>
#include <expected>
#include <filesystem>
#include <memory>
#include <string>

namespace muster::host {

// `path` is a library, or a directory that holds one. The result is the plugin.toml beside the
// library if that describes it, and is otherwise made from what the library tells a child process.
//
// A plugin.toml describes the only library of its directory, or the one that is named like the
// directory. Among several, as in cargo's target/release, it describes those with its id.
//
// `path` may also be a script or jar, which inspect_source then describes. Only those take `keys`.
[[nodiscard]] std::expected<Manifest, std::string> inspect_library(
    const std::filesystem::path& path, const RegistryEnvironment& environment,
    const LoaderKeys& keys = {});

struct InspectedSource {
  std::shared_ptr<const Source> source;
  std::shared_ptr<const muster_plugin> descriptor;
};

// Loads a script or jar in one child process. There is no probe, since none of its code ever runs
// in the host. The error names the file, and may have several lines.
[[nodiscard]] std::expected<InspectedSource, std::string> inspect_source(
    const std::filesystem::path& path, const LoaderKeys& keys,
    const RegistryEnvironment& environment, std::int64_t memory_mb = AssignorSettings().memory_mb);

// For a plugin that is a library: fails if one of the keys is set.
[[nodiscard]] std::expected<void, std::string> refuse_loader_keys(const LoaderKeys& keys);

// Tries the library in a child process, unless the same content has passed before.
[[nodiscard]] std::expected<void, std::string> probe_once(const PrivateCopy& copy,
                                                          const RegistryEnvironment& environment);

}  // namespace muster::host
