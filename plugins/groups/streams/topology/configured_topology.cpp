// A topology against the topics that there are. Pure, any thread.
#include "topology/configured_topology.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <utility>

#include "topology/copartitioning.hpp"
#include "topology/decided_counts.hpp"
#include "topology/java_order.hpp"
#include "topology/topology_limits.hpp"

namespace muster::streams {
namespace {

using sdk::text;

std::vector<std::string_view> missing_sources(const Topology& topology,
                                              const PartitionCounts& existing) {
  std::vector<std::string_view> missing;
  for (const Subtopology& of : topology.subtopologies) {
    for (const std::string& topic : of.source_topics) {
      if (!existing(topic)) missing.push_back(topic);
    }
  }
  missing = distinct(missing);
  std::ranges::sort(missing);
  return missing;
}

Names ascending(Names names) {
  std::ranges::sort(names);
  const auto repeated = std::ranges::unique(names);
  names.erase(repeated.begin(), repeated.end());
  return names;
}

InternalTopic to_internal(const TopicInfo& info, std::int32_t partitions) {
  InternalTopic topic{info.name, partitions, info.replication_factor, {}};
  for (const auto& [key, value] : info.configs) topic.configs.insert_or_assign(key, value);
  return topic;
}

std::vector<InternalTopic> to_internal(const std::vector<TopicInfo>& infos,
                                       const DecidedCounts& counts) {
  std::map<std::string_view, InternalTopic> by_name;
  for (const TopicInfo& info : infos) {
    by_name.emplace(info.name, to_internal(info, counts.wanted(info)));
  }
  std::vector<InternalTopic> out;
  out.reserve(by_name.size());
  for (auto& [name, topic] : by_name) out.push_back(std::move(topic));
  return out;
}

ConfiguredSubtopology to_configured(const Subtopology& of, const DecidedCounts& counts) {
  return {of.id,
          counts.widest_source(of).value_or(0),
          ascending(of.source_topics),
          to_internal(of.repartition_source_topics, counts),
          ascending(of.repartition_sink_topics),
          to_internal(of.state_changelog_topics, counts)};
}

std::vector<ConfiguredSubtopology> to_configured(const Topology& topology,
                                                 const DecidedCounts& counts) {
  std::vector<ConfiguredSubtopology> out;
  out.reserve(topology.subtopologies.size());
  for (const Subtopology& of : topology.subtopologies) out.push_back(to_configured(of, counts));
  std::ranges::sort(out, {}, &ConfiguredSubtopology::id);
  return out;
}

// All internal topics in the order in which Kafka puts them into its map; of two of one name the
// later one counts.
struct InternalTopics {
  std::vector<std::string_view> order;
  std::map<std::string_view, const InternalTopic*> by_name;

  void add(const std::vector<TopicInfo>& as_sent, const std::vector<InternalTopic>& topics) {
    std::vector<std::string_view> names;
    names.reserve(as_sent.size());
    for (const TopicInfo& info : as_sent) names.push_back(info.name);
    const auto put = in_java_order(distinct(names));
    order.insert(order.end(), put.begin(), put.end());
    for (const InternalTopic& topic : topics) by_name.insert_or_assign(topic.name, &topic);
  }
};

InternalTopics internal_topics(const Topology& topology,
                               const std::vector<ConfiguredSubtopology>& subtopologies) {
  InternalTopics out;
  const SubtopologyIndex by_id = index_by_id(topology);
  for (const ConfiguredSubtopology& of : subtopologies) {
    const Subtopology& as_sent = *by_id.at(of.id);
    out.add(as_sent.repartition_source_topics, of.repartition_source_topics);
    out.add(as_sent.state_changelog_topics, of.state_changelog_topics);
  }
  out.order = in_java_order(distinct(out.order));
  return out;
}

bool is_unfinished(const InternalTopic& topic, std::int32_t partitions) {
  return partitions < topic.partitions && partitions % creation_step == 0;
}

// Hides the internal topics that may be unfinished, so that no count is derived from theirs.
PartitionCounts without_unfinished(const Topology& topology, const PartitionCounts& existing) {
  return [&](std::string_view topic) -> std::optional<std::int32_t> {
    const auto count = existing(topic);
    const auto reads_it = [&](const Subtopology& of) {
      return std::ranges::count(of.source_topics, topic) != 0;
    };
    if (count && *count % creation_step == 0 &&
        std::ranges::none_of(topology.subtopologies, reads_it)) {
      return std::nullopt;
    }
    return count;
  };
}

std::optional<Status> wrong_existing_topic(const Topology& topology, const InternalTopics& internal,
                                           const PartitionCounts& existing) {
  for (const std::string_view topic : required_topics(topology)) {
    const auto wanted = internal.by_name.find(topic);
    const auto found = existing(topic);
    if (wanted == internal.by_name.end() || !found) continue;
    if (*found != wanted->second->partitions && !is_unfinished(*wanted->second, *found)) {
      return wrong_existing_count({topic, wanted->second->partitions, *found});
    }
  }
  return std::nullopt;
}

std::optional<std::string_view> impossible_topic(const InternalTopics& internal) {
  for (const auto& [name, topic] : internal.by_name) {
    if (topic->partitions < 1) return name;
  }
  return std::nullopt;
}

// Of topics that are as they should be, or are missing or unfinished.
ConfiguredTopology with_topics_to_create(ConfiguredTopology out, const InternalTopics& internal,
                                         const PartitionCounts& existing) {
  const auto is_missing = [&](std::string_view name) {
    return existing(name) != internal.by_name.at(name)->partitions;
  };
  std::vector<std::string_view> missing;
  for (const std::string_view name : internal.order) {
    if (is_missing(name)) missing.push_back(name);
  }
  if (missing.empty()) return out;
  out.problem = missing_internal_topics(missing);
  for (const auto& [name, topic] : internal.by_name) {
    if (!is_missing(name)) continue;
    out.topics_to_create.emplace_back(*topic).created = existing(name).value_or(0);
  }
  return out;
}

}  // namespace

const ConfiguredSubtopology* ConfiguredTopology::find(std::string_view subtopology) const {
  const auto found =
      std::ranges::lower_bound(subtopologies, subtopology, {}, &ConfiguredSubtopology::id);
  return found != subtopologies.end() && found->id == subtopology ? &*found : nullptr;
}

std::expected<ConfiguredTopology, Refusal> configure(const Topology& topology,
                                                     const PartitionCounts& existing,
                                                     TopologyUpdates updates) {
  if (auto refusal = check_copartition_places(topology, updates)) {
    return std::unexpected(std::move(*refusal));
  }
  ConfiguredTopology out;
  out.epoch = topology.epoch;
  if (const auto missing = missing_sources(topology, existing); !missing.empty()) {
    out.problem = missing_source_topics(missing);
    return out;
  }
  const PartitionCounts finished = without_unfinished(topology, existing);
  DecidedCounts counts(finished);
  if (auto obstacle = counts.decide(topology)) {
    if (auto* refusal = std::get_if<Refusal>(&*obstacle)) return std::unexpected(*refusal);
    out.problem = std::get<Status>(*obstacle);
    return out;
  }
  auto subtopologies = to_configured(topology, counts);
  if (auto refusal = check_limits(subtopologies)) return std::unexpected(std::move(*refusal));
  const InternalTopics internal = internal_topics(topology, subtopologies);
  if (const auto topic = impossible_topic(internal)) {
    return std::unexpected(invalid_topology(
        text("Repartition topic ", *topic, " must have a positive partition count."), updates));
  }
  if (auto wrong = wrong_existing_topic(topology, internal, existing)) {
    out.problem = std::move(wrong);
    return out;
  }
  out.subtopologies = std::move(subtopologies);
  return with_topics_to_create(std::move(out), internal, existing);
}

}  // namespace muster::streams
