// What it means for a group to go from one topology to another. Pure, any thread.
#pragma once

#include <optional>
#include <string>

#include "notes.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

// The fingerprint leaves out topic configs and replication factors. Operators keep it in group
// configs, so it must be the same in every release.
TopologyVersion version_of(const Topology& topology);

// Whether members of both can work side by side: common sub-topologies read the same topics, and no
// topic has moved to another.
bool keeps_task_ids(const Topology& from, const Topology& to);

// Appends to a list of limited length, which keeps error messages and log lines readable.
void add_to_list(std::string& list, std::string_view item);

// Lists for the operator, which may be empty: the internal topics that are no longer used, and the
// configs that differ for those that stay.
std::string orphaned_topics(const Topology& from, const Topology& to,
                            const PartitionCounts& existing);
std::string changed_topic_configs(const Topology& from, const Topology& to);

}  // namespace muster::streams
