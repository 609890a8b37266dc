// Topologies: from the wire, to the record, and back. Values, any thread.
#include "topology/topology.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <utility>

#include "topology/java_order.hpp"

namespace muster::streams {
namespace {

using sdk::text;

Names to_names(const std::vector<std::string_view>& views) { return {views.begin(), views.end()}; }
std::vector<std::string_view> to_views(const Names& names) { return {names.begin(), names.end()}; }

// `Infos` are the message's or the record's: both have the same fields.
template <class Infos>
std::vector<TopicInfo> to_topic_infos(const Infos& infos) {
  std::vector<TopicInfo> out;
  out.reserve(infos.size());
  for (const auto& info : infos) {
    TopicInfo& topic = out.emplace_back();
    topic.name = info.name;
    topic.partitions = info.partitions;
    topic.replication_factor = info.replication_factor;
    for (const auto& config : info.topic_configs)
      topic.configs.emplace_back(config.key, config.value);
  }
  return out;
}

template <class Sent>
Topology to_owned(const Sent& sent) {
  Topology out;
  out.epoch = sent.epoch;
  out.subtopologies.reserve(sent.subtopologies.size());
  for (const auto& from : sent.subtopologies) {
    Subtopology& to = out.subtopologies.emplace_back();
    to.id = from.subtopology_id;
    to.source_topics = to_names(from.source_topics);
    to.source_topic_regex = to_names(from.source_topic_regex);
    to.state_changelog_topics = to_topic_infos(from.state_changelog_topics);
    to.repartition_sink_topics = to_names(from.repartition_sink_topics);
    to.repartition_source_topics = to_topic_infos(from.repartition_source_topics);
    for (const auto& group : from.copartition_groups) {
      to.copartition_groups.push_back(
          {group.source_topics, group.source_topic_regex, group.repartition_source_topics});
    }
  }
  return out;
}

std::vector<TopologyValue::TopicInfo> to_values(const std::vector<TopicInfo>& infos) {
  std::vector<TopologyValue::TopicInfo> out;
  out.reserve(infos.size());
  for (const TopicInfo& info : infos) {
    auto& value = out.emplace_back();
    value.name = info.name;
    value.partitions = info.partitions;
    value.replication_factor = info.replication_factor;
    for (const auto& [key, text] : info.configs) value.topic_configs.push_back({key, text});
  }
  return out;
}

// The first part of two sub-topologies of one id that is not the same.
std::string_view different_part(const Subtopology& a, const Subtopology& b) {
  if (a.source_topics != b.source_topics) return "source topics";
  if (a.source_topic_regex != b.source_topic_regex) return "source topic expressions";
  if (a.repartition_source_topics != b.repartition_source_topics) {
    return "repartition source topics";
  }
  if (a.repartition_sink_topics != b.repartition_sink_topics) return "repartition sink topics";
  if (a.state_changelog_topics != b.state_changelog_topics) return "changelog topics";
  return "copartition groups";
}

template <class SubtopologyOf>
void add_topics(const SubtopologyOf& of, std::vector<std::string_view>& out) {
  out.insert(out.end(), of.source_topics.begin(), of.source_topics.end());
  for (const auto& topic : of.repartition_source_topics) out.push_back(topic.name);
  for (const auto& topic : of.state_changelog_topics) out.push_back(topic.name);
}

std::vector<std::string_view> topics_named_in(const auto& topology) {
  std::vector<std::string_view> out;
  for (const auto& of : topology.subtopologies) {
    out.insert(out.end(), of.source_topics.begin(), of.source_topics.end());
    out.insert(out.end(), of.repartition_sink_topics.begin(), of.repartition_sink_topics.end());
    for (const auto& topic : of.repartition_source_topics) out.push_back(topic.name);
    for (const auto& topic : of.state_changelog_topics) out.push_back(topic.name);
  }
  return distinct(out);
}

}  // namespace

Topology to_topology(const HeartbeatRequest::Topology& sent) { return to_owned(sent); }
Topology to_topology(const TopologyValue& stored) { return to_owned(stored); }

TopologyValue to_value(const Topology& topology) {
  TopologyValue value;
  value.epoch = topology.epoch;
  for (const Subtopology& from : topology.subtopologies) {
    auto& to = value.subtopologies.emplace_back();
    to.subtopology_id = from.id;
    to.source_topics = to_views(from.source_topics);
    to.source_topic_regex = to_views(from.source_topic_regex);
    to.state_changelog_topics = to_values(from.state_changelog_topics);
    to.repartition_sink_topics = to_views(from.repartition_sink_topics);
    to.repartition_source_topics = to_values(from.repartition_source_topics);
    for (const CopartitionGroup& group : from.copartition_groups) {
      to.copartition_groups.push_back(
          {group.source_topics, group.source_topic_regex, group.repartition_source_topics});
    }
  }
  return value;
}

SubtopologyIndex index_by_id(const Topology& topology) {
  SubtopologyIndex index;
  for (const Subtopology& of : topology.subtopologies) index.emplace(of.id, &of);
  return index;
}

std::vector<const Subtopology*> in_java_order(const Topology& topology) {
  std::vector<const Subtopology*> out;
  out.reserve(topology.subtopologies.size());
  for (const Subtopology& one : topology.subtopologies) out.push_back(&one);
  return in_java_order(out, [](const Subtopology* of) { return std::string_view(of->id); });
}

std::vector<std::string_view> required_topics(const Topology& topology) {
  std::vector<std::string_view> out;
  for (const Subtopology* of : in_java_order(topology)) add_topics(*of, out);
  return in_java_order(distinct(out));
}

std::vector<std::string_view> sorted_required_topics(const Topology& topology) {
  std::vector<std::string_view> out;
  for (const Subtopology& of : topology.subtopologies) add_topics(of, out);
  std::ranges::sort(out);
  out.erase(std::ranges::unique(out).begin(), out.end());
  return out;
}

std::vector<std::string_view> named_topics(const HeartbeatRequest::Topology& sent) {
  return topics_named_in(sent);
}

std::vector<std::string_view> named_topics(const Topology& topology) {
  return topics_named_in(topology);
}

SubtopologyIndex index_by_source(const Topology& topology) {
  SubtopologyIndex index;
  // As in Kafka, the last of several readers wins.
  for (const Subtopology* of : in_java_order(topology)) {
    for (const std::string& topic : of->source_topics) index[topic] = of;
    for (const TopicInfo& topic : of->repartition_source_topics) index[topic.name] = of;
  }
  return index;
}

std::optional<std::string> first_difference(const Topology& stored, const Topology& sent) {
  if (stored.subtopologies == sent.subtopologies) return std::nullopt;
  const SubtopologyIndex stored_by_id = index_by_id(stored);
  const SubtopologyIndex sent_by_id = index_by_id(sent);
  for (const Subtopology& of : sent.subtopologies) {
    if (!stored_by_id.contains(of.id)) return text("subtopology ", of.id, " is new");
    const Subtopology* known = stored_by_id.at(of.id);
    if (*known != of) {
      return text("the ", different_part(*known, of), " of subtopology ", of.id, " differ");
    }
  }
  for (const Subtopology& of : stored.subtopologies) {
    if (!sent_by_id.contains(of.id)) return text("subtopology ", of.id, " is missing");
  }
  return std::nullopt;
}

}  // namespace muster::streams
