// The [[group]] tables of one configuration, and which of them match a group. Immutable. [any]
//
// Heartbeats look up group configs. So each pattern is indexed by its text before the first `*` or
// after the last, and a lookup costs one hash for each length that such a text has. Only patterns
// that both start and end with `*` are tried one by one.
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
    const auto visit_matches = [&](const Index& index, std::string_view key) {
      const auto found = index.patterns.find(key);
      if (found == index.patterns.end()) return;
      for (const Pattern& pattern : found->second) {
        if (base::matches_pattern(pattern.text, group)) visit(pattern.table);
      }
    };
    for (const std::size_t size : by_prefix_.key_sizes) {
      if (size <= group.size()) visit_matches(by_prefix_, group.substr(0, size));
    }
    for (const std::size_t size : by_suffix_.key_sizes) {
      if (size <= group.size()) visit_matches(by_suffix_, group.substr(group.size() - size));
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
  struct Index {
    std::unordered_map<std::string_view, std::vector<Pattern>> patterns;  // views `tables_`
    std::vector<std::size_t> key_sizes;                                   // distinct
  };

  [[nodiscard]] std::vector<std::size_t> matching(std::string_view group) const;

  std::vector<GroupTable> tables_;
  Index by_prefix_;
  Index by_suffix_;
};

}  // namespace muster::host
