#include "config/export_names.hpp"

#include "config/name_list.hpp"
#include "config/nearest_name.hpp"

#include <base/export_name.hpp>

#include <algorithm>
#include <set>

namespace muster::host {
namespace export_names {
namespace {

using Entry = ExportNames::Entry;

bool are_rivals(const Entry& one, const Entry& other) {
  return &one != &other && one.interface_id == other.interface_id &&
         base::bare_name(one.name) == base::bare_name(other.name);
}

}  // namespace
}  // namespace export_names

Provider provider_of(const PluginDefinition& plugin, std::string_view id) {
  if (needs_loader(plugin.path) || !is_built_in_id(id)) return Provider::user;
  return plugin.path.empty() ? Provider::built_in : Provider::built_in_by_path;
}

bool gives_way(const PluginDefinition& plugin) {
  return plugin.optional && plugin.origin.layer() == Layer::defaults;
}

// To add a name here would rename the users' scripts that have it, and so their assignors.
bool always_gives_way(const PluginDefinition& plugin) {
  return gives_way(plugin) && plugin.name != "spread" && plugin.name != "task-balance";
}

const std::string* entry_for_request(std::span<const std::string> entries,
                                     std::string_view request) {
  const std::string* first = nullptr;
  for (const std::string& entry : entries) {
    if (entry == request) return &entry;
    if (first == nullptr && base::bare_name(entry) == request) first = &entry;
  }
  return first;
}

void ExportNames::add(std::string_view interface_id, std::string_view plugin, std::string_view name,
                      Provider provider) {
  entries_.push_back({std::string(interface_id), base::full_name(plugin, name), provider});
  Entry& added = entries_.back();
  for (Entry& other : entries_) {
    if (!export_names::are_rivals(added, other)) continue;
    added.is_qualified |= added.provider > other.provider;
    other.is_qualified |= other.provider > added.provider;
  }
}

const ExportNames::Entry* ExportNames::find(std::string_view interface_id,
                                            std::string_view name) const {
  const auto at = base::find_export(entries_, interface_id, name);
  return at == entries_.end() ? nullptr : &*at;
}

std::string ExportNames::selector(const Entry& entry) const {
  const std::string_view bare = base::bare_name(entry.name);
  return find(entry.interface_id, bare) == &entry ? std::string(bare) : entry.name;
}

std::string ExportNames::unique_name(const Entry& entry) const {
  const bool is_contested = std::ranges::any_of(entries_, [&](const Entry& other) {
    return export_names::are_rivals(entry, other) && !other.is_qualified;
  });
  return is_contested ? entry.name : std::string(base::bare_name(entry.name));
}

std::string ExportNames::built_in_name(std::string_view interface_id,
                                       const std::string& name) const {
  const Entry* const entry = find(interface_id, base::built_in_namesake(name));
  return entry == nullptr || entry == find(interface_id, name) ? name : entry->name;
}

std::vector<std::string> ExportNames::choices(std::string_view interface_id) const {
  std::set<std::string> bare;
  std::vector<std::string> all;
  for (const Entry& entry : entries_) {
    if (entry.interface_id != interface_id) continue;
    if (entry.is_qualified) {
      all.push_back(entry.name);
    } else {
      bare.emplace(base::bare_name(entry.name));
    }
  }
  all.insert(all.begin(), bare.begin(), bare.end());
  return all;
}

std::expected<std::string, std::string> ExportNames::resolve(std::string_view interface_id,
                                                             std::string_view name) const {
  if (const Entry* entry = find(interface_id, name)) {
    return name == entry->name ? entry->name : unique_name(*entry);
  }
  const std::vector<std::string> names = choices(interface_id);
  std::string valid;
  for (const std::string& known : names) {
    valid += (valid.empty() ? "the valid names are " : ", ") + known;
  }
  if (!names.empty()) valid = suggestion_and_choices(base::without_class(name), names, valid);
  return std::unexpected("no loaded plugin exports '" + std::string(name) + "' as " +
                         std::string(interface_id) + valid);
}

std::string ExportNames::ambiguity(std::string_view interface_id, std::string_view name) const {
  const Entry* const meant = find(interface_id, name);
  if (meant == nullptr || name != base::bare_name(meant->name)) return {};
  std::vector<std::string> others;
  for (const Entry& other : entries_) {
    if (export_names::are_rivals(*meant, other)) others.push_back(other.name);
  }
  if (others.empty()) return {};
  return "'" + std::string(base::bare_name(meant->name)) +
         "' is exported by several plugins, and means " + meant->name + ", not " + listed(others) +
         "; write one of these full names to choose";
}

}  // namespace muster::host
