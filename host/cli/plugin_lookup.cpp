#include "cli/plugin_lookup.hpp"

#include "author/offline/installed_assignors.hpp"
#include "config/export_names.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "plugins/inspect.hpp"
#include "plugins/isolation/supervised_child.hpp"
#include "service/crash_report.hpp"

#include <base/export_name.hpp>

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

// Removes the built-in assignors' plugins, if `word` names both one of them and another library.
void drop_if_it_gives_way(const std::string& word, std::vector<Manifest>& manifests) {
  const auto is_named = [&](const Manifest& manifest) {
    return manifest.library.stem() == word ||
           std::ranges::count(manifest.exports, word, &ManifestExport::name) != 0;
  };
  const auto yields = [&](const Manifest& manifest) {
    return is_named(manifest) && is_built_in_id(manifest.id) &&
           std::ranges::any_of(manifest.exports, [](const ManifestExport& exported) {
             return offline::type_of_interface(exported.interface_id).has_value();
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

// Returns null if `config` does not have the plugin. Several tables may name one jar.
const PluginDefinition* definition_of(const Manifest& manifest, const std::string& word,
                                      const HostConfig& config) {
  auto found = std::ranges::find(config.plugins, word, &PluginDefinition::name);
  if (found == config.plugins.end()) {
    found = std::ranges::find_if(config.plugins, [&](const PluginDefinition& plugin) {
      std::error_code ignored;
      return plugin.path.empty()
                 ? plugin.id == manifest.id
                 : std::filesystem::equivalent(plugin.path, manifest.library, ignored);
    });
  }
  return found == config.plugins.end() ? nullptr : &*found;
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
  drop_if_it_gives_way(word, manifests);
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

std::expected<void, std::string> PluginChoice::check(const Manifest& manifest) const {
  std::vector<std::string> names;
  names.reserve(manifest.exports.size());
  for (const ManifestExport& exported : manifest.exports) names.push_back(exported.name);
  if (export_name.empty() || std::ranges::count(names, export_name) != 0) return {};
  return std::unexpected(
      library.string() + " has no export '" + export_name + "'" +
      suggestion_and_choices(export_name, names, "its exports are: " + listed(names)));
}

bool is_full_name(const std::string& word) {
  std::error_code ignored;
  const std::filesystem::path suffix = std::filesystem::path(word).extension();
  return std::ranges::count(word, '/') == 1 && !word.starts_with('/') && !word.starts_with('.') &&
         !word.ends_with('/') && suffix != ".so" && suffix != ".py" && suffix != ".jar" &&
         !std::filesystem::exists(word, ignored);
}

std::expected<PluginChoice, std::string> look_up_export(const std::string& word,
                                                        const HostConfig& config) {
  if (is_full_name(word)) {
    std::error_code ignored;
    const auto library = look_up_plugin(std::string(base::plugin_in(word)), config);
    // Otherwise it is a path with a mistake, which whoever opens it reports.
    if (library && (std::filesystem::is_regular_file(*library, ignored) ||
                    !library_in(std::filesystem::absolute(*library, ignored)).empty())) {
      return PluginChoice{*library, std::string(base::bare_name(word))};
    }
  }
  const auto library = look_up_plugin(word, config);
  if (!library) return std::unexpected(library.error());
  return PluginChoice{*library};
}

std::expected<std::string, std::string> assignor_of_plugin(
    const std::string& word, const HostConfig& config,
    const std::function<bool(const std::string&)>& is_shared) {
  const auto library = look_up_plugin(word, config);
  if (!library) return word;
  const auto manifest =
      inspect_library(*library, registry_environment(config), configured_keys(word, config));
  if (!manifest) return word;
  const offline::InstalledAssignors installed(*manifest);
  std::set<std::string> names;
  bool is_taken = false;
  for (const ManifestExport& exported : manifest->exports) {
    const auto type = offline::type_of_interface(exported.interface_id);
    if (!type) continue;
    names.insert(exported.name);
    const auto found = installed.find(*type, exported.name);
    is_taken |= found && !found->is_own;
  }
  if (names.empty() || names.contains(word)) return word;
  if (names.size() > 1) {
    return std::unexpected("the plugin '" + word + "' has several assignors, so name one: " +
                           listed({names.begin(), names.end()}));
  }
  const std::string& name = *names.begin();
  const PluginDefinition* const configured = definition_of(*manifest, word, config);
  // A script that is given by its plugin's name stays the group's when another version is added.
  const bool is_pinned =
      configured != nullptr && configured->name == word && needs_loader(*library);
  // Without its table, the host's name for the plugin is a guess, which might be that of a rival.
  if (!is_pinned && !is_taken && (configured == nullptr || !is_shared(name))) return name;
  return base::full_name(configured != nullptr ? configured->name : installed.own_name(), name);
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
