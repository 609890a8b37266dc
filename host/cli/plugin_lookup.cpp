#include "cli/plugin_lookup.hpp"

#include "config/gives_way.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "plugins/inspect.hpp"
#include "plugins/isolation/supervised_child.hpp"
#include "service/crash_report.hpp"

#include <algorithm>
#include <set>

namespace muster::host {
namespace {

// A directory without a library, such as a plugin's sources, does not hide that plugin's name.
bool is_library_path(const std::string& word) {
  std::error_code ignored;
  return word.empty() || word.contains('/') || std::filesystem::is_regular_file(word, ignored) ||
         !library_in(std::filesystem::absolute(word, ignored)).empty();
}

std::string unknown_plugin(const std::string& word, const std::vector<Manifest>& manifests,
                           std::set<std::string> names) {
  for (const Manifest& manifest : manifests) names.insert(manifest.library.stem());
  std::vector<std::string> known(names.begin(), names.end());
  const std::string choices = listed(known);
  for (const Manifest& manifest : manifests) known.push_back(manifest.id);
  return "no plugin has the name, id or path '" + word + "'" +
         suggestion_and_choices(word, known, "the plugins are: " + choices);
}

// Removes a default plugin that gives way, if `word` names both it and another library.
void drop_if_it_gives_way(const std::string& word, const HostConfig& config,
                          std::vector<Manifest>& manifests) {
  const auto is_named = [&](const Manifest& manifest) {
    return manifest.library.stem() == word ||
           std::ranges::count(manifest.exports, word, &ManifestExport::name) != 0;
  };
  const auto yields = [&](const Manifest& manifest) {
    return is_named(manifest) &&
           std::ranges::any_of(config.plugins, [&](const PluginDefinition& plugin) {
             return plugin.id == manifest.id && gives_way(plugin.origin, plugin.optional);
           });
  };
  const auto is_rival = [&](const Manifest& manifest) {
    return is_named(manifest) && !yields(manifest);
  };
  std::error_code ignored;
  if (std::ranges::any_of(manifests, is_rival) ||
      std::filesystem::exists(std::filesystem::path(word) / "plugin.toml", ignored)) {
    std::erase_if(manifests, yields);
  }
}

}  // namespace

std::string plugin_flag_advice(const std::filesystem::path& path) {
  std::error_code ignored;
  const std::filesystem::path suffix = path.extension();
  const bool is_plugin =
      std::filesystem::is_directory(path, ignored)
          ? !library_in(path).empty() || std::filesystem::exists(path / "plugin.toml", ignored)
          : suffix == ".py" || suffix == ".jar" || suffix == ".so";
  return is_plugin ? "; did you mean '--plugin " + path.string() + "'?" : "";
}

ScannedManifests available_plugins(const HostConfig& config) {
  const RegistryEnvironment environment = registry_environment(config);
  ScannedManifests found = scan(environment.search_path);
  for (const PluginDefinition& plugin : config.plugins) {
    if (plugin.path.empty() || needs_loader(plugin.path)) continue;
    if (auto manifest = inspect_library(plugin.path, environment)) {
      found.manifests.push_back(std::move(*manifest));
    } else {
      found.errors.push_back(manifest.error());
    }
  }
  isolation::await_children();
  return found;
}

std::expected<std::filesystem::path, std::string> look_up_plugin(const std::string& word,
                                                                 const HostConfig& config) {
  if (is_library_path(word)) return word;
  std::vector<Manifest> manifests = available_plugins(config).manifests;
  drop_if_it_gives_way(word, config, manifests);
  // Of several libraries with one id, the host loads the first.
  const auto with_id = [&](const std::string& id) {
    return std::ranges::find(manifests, id, &Manifest::id);
  };
  if (const auto found = with_id(word); found != manifests.end()) return found->library;

  std::set<std::string> configured;
  for (const PluginDefinition& plugin : config.plugins) {
    // The name of a --plugin is derived from a word such as this one.
    if (plugin.origin.layer() == Layer::command_line) continue;
    if (plugin.path.empty() && with_id(plugin.id) == manifests.end()) continue;
    if (plugin.name == word) return plugin.path.empty() ? with_id(plugin.id)->library : plugin.path;
    configured.insert(plugin.name);
  }

  std::set<std::string> by_library;
  std::set<std::string> by_export;
  for (const Manifest& manifest : manifests) {
    if (manifest.library.stem() == word) by_library.insert(manifest.id);
    if (std::ranges::count(manifest.exports, word, &ManifestExport::name) != 0) {
      by_export.insert(manifest.id);
    }
  }
  const std::set<std::string>& ids = by_library.empty() ? by_export : by_library;
  if (ids.size() == 1) return with_id(*ids.begin())->library;
  if (!ids.empty()) {
    return std::unexpected("several plugins are named '" + word +
                           "', so give the id of one: " + listed({ids.begin(), ids.end()}));
  }
  // Whoever opens the path says what is wrong with it.
  std::error_code ignored;
  if (word.ends_with(".so") || std::filesystem::exists(word, ignored)) return word;
  return std::unexpected(unknown_plugin(word, manifests, std::move(configured)));
}

std::expected<offline::PluginFile, std::string> open_plugin(const std::filesystem::path& path,
                                                            const LoaderKeys& keys,
                                                            bool in_process) {
  if (!in_process) return offline::PluginFile::open(path, keys);
  report_fatal_signals();
  return offline::PluginFile::open_in_process(path, keys);
}

LoaderKeys configured_keys(const std::string& word, const HostConfig& config) {
  const auto found = std::ranges::find_if(config.plugins, [&](const PluginDefinition& plugin) {
    std::error_code ignored;
    return plugin.name == word || std::filesystem::equivalent(plugin.path, word, ignored);
  });
  return found == config.plugins.end() ? LoaderKeys() : found->loader_keys;
}

}  // namespace muster::host
