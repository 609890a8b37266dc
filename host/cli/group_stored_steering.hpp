// What operators have set for groups, read from stored records, so that an import can say what it
// changes. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host::state {

class StoredSteering {
 public:
  // Ignores records that hold neither steering nor group configs.
  void add(std::string_view key, std::string_view value);
  // Adds the groups of another shard.
  void merge(StoredSteering other) { groups_.merge(other.groups_); }

  // Returns a printable line for each difference, by group.
  [[nodiscard]] std::vector<std::string> changes_to(const StoredSteering& next) const;

 private:
  struct Group {
    std::set<std::string> facts;
    std::int64_t last_reset_ms = 0;
  };

  std::map<std::string, Group> groups_;
};

}  // namespace muster::host::state
