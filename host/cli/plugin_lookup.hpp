// Finds and opens the plugin that a word of the command line stands for.
#pragma once

#include "author/offline/plugin_file.hpp"
#include "config/host_config.hpp"
#include "plugins/manifest.hpp"

#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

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

struct PluginChoice {
  std::filesystem::path library;
  std::string export_name = {};  // empty: all of its exports

  [[nodiscard]] bool includes(std::string_view name) const {
    return export_name.empty() || export_name == name;
  }
  // Fails if the plugin, which `manifest` describes, lacks the export.
  [[nodiscard]] std::expected<void, std::string> check(const Manifest& manifest) const;
};

// Whether `word` has the form PLUGIN/NAME, and is not the path of an existing file.
[[nodiscard]] bool is_full_name(const std::string& word);
// As look_up_plugin, but it also takes PLUGIN/NAME.
[[nodiscard]] std::expected<PluginChoice, std::string> look_up_export(
    const std::string& word, const HostConfig& config = {});

// Returns the name by which a host selects the assignor of the plugin that `word` stands for on
// this machine, or else `word`. `is_shared` asks the host whether several plugins have a bare name.
// It fails if the plugin has several assignors.
[[nodiscard]] std::expected<std::string, std::string> assignor_of_plugin(
    const std::string& word, const HostConfig& config,
    const std::function<bool(const std::string&)>& is_shared);

// For the commands that have the flag --in-process.
[[nodiscard]] std::expected<offline::PluginFile, std::string> open_plugin(
    const std::filesystem::path& path, const LoaderKeys& keys, bool in_process);
inline constexpr const char* debugging_advice =
    "to run the assignor under a debugger, add --in-process";

// The keys that `config` has for the script or jar of this name or path.
[[nodiscard]] LoaderKeys configured_keys(const std::string& word, const HostConfig& config);

}  // namespace muster::host
