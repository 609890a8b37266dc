// Finds the groups that a reload would take from an assignor which they chose, by a group config or
// by their members' requests. A group that follows the default has made no choice. [control]
#pragma once

#include "dispatch/dispatcher.hpp"
#include "service/assignor_instances.hpp"

#include <expected>
#include <string>
#include <vector>

namespace muster::host {

// The assignors and options of one configuration.
struct AssignorOffer {
  const AssignorList& assignors;
  const Options& options;
};

// Each entry is a sentence that names a group, its assignor and how it was chosen.
struct DisplacedGroups {
  std::vector<std::string> existing;
  std::vector<std::string> configured;  // ids that have a config, but no group
};

// Looks at the shards of this host, and only if a name changes its meaning. `stored` holds the
// groups' configs. It fails if a shard cannot be asked.
[[nodiscard]] std::expected<DisplacedGroups, std::string> find_displaced_groups(
    const AssignorOffer& before, const AssignorOffer& after, const Options& stored,
    Dispatcher& dispatcher);

}  // namespace muster::host
