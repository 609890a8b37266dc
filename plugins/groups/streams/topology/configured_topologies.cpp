// See configured_topologies.hpp. [shard]
#include "topology/configured_topologies.hpp"

namespace muster::streams {

PartitionCounts counts_of(const sdk::Metadata& metadata) {
  return [&metadata](std::string_view topic) -> std::optional<std::int32_t> {
    const auto found = metadata.by_name(topic);
    if (!found) return std::nullopt;
    return static_cast<std::int32_t>(found->partition_count());
  };
}

PartitionCounts counts_of(const TopicCounts& counts) {
  return [&counts](std::string_view topic) -> std::optional<std::int32_t> {
    const auto found = counts.find(topic);
    if (found == counts.end()) return std::nullopt;
    return found->second;
  };
}

TopicCounts counts_for(const Topology& topology, const sdk::Metadata& metadata) {
  const PartitionCounts existing = counts_of(metadata);
  TopicCounts counts;
  for (const std::string_view topic : required_topics(topology)) {
    if (const auto partitions = existing(topic)) counts.emplace(topic, *partitions);
  }
  return counts;
}

const ConfiguredTopologies::Outcome& ConfiguredTopologies::of(
    std::string_view group, const std::shared_ptr<const Topology>& topology,
    const sdk::Metadata& metadata) {
  auto found = by_group_.find(group);
  if (found == by_group_.end()) found = by_group_.emplace(group, Entry{}).first;
  Entry& entry = found->second;
  if (entry.topology != topology || entry.metadata_version != metadata.version()) {
    entry = {topology, metadata.version(), configure(*topology, counts_of(metadata), updates_)};
    if (entry.outcome) entry.outcome->serial = ++last_serial_;
  }
  return entry.outcome;
}

void ConfiguredTopologies::forget(std::string_view group) {
  const auto found = by_group_.find(group);
  if (found != by_group_.end()) by_group_.erase(found);
}

}  // namespace muster::streams
