// The [[group]] tables of one configuration, and which of them match a group. Immutable. [any]
//
// Heartbeats look up group configs. So the patterns are indexed by their text before the first `*`,
// and a lookup costs one hash for each length that such a text has, however many tables there are.
#pragma once

#include "config/host_config.hpp"
#include "config/options.hpp"

#include <base/names.hpp>

#include <cstddef>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace muster::host {

[[nodiscard]] Overrides configs_in(const GroupTable& table);

class GroupTables {
 public:
  explicit GroupTables(std::vector<GroupTable> tables);
  GroupTables(const GroupTables&) = delete;
  GroupTables(GroupTables&&) = delete;
  GroupTables& operator=(const GroupTables&) = delete;
  GroupTables& operator=(GroupTables&&) = delete;
  ~GroupTables() = default;

  [[nodiscard]] std::span<const GroupTable> all() const { return tables_; }

  // Calls visit(index of a table) for each pattern that matches the group, in no particular order.
  template <class Visit>
  void each_match(std::string_view group, const Visit& visit) const {
    for (const std::size_t size : prefix_sizes_) {
      if (size > group.size()) return;
      const auto found = by_prefix_.find(group.substr(0, size));
      if (found == by_prefix_.end()) continue;
      for (const Pattern& pattern : found->second) {
        if (base::matches_pattern(pattern.text, group)) visit(pattern.table);
      }
    }
  }

  // Returns the config of the first table that matches the group and sets it, or null.
  [[nodiscard]] const ConfiguredValue* find(std::string_view group, std::string_view name) const;
  // Returns all such configs of the group.
  [[nodiscard]] Overrides configs_of(std::string_view group) const;

  // Compares the patterns and the configs, but not where in the file they are.
  [[nodiscard]] bool operator==(const GroupTables& other) const;

 private:
  struct Pattern {
    std::string_view text;
    std::size_t table = 0;
  };

  [[nodiscard]] std::vector<std::size_t> matching(std::string_view group) const;

  std::vector<GroupTable> tables_;
  std::unordered_map<std::string_view, std::vector<Pattern>> by_prefix_;  // views `tables_`
  std::vector<std::size_t> prefix_sizes_;                                 // ascending
};

}  // namespace muster::host
