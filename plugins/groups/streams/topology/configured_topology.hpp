// A topology against the topics that there are: how many partitions its internal topics need, how
// many tasks its sub-topologies have, what is missing or wrong. Derived, never stored. Pure, any
// thread.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "membership/status.hpp"
#include "topology/topology.hpp"
#include "topology/topology_rules.hpp"

namespace muster::streams {

struct InternalTopic {
  std::string name;
  std::int32_t partitions = 0;
  std::int16_t replication_factor = 0;  // 0: as the brokers have it
  std::map<std::string, std::string, std::less<>> configs;

  friend bool operator==(const InternalTopic&, const InternalTopic&) = default;
};

// Topics ascending by name, without repetition.
struct ConfiguredSubtopology {
  std::string id;
  std::int32_t number_of_tasks = 0;
  Names source_topics;
  std::vector<InternalTopic> repartition_source_topics;
  Names repartition_sink_topics;
  std::vector<InternalTopic> state_changelog_topics;

  [[nodiscard]] bool is_stateful() const { return !state_changelog_topics.empty(); }
};

struct ConfiguredTopology {
  std::int32_t epoch = 0;
  std::vector<ConfiguredSubtopology> subtopologies;  // ascending by id; empty: `problem` says why
  std::vector<InternalTopic> topics_to_create;       // ascending by name
  std::optional<Status> problem;                     // with topics; tasks are given out without one

  [[nodiscard]] bool is_ready() const { return !problem; }
  [[nodiscard]] const ConfiguredSubtopology* find(std::string_view subtopology) const;
};

// How many partitions a topic has; nothing: there is no such topic.
using PartitionCounts = std::function<std::optional<std::int32_t>(std::string_view topic)>;

// A refusal: the topology cannot work with whatever topics, or exceeds a limit with these.
std::expected<ConfiguredTopology, Refusal> configure(const Topology& topology,
                                                     const PartitionCounts& existing,
                                                     TopologyUpdates updates);

}  // namespace muster::streams
