// The partition counts of internal topics. Pure.
#include "topology/decided_counts.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <set>

#include "topology/copartitioning.hpp"

namespace muster::streams {
namespace {

using sdk::text;

Refusal cannot_be(std::string reason) {
  return {protocol::Error::streams_invalid_topology, std::move(reason)};
}

void widen(std::optional<std::int32_t>& widest, std::optional<std::int32_t> count) {
  if (count && (!widest || *count > *widest)) widest = count;
}

}  // namespace

std::optional<Obstacle> DecidedCounts::decide(const Topology& topology) {
  if (auto obstacle = decide_repartition_topics(topology)) return obstacle;
  if (auto obstacle = Copartitioning(topology, *this).enforce()) return obstacle;
  return decide_changelog_topics(topology);
}

std::optional<std::int32_t> DecidedCounts::count_of(std::string_view topic) const {
  if (const auto count = existing_(topic)) return count;
  const auto found = decided_.find(topic);
  if (found == decided_.end()) return std::nullopt;
  return found->second;
}

std::int32_t DecidedCounts::wanted(const TopicInfo& topic) const {
  return topic.partitions != 0 ? topic.partitions : decided_.at(topic.name);
}

std::optional<std::int32_t> DecidedCounts::widest_source(const Subtopology& of) const {
  std::optional<std::int32_t> widest;
  for (const std::string& topic : of.source_topics) widen(widest, count_of(topic));
  for (const TopicInfo& topic : of.repartition_source_topics) widen(widest, count_of(topic.name));
  return widest;
}

// What is known so far; the rest may be wider, which Kafka does not wait for.
std::optional<std::int32_t> DecidedCounts::repartition_count(const Subtopology& of,
                                                             const Counts& repartition) const {
  std::optional<std::int32_t> widest;
  for (const TopicInfo& topic : of.repartition_source_topics) {
    const auto found = repartition.find(topic.name);
    if (found != repartition.end()) widen(widest, found->second);
  }
  for (const std::string& topic : of.source_topics) widen(widest, existing_(topic));
  return widest;
}

// Kafka sweeps over all subtopologies until nothing changes, and its result depends on that order.
// This makes the same visits in the same order, but skips those that cannot decide anything.
void DecidedCounts::decide_sinks(const std::vector<const Subtopology*>& subtopologies,
                                 Counts& repartition) const {
  std::set<std::pair<std::size_t, std::size_t>> visits;  // sweep, position
  std::map<std::string_view, std::vector<std::size_t>> readers;
  for (std::size_t at = 0; at < subtopologies.size(); ++at) {
    visits.emplace(0, at);
    for (const TopicInfo& topic : subtopologies[at]->repartition_source_topics) {
      readers[topic.name].push_back(at);
    }
  }
  std::vector<bool> done(subtopologies.size());
  while (!visits.empty()) {
    const auto [sweep, at] = *visits.begin();
    visits.erase(visits.begin());
    if (done[at]) continue;
    const auto count = repartition_count(*subtopologies[at], repartition);
    if (!count) continue;
    done[at] = true;
    for (const std::string& sink : subtopologies[at]->repartition_sink_topics) {
      if (!repartition.emplace(sink, *count).second) continue;
      for (const std::size_t reader : readers[sink]) {
        visits.emplace(reader > at ? sweep : sweep + 1, reader);
      }
    }
  }
}

std::optional<Obstacle> DecidedCounts::decide_repartition_topics(const Topology& topology) {
  const auto subtopologies = in_java_order(topology);
  Counts repartition;
  for (const Subtopology* of : subtopologies) {
    for (const TopicInfo& topic : of->repartition_source_topics) {
      if (topic.partitions != 0) repartition.insert_or_assign(topic.name, topic.partitions);
    }
  }
  decide_sinks(subtopologies, repartition);
  const auto is_decided = [&](std::string_view topic) { return repartition.contains(topic); };
  for (const Subtopology* of : subtopologies) {
    if (!std::ranges::all_of(of->repartition_sink_topics, is_decided)) {
      return cannot_be(
          "Failed to compute number of partitions for all repartition topics. There may be loops "
          "in the topology that cannot be resolved.");
    }
  }
  for (const Subtopology* of : subtopologies) {
    const bool complete = std::ranges::all_of(
        of->repartition_source_topics,
        [&](const TopicInfo& topic) { return repartition.contains(topic.name); });
    if (!complete) {
      return cannot_be(
          "Failed to compute number of partitions for all repartition topics, because a "
          "repartition source topic is never used as a sink topic.");
    }
  }
  decided_ = std::move(repartition);
  return std::nullopt;
}

std::optional<Obstacle> DecidedCounts::decide_changelog_topics(const Topology& topology) {
  Counts changelogs;
  for (const Subtopology* of : in_java_order(topology)) {
    const auto widest = widest_source(*of);
    if (!widest) return cannot_be(text("No source topics found for subtopology ", of->id));
    for (const TopicInfo& topic : of->state_changelog_topics) {
      changelogs.insert_or_assign(topic.name, *widest);
    }
  }
  for (const auto& [topic, count] : changelogs) decided_.insert_or_assign(topic, count);
  return std::nullopt;
}

}  // namespace muster::streams
