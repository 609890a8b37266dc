// The topology of a Streams application, as its members send it with their first heartbeat and as
// its record keeps it. Values, any thread.
#pragma once

#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/records/streams_group_topology_value.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::streams {

using HeartbeatRequest = protocol::StreamsGroupHeartbeatRequest;
using TopologyValue = protocol::StreamsGroupTopologyValue;
using Names = std::vector<std::string>;

// An internal topic as the application wants it.
struct TopicInfo {
  std::string name;
  std::int32_t partitions = 0;          // 0: the group decides
  std::int16_t replication_factor = 0;  // 0: as the brokers have it
  std::vector<std::pair<std::string, std::string>> configs;

  friend bool operator==(const TopicInfo&, const TopicInfo&) = default;
};

// Topics that must have the same number of partitions, by their places in their sub-topology.
struct CopartitionGroup {
  std::vector<std::int16_t> source_topics;
  std::vector<std::int16_t> source_topic_regex;
  std::vector<std::int16_t> repartition_source_topics;

  friend bool operator==(const CopartitionGroup&, const CopartitionGroup&) = default;
};

struct Subtopology {
  std::string id;
  Names source_topics;
  Names source_topic_regex;
  std::vector<TopicInfo> state_changelog_topics;
  Names repartition_sink_topics;
  std::vector<TopicInfo> repartition_source_topics;
  std::vector<CopartitionGroup> copartition_groups;

  friend bool operator==(const Subtopology&, const Subtopology&) = default;
};

struct Topology {
  std::int32_t epoch = 0;
  std::vector<Subtopology> subtopologies;  // as sent
};

Topology to_topology(const HeartbeatRequest::Topology& sent);
Topology to_topology(const TopologyValue& stored);
// Views into `topology`.
TopologyValue to_value(const Topology& topology);

// Points into the topology that it was made from.
using SubtopologyIndex = std::map<std::string_view, const Subtopology*>;

SubtopologyIndex index_by_id(const Topology& topology);
// In the order Kafka goes through them.
std::vector<const Subtopology*> in_java_order(const Topology& topology);
// The topics whose metadata the group depends on, distinct, in the order Kafka goes through them.
std::vector<std::string_view> required_topics(const Topology& topology);
// The same topics, ascending. A large map is filled several times faster in this order.
std::vector<std::string_view> sorted_required_topics(const Topology& topology);
// All topics that are named anywhere, distinct, as they come.
std::vector<std::string_view> named_topics(const HeartbeatRequest::Topology& sent);
std::vector<std::string_view> named_topics(const Topology& topology);
// For each topic that is read, the subtopology whose tasks read it.
SubtopologyIndex index_by_source(const Topology& topology);

// Where two topologies differ, whatever their epochs; the order of sub-topologies is no
// difference. Nothing: they are the same.
std::optional<std::string> first_difference(const Topology& stored, const Topology& sent);

}  // namespace muster::streams
