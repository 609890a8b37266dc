#include "author/offline/installed_assignors.hpp"

#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "plugins/registry.hpp"

#include <base/export_name.hpp>

#include <algorithm>
#include <set>
#include <system_error>
#include <vector>

namespace muster::host::offline {
namespace {

// The defaults, and then those of `manifests` that have assignors. The first of each id counts.
std::vector<PluginDefinition> definitions_for(const std::vector<Manifest>& manifests) {
  const auto is_assignor = [](const ManifestExport& exported) {
    return type_of_interface(exported.interface_id).has_value();
  };
  ConfigSource source;
  const HostConfig defaults = load_config(source).value_or(HostConfig{});
  std::set<std::string> ids;
  for (const PluginDefinition& plugin : defaults.plugins) ids.insert(plugin.id);
  for (const Manifest& manifest : manifests) {
    if (std::ranges::any_of(manifest.exports, is_assignor) && ids.insert(manifest.id).second) {
      source.plugins.push_back(manifest.library);
    }
  }
  return source.plugins.empty() ? defaults.plugins : load_config(source).value_or(defaults).plugins;
}

}  // namespace

InstalledAssignors::InstalledAssignors(const std::optional<Manifest>& own) {
  std::vector<Manifest> manifests = scan(registry_environment({}).search_path).manifests;
  if (own) manifests.push_back(*own);
  for (const PluginDefinition& plugin : definitions_for(manifests)) {
    const auto at = std::ranges::find_if(manifests, [&](const Manifest& manifest) {
      std::error_code ignored;
      return plugin.path.empty()
                 ? manifest.id == plugin.id
                 : std::filesystem::equivalent(manifest.library, plugin.path, ignored);
    });
    if (at == manifests.end()) continue;
    Manifest& kept = plugins_[plugin.name] = *at;
    if (own && at->id == own->id) own_name_ = plugin.name;
    if (own && &*at == &manifests.back()) kept.library.clear();
    for (const ManifestExport& exported : at->exports) {
      names_.add(exported.interface_id, plugin.name, exported.name, provider_of(plugin, at->id));
    }
  }
}

std::expected<InstalledAssignors::Found, std::string> InstalledAssignors::find(
    GroupType type, std::string_view name) const {
  const std::string_view interface_id = interface_of(type);
  const ExportNames::Entry* entry = names_.find(interface_id, name);
  const std::string id_end = "." + std::string(base::plugin_in(name));
  for (const auto& [plugin, manifest] : plugins_) {
    if (entry == nullptr && name.contains('/') && ("." + manifest.id).ends_with(id_end)) {
      entry = names_.find(interface_id, base::full_name(plugin, base::bare_name(name)));
    }
  }
  if (entry != nullptr) {
    const std::string plugin(base::plugin_in(entry->name));
    return Found{plugins_.at(plugin).library, entry->name, plugin == own_name_};
  }
  Names known = names_.choices(interface_id);
  std::erase_if(known, [&](const std::string& choice) {
    return base::plugin_in(names_.find(interface_id, choice)->name) == own_name_;
  });
  const std::string choices =
      "the installed " + to_string(type) + " assignors are: " + listed(known);
  for (const ExportNames::Entry& other : names_.entries()) {
    if (other.interface_id == interface_id) known.push_back(other.name);
  }
  return std::unexpected("unknown assignor '" + std::string(name) + "'" +
                         suggestion_and_choices(name, known, choices));
}

}  // namespace muster::host::offline
