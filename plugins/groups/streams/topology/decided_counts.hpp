// The partition counts of a topology's internal topics, decided from those of the topics that there
// are, in Kafka's three passes: repartition topics, co-partition groups, changelog topics. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string_view>
#include <variant>

#include "topology/configured_topology.hpp"

namespace muster::streams {

// What stops a pass: topics that are not as they should be, or a topology that cannot be.
using Obstacle = std::variant<Status, Refusal>;

class DecidedCounts {
 public:
  explicit DecidedCounts(const PartitionCounts& existing) : existing_(existing) {}

  std::optional<Obstacle> decide(const Topology& topology);

  // What there is counts before what was decided.
  [[nodiscard]] std::optional<std::int32_t> count_of(std::string_view topic) const;
  // For an internal topic of the topology: as the application fixed it, or as decided.
  [[nodiscard]] std::int32_t wanted(const TopicInfo& topic) const;
  // The widest topic that the sub-topology reads; nothing: it reads none.
  [[nodiscard]] std::optional<std::int32_t> widest_source(const Subtopology& of) const;

 private:
  using Counts = std::map<std::string_view, std::int32_t>;

  [[nodiscard]] std::optional<std::int32_t> repartition_count(const Subtopology& of,
                                                              const Counts& repartition) const;
  std::optional<Obstacle> decide_repartition_topics(const Topology& topology);
  // Adds to `repartition` the count of every sink topic that follows from the sources.
  void decide_sinks(const std::vector<const Subtopology*>& subtopologies,
                    Counts& repartition) const;
  std::optional<Obstacle> decide_changelog_topics(const Topology& topology);

  const PartitionCounts& existing_;
  Counts decided_;

  friend class Copartitioning;
};

}  // namespace muster::streams
