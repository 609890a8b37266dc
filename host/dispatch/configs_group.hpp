// One group's configs: those set on Muster, over those copied from the upstream. Pure.
#pragma once

#include "config/options.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>

namespace muster::host {

struct GroupConfig {
  Overrides values;    // set on Muster or copied; never those of [[group]] tables
  Overrides upstream;  // as last read there
  // The names whose value is the upstream's. All other values were set on Muster.
  std::set<std::string, std::less<>> copied;

  // Follows what has changed on the upstream since the last read, so a deleted copy stays deleted.
  void follow_upstream(Overrides read);
  void set(const std::string& name, std::string value);
  // Deletes the value that was set on Muster, which uncovers the upstream's, or else the copy.
  void remove(const std::string& name);

  // Returns whether the group has a value of this config that was set on Muster.
  [[nodiscard]] bool has_own(std::string_view name) const {
    return values.contains(name) && !copied.contains(name);
  }
  // Returns the values in force, given those that [[group]] tables have for the group.
  [[nodiscard]] Overrides in_force(Overrides of_tables) const;

  [[nodiscard]] bool empty() const { return values.empty() && upstream.empty(); }
  bool operator==(const GroupConfig&) const = default;

  // The entries of the group's record (docs/storage-formats.md).
  [[nodiscard]] Overrides entries() const;
  [[nodiscard]] static GroupConfig from_entries(const Overrides& entries);
};

using ConfigsByGroup = std::map<std::string, GroupConfig, std::less<>>;

// Returns an empty config for a group that has none.
[[nodiscard]] const GroupConfig& config_in(const ConfigsByGroup& groups, std::string_view group);

}  // namespace muster::host
