// plugin list, describe, options, probe. All but probe read manifests where there are any.
#include "cli/commands.hpp"

#include "cli/plugin_lookup.hpp"
#include "config/environment.hpp"
#include "plugins/inspect.hpp"
#include "plugins/library.hpp"
#include "plugins/manifest.hpp"
#include "plugins/probe.hpp"
#include "plugins/registry.hpp"

#include <base/export_name.hpp>

#include <algorithm>
#include <iomanip>
#include <ostream>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

// Writes errors to standard error, as does scoped_plugin.
std::expected<HostConfig, ExitCode> scoped_config(const PluginScope& scope,
                                                  const Streams& streams) {
  if (!scope.config) return HostConfig{};
  auto config = load_config({scope.config, {}, {}, muster_variables()});
  if (config) return std::move(*config);
  streams.err << config.error().to_string() << "\n";
  return std::unexpected(ExitCode::configuration);
}

std::expected<Manifest, ExitCode> scoped_plugin(const PluginScope& scope, const std::string& word,
                                                const Streams& streams) {
  auto config = scoped_config(scope, streams);
  if (!config) return std::unexpected(config.error());
  if (!scope.folders.empty()) config->plugin_search_path = scope.folders;
  // Here an id wins over a file of the same name in the working directory.
  for (Manifest& manifest : available_plugins(*config).manifests) {
    if (manifest.id == word) return std::move(manifest);
  }
  const auto choice = look_up_export(word, *config);
  const RegistryEnvironment environment = registry_environment(*config);
  for (const PluginDefinition& plugin : config->plugins) {
    if (choice || !needs_loader(plugin.path)) continue;
    auto manifest = inspect_library(plugin.path, environment, plugin.loader_keys);
    if (manifest && (manifest->id == word ||
                     std::ranges::count(manifest->exports, word, &ManifestExport::name) != 0)) {
      return std::move(*manifest);
    }
  }
  const auto refused = [&](const std::string& why) {
    streams.err << why << "\n";
    return std::unexpected(ExitCode::failed);
  };
  if (!choice) return refused(choice.error());
  const std::string plugin(choice->export_name.empty() ? std::string_view(word)
                                                       : base::plugin_in(word));
  const LoaderKeys keys =
      scope.loader_keys == LoaderKeys() ? configured_keys(plugin, *config) : scope.loader_keys;
  auto manifest = inspect_library(choice->library, environment, keys);
  if (!manifest) return refused(manifest.error());
  if (const auto has = choice->check(*manifest); !has) return refused(has.error());
  std::erase_if(manifest->exports,
                [&](const ManifestExport& exported) { return !choice->includes(exported.name); });
  return std::move(*manifest);
}

std::string exports_text(const Manifest& manifest) {
  std::string text;
  for (const ManifestExport& e : manifest.exports) {
    text += (text.empty() ? "" : ", ") + e.interface_id + " " + e.name;
  }
  return text;
}

void list_states(const HostConfig& config, const Streams& streams) {
  const RegistryEnvironment environment = registry_environment(config);
  for (const PluginStatus& status : Registry::survey(config, environment)) {
    streams.out << std::left << std::setw(12) << status.definition << ' ' << std::setw(12)
                << to_string(status.state) << ' ' << std::setw(32) << status.id << ' '
                << status.version;
    if (!status.why.empty()) streams.out << "  " << status.why;
    streams.out << "\n";
  }
}

std::string value(const std::map<std::string, std::string>& row, const std::string& key) {
  const auto at = row.find(key);
  return at == row.end() ? "" : at->second;
}

std::string range_text(const std::map<std::string, std::string>& row) {
  std::string text;
  const auto add = [&](const char* words, const std::string& what) {
    if (!what.empty()) text += (text.empty() ? "" : ", ") + (words + what);
  };
  add("default ", value(row, "default"));
  add("default of ", value(row, "default_of"));
  add("at least ", value(row, "min"));
  add("at most ", value(row, "max"));
  add("at least ", value(row, "min_of"));
  add("at most ", value(row, "max_of"));
  add("greater than ", value(row, "above"));
  add("one of ", value(row, "one_of"));
  add("names of ", value(row, "names"));
  return text;
}

}  // namespace

ExitCode list_command(const PluginScope& scope, const Streams& streams) {
  auto config = scoped_config(scope, streams);
  if (!config) return config.error();
  if (scope.config) {
    list_states(*config, streams);
    return ExitCode::ok;
  }
  config->plugin_search_path = scope.folders;
  const ScannedManifests found = available_plugins(*config);
  for (const Manifest& manifest : found.manifests) {
    streams.out << std::left << std::setw(32) << manifest.id << ' ' << std::setw(8)
                << manifest.version << ' ' << exports_text(manifest) << "\n";
  }
  for (const std::string& error : found.errors) streams.err << error << "\n";
  return ExitCode::ok;
}

ExitCode describe_command(const PluginScope& scope, const std::string& word,
                          const Streams& streams) {
  const auto manifest = scoped_plugin(scope, word, streams);
  if (!manifest) return manifest.error();
  streams.out << "id       " << manifest->id << "\nversion  " << manifest->version << "\nlicense  "
              << manifest->license << "\nabi      " << manifest->abi << "\nlibrary  "
              << manifest->library.string() << "\n";
  for (const ManifestExport& e : manifest->exports) {
    streams.out << "export   " << e.interface_id << " " << e.name << ", " << e.options.size()
                << " options\n";
    for (const auto& feature : e.features) {
      streams.out << "feature  " << value(feature, "name") << " " << value(feature, "min") << "-"
                  << value(feature, "max") << ", default " << value(feature, "default") << "\n";
    }
  }
  return ExitCode::ok;
}

ExitCode options_command(const PluginScope& scope, const std::string& word,
                         const Streams& streams) {
  const auto manifest = scoped_plugin(scope, word, streams);
  if (!manifest) return manifest.error();
  for (const ManifestExport& e : manifest->exports) {
    for (const auto& option : e.options) {
      if (value(option, "internal") == "true") continue;
      streams.out << value(option, "name") << " (" << value(option, "type") << ", "
                  << value(option, "scope")
                  << (value(option, "secret") == "true" ? ", secret)" : ")");
      const std::string range = range_text(option);
      if (!range.empty()) streams.out << ": " << range;
      streams.out << "\n    " << value(option, "doc") << "\n";
    }
  }
  return ExitCode::ok;
}

ExitCode probe_command(const std::string& word, bool here, const Streams& streams) {
  if (here) return static_cast<ExitCode>(probe_here(word));
  const auto refused = [&](const std::string& why) {
    streams.err << why << "\n";
    return ExitCode::plugin;
  };
  const RegistryEnvironment environment = registry_environment({});
  const auto choice = look_up_export(word);
  if (!choice) return refused(choice.error());
  const auto manifest = inspect_library(choice->library, environment);
  if (!manifest) return refused(manifest.error());
  if (const auto has = choice->check(*manifest); !has) return refused(has.error());
  const fs::path& file = manifest->library;
  // A child has just loaded a script or jar, and it never runs elsewhere.
  if (!needs_loader(file)) {
    const auto survived =
        probe_in_child({environment.executable, file, environment.probe_patience});
    if (!survived) return refused(survived.error());
    const auto loaded = Library::load(file);
    if (!loaded) return refused(loaded.error());
    const auto honest = compare(*manifest, loaded->descriptor());
    if (!honest) return refused(honest.error());
  }
  streams.out << choice->library.string() << ": good: " << manifest->id << " " << manifest->version
              << ", " << exports_text(*manifest) << "\n";
  return ExitCode::ok;
}

}  // namespace muster::host
