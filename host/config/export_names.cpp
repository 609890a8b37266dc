#include "config/export_names.hpp"

#include "config/name_list.hpp"
#include "config/nearest_name.hpp"

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>
#include <base/export_name.hpp>

#include <algorithm>
#include <initializer_list>
#include <set>

namespace muster::host {
namespace export_names {
namespace {

using Entry = ExportNames::Entry;

// How an export fares against another of the same name.
enum class Rank : std::uint8_t { library, script, beats_scripts, yields_to_libraries, yields };

Rank rank_of(const Entry& entry) {
  if (entry.provider == Provider::library) return Rank::library;
  if (entry.provider == Provider::script) return Rank::script;
  if (entry.provider == Provider::built_in_by_path) return Rank::beats_scripts;
  if (is_later_assignor(entry.interface_id, base::bare_name(entry.name))) return Rank::yields;
  if (entry.provider == Provider::built_in) return Rank::beats_scripts;
  // The optional task assignors are younger than scripts and jars, but `spread` is not.
  return entry.interface_id == MUSTER_IFACE_TASK_ASSIGNOR ? Rank::yields
                                                          : Rank::yields_to_libraries;
}

// If neither of two gives way, the first in the configuration has the bare name.
bool gives_way_to(const Entry& entry, const Entry& rival) {
  const Rank own = rank_of(entry);
  const Rank other = rank_of(rival);
  if (own == Rank::script) {
    return other == Rank::beats_scripts || other == Rank::yields_to_libraries;
  }
  if (own == Rank::yields_to_libraries) {
    return other == Rank::library || other == Rank::beats_scripts;
  }
  return own == Rank::yields && other != Rank::yields;
}

bool are_rivals(const Entry& one, const Entry& other) {
  return &one != &other && one.interface_id == other.interface_id &&
         base::bare_name(one.name) == base::bare_name(other.name);
}

}  // namespace
}  // namespace export_names

Provider provider_of(const PluginDefinition& plugin, std::string_view id) {
  if (needs_loader(plugin.path)) return Provider::script;
  if (!is_built_in_id(id)) return Provider::library;
  if (!plugin.path.empty()) return Provider::built_in_by_path;
  return gives_way(plugin) ? Provider::optional_default : Provider::built_in;
}

bool gives_way(const PluginDefinition& plugin) {
  return plugin.optional && plugin.origin.layer() == Layer::defaults;
}

// The names in this function and the next are those of 0.3.0. To add one would take groups away
// from the users' assignors that have it.
bool always_gives_way(const PluginDefinition& plugin) {
  return gives_way(plugin) && plugin.name != "spread" && plugin.name != "task-balance";
}

bool is_later_assignor(std::string_view interface_id, std::string_view name) {
  const auto is_none_of = [name](std::initializer_list<std::string_view> released) {
    return std::ranges::count(released, name) == 0;
  };
  if (interface_id == MUSTER_IFACE_PARTITION_ASSIGNOR) {
    return is_none_of({"failover", "lag-aware", "range", "spread", "uniform", "weighted"});
  }
  if (interface_id == MUSTER_IFACE_TASK_ASSIGNOR) {
    return is_none_of({"balanced", "lag-aware", "rack-aware", "sticky"});
  }
  return interface_id == MUSTER_IFACE_SHARE_ASSIGNOR && name != "simple";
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
    added.is_qualified |= export_names::gives_way_to(added, other);
    other.is_qualified |= export_names::gives_way_to(other, added);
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
    return name.contains('/') ? entry->name : unique_name(*entry);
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
  const Entry* const meant = name.contains('/') ? nullptr : find(interface_id, name);
  if (meant == nullptr) return {};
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
