// Configured topologies, kept as long as topology and metadata are the same: a memory of what was
// worked out, no state. Owner: one shard. [shard]
#pragma once

#include <muster/sdk/metadata.hpp>

#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "notes.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

// They read what they are made of, which must outlive them.
PartitionCounts counts_of(const sdk::Metadata& metadata);
PartitionCounts counts_of(const TopicCounts& counts);
// Of the topics that the topology requires.
TopicCounts counts_for(const Topology& topology, const sdk::Metadata& metadata);

class ConfiguredTopologies {
 public:
  using Outcome = std::expected<ConfiguredTopology, Refusal>;

  explicit ConfiguredTopologies(TopologyUpdates updates) : updates_(updates) {}

  // Good until the group is asked for again. The topology is not NULL.
  const Outcome& of(std::string_view group, const std::shared_ptr<const Topology>& topology,
                    const sdk::Metadata& metadata);
  void forget(std::string_view group);

 private:
  struct Entry {
    std::shared_ptr<const Topology> topology;
    std::uint64_t metadata_version = 0;
    Outcome outcome;
  };

  TopologyUpdates updates_;
  std::uint64_t last_serial_ = 0;
  std::map<std::string, Entry, std::less<>> by_group_;
};

}  // namespace muster::streams
