// Topics that are joined must have as many partitions as each other: holds that of existing topics,
// and sees to it for repartition topics that are not fixed. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "topology/decided_counts.hpp"

namespace muster::streams {

// Whether all groups name topics that their sub-topologies have.
std::optional<Refusal> check_copartition_places(const Topology& topology, TopologyUpdates updates);

class Copartitioning {
 public:
  Copartitioning(const Topology& topology, DecidedCounts& counts);

  // In Kafka's order of sub-topologies.
  std::optional<Obstacle> enforce();

 private:
  using Members =
      std::vector<std::string_view>;  // of one group: topics, distinct, in Kafka's order
  using Counts = std::map<std::string_view, std::int32_t>;

  static Members members_of(const Subtopology& of, const CopartitionGroup& group);
  std::optional<Obstacle> enforce(const Members& members);
  // What repartition topics alone agree on.
  [[nodiscard]] std::optional<std::int32_t> agreed(const Counts& repartition) const;
  [[nodiscard]] Counts counts_of(const Members& members, bool of_repartition_topics) const;

  const Topology& topology_;
  DecidedCounts& counts_;
  std::set<std::string_view> repartition_;  // topics of the whole topology
  std::set<std::string_view> fixed_;        // those whose count the application says
  // The count that all of fixed_ have, if they agree. enforce() never changes their counts.
  std::optional<std::int32_t> fixed_count_;
};

}  // namespace muster::streams
