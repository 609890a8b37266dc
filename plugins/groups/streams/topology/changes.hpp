// What it means for a group to go from one topology to another. Pure, any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

struct TopicList {
  std::string text;
  std::vector<std::string_view> topics;  // those that the text names; they point into a topology
};

// Lists for the operator, which may be empty: the internal topics that are no longer used, and the
// configs that differ for those that stay.
TopicList orphaned_topics(const Topology& from, const Topology& to,
                          const PartitionCounts& existing);
TopicList changed_topic_configs(const Topology& from, const Topology& to);

}  // namespace muster::streams
