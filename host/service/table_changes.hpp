// What the [[group]] tables of a reload mean for the groups that exist. [control]
#pragma once

#include "service/affected_groups.hpp"

#include <string>
#include <vector>

namespace muster::host {

// Each entry is a line for the operator. Those about groups cover this host's, by id.
struct TableChanges {
  std::vector<std::string> changed;     // a group, and the configs whose values change
  std::vector<std::string> overridden;  // a group that keeps a run-time value in spite of a change
  std::vector<std::string> invalid;     // a group whose configs would contradict each other
  std::vector<std::string> unmatched;   // a table that matches no group of any host
};

[[nodiscard]] TableChanges find_table_changes(const ReloadScope& scope);

// Returns this host's groups that lose a table's assignor which may leave partitions unassigned,
// and which the same reload retires.
[[nodiscard]] std::vector<std::string> find_released_groups(const ReloadScope& scope);

}  // namespace muster::host
