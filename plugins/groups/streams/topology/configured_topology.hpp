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

// Kafka's controller writes at most 10,000 records for a request: one for each topic, config and
// partition. So a larger topic is created with this many partitions, and grown by as many at a
// time. The number is a prime that nobody would choose, so a multiple of it shows that a topic is
// unfinished, also to the next coordinator.
inline constexpr std::int32_t creation_step = 9'949;

struct InternalTopic {
  std::string name;
  std::int32_t partitions = 0;
  std::int16_t replication_factor = 0;  // 0: as the brokers have it
  std::map<std::string, std::string, std::less<>> configs;
  std::int32_t created = 0;  // the partitions that an unfinished topic has so far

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
  // Differs from that of each other result of a ConfiguredTopologies, and is 0 outside of one.
  std::uint64_t serial = 0;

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
