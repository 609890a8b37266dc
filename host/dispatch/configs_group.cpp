#include "dispatch/configs_group.hpp"

#include <utility>

namespace muster::host {
namespace {

// No option has a colon in its name.
constexpr std::string_view copied_prefix = "copied:";
constexpr std::string_view overridden_prefix = "overridden:";

}  // namespace

void GroupConfig::follow_upstream(Overrides read) {
  for (const std::string& name : std::exchange(copied, {})) {
    values.erase(name);
    upstream.erase(name);
  }
  for (const auto& [name, value] : read) {
    const auto former = upstream.find(name);
    const bool was_deleted = former != upstream.end() && former->second == value;
    if (!was_deleted && values.emplace(name, value).second) copied.insert(name);
  }
  upstream = std::move(read);
}

void GroupConfig::set(const std::string& name, std::string value) {
  copied.erase(name);
  values[name] = std::move(value);
}

void GroupConfig::remove(const std::string& name) {
  const bool was_own = values.erase(name) != 0 && copied.erase(name) == 0;
  if (const auto covered = upstream.find(name); was_own && covered != upstream.end()) {
    values.insert(*covered);
    copied.insert(name);
  }
}

Overrides GroupConfig::in_force(Overrides of_tables) const {
  for (const auto& [name, value] : values) {
    if (has_own(name) || !of_tables.contains(name)) of_tables[name] = value;
  }
  return of_tables;
}

Overrides GroupConfig::entries() const {
  Overrides all = values;
  for (const auto& [name, value] : upstream) {
    all.emplace(std::string(has_own(name) ? overridden_prefix : copied_prefix) + name, value);
  }
  return all;
}

GroupConfig GroupConfig::from_entries(const Overrides& entries) {
  GroupConfig config;
  for (const auto& [key, value] : entries) {
    if (key.starts_with(overridden_prefix)) {
      config.upstream.emplace(key.substr(overridden_prefix.size()), value);
    } else if (key.starts_with(copied_prefix)) {
      const std::string name = key.substr(copied_prefix.size());
      config.upstream.emplace(name, value);
      // A host of 0.4.0 changes a value and leaves this entry as it is.
      const auto in_force = entries.find(name);
      if (in_force != entries.end() && in_force->second == value) config.copied.insert(name);
    } else {
      config.values.emplace(key, value);
    }
  }
  return config;
}

const GroupConfig& config_in(const ConfigsByGroup& groups, std::string_view group) {
  static const GroupConfig none;
  const auto at = groups.find(group);
  return at == groups.end() ? none : at->second;
}

}  // namespace muster::host
