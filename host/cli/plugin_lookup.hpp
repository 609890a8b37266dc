// Finds and opens the plugin that a word of the command line stands for.
#pragma once

#include "author/offline/plugin_file.hpp"
#include "config/host_config.hpp"
#include "plugins/manifest.hpp"

#include <expected>
#include <filesystem>
#include <string>

namespace muster::host {

// "; did you mean '--plugin PATH'?" for a script, a jar, a library or its directory, or else "".
[[nodiscard]] std::string plugin_flag_advice(const std::filesystem::path& path);

// The plugins on the search path of `config`, and then those that it gives by path. Scripts
// and jars are left out, because to describe one takes a start of its runtime.
[[nodiscard]] ScannedManifests available_plugins(const HostConfig& config);

// Returns the library, or its directory. The first of these that matches wins: a path, an id, a
// name in `config`, the name of a library, the name of an export. A path is returned as it is, and
// need not exist. The error lists the candidates. No thread remains when it returns.
[[nodiscard]] std::expected<std::filesystem::path, std::string> look_up_plugin(
    const std::string& word, const HostConfig& config = {});

// For the commands that have the flag --in-process.
[[nodiscard]] std::expected<offline::PluginFile, std::string> open_plugin(
    const std::filesystem::path& path, const LoaderKeys& keys, bool in_process);
inline constexpr const char* debugging_advice =
    "to run the assignor under a debugger, add --in-process";

// The keys that `config` has for the script or jar of this name or path.
[[nodiscard]] LoaderKeys configured_keys(const std::string& word, const HostConfig& config);

}  // namespace muster::host
