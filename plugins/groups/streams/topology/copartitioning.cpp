// Co-partition groups. Pure.
#include "topology/copartitioning.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <span>

#include "topology/java_order.hpp"

namespace muster::streams {
namespace {

using sdk::text;

bool all_same(const std::map<std::string_view, std::int32_t>& counts) {
  return std::ranges::all_of(counts,
                             [&](const auto& one) { return one.second == counts.begin()->second; });
}

std::optional<std::int16_t> place_outside(std::span<const std::int16_t> places, std::size_t size) {
  for (const std::int16_t place : places) {
    if (place < 0 || static_cast<std::size_t>(place) >= size) return place;
  }
  return std::nullopt;
}

std::optional<std::string> wrong_place(const Subtopology& of, std::string_view what,
                                       std::span<const std::int16_t> places, std::size_t size) {
  const auto outside = place_outside(places, size);
  if (!outside) return std::nullopt;
  return text("A copartition group of subtopology ", of.id, " refers to ", what, ' ', *outside,
              ", but the number of such topics is ", size, ".");
}

}  // namespace

std::optional<Refusal> check_copartition_places(const Topology& topology, TopologyUpdates updates) {
  for (const Subtopology& of : topology.subtopologies) {
    for (const CopartitionGroup& group : of.copartition_groups) {
      auto wrong = wrong_place(of, "source topic", group.source_topics, of.source_topics.size());
      if (!wrong) {
        wrong = wrong_place(of, "repartition source topic", group.repartition_source_topics,
                            of.repartition_source_topics.size());
      }
      if (wrong) return invalid_topology(std::move(*wrong), updates);
    }
  }
  return std::nullopt;
}

Copartitioning::Copartitioning(const Topology& topology, DecidedCounts& counts)
    : topology_(topology), counts_(counts) {
  for (const Subtopology& of : topology.subtopologies) {
    for (const TopicInfo& topic : of.repartition_source_topics) {
      repartition_.insert(topic.name);
      if (topic.partitions != 0) fixed_.insert(topic.name);
    }
  }
  if (fixed_.empty()) return;
  const auto first = counts_.count_of(*fixed_.begin());
  const bool agree = std::ranges::all_of(
      fixed_, [&](std::string_view topic) { return counts_.count_of(topic) == first; });
  if (agree) fixed_count_ = first;
}

std::optional<Obstacle> Copartitioning::enforce() {
  for (const Subtopology* of : in_java_order(topology_)) {
    for (const CopartitionGroup& group : of->copartition_groups) {
      if (auto obstacle = enforce(members_of(*of, group))) return obstacle;
    }
  }
  return std::nullopt;
}

Copartitioning::Members Copartitioning::members_of(const Subtopology& of,
                                                   const CopartitionGroup& group) {
  Members members;
  for (const std::int16_t at : group.source_topics) {
    members.push_back(of.source_topics[static_cast<std::size_t>(at)]);
  }
  for (const std::int16_t at : group.repartition_source_topics) {
    members.push_back(of.repartition_source_topics[static_cast<std::size_t>(at)].name);
  }
  return in_java_order(distinct(members));
}

Copartitioning::Counts Copartitioning::counts_of(const Members& members,
                                                 bool of_repartition_topics) const {
  Counts out;
  for (const std::string_view topic : members) {
    if (repartition_.contains(topic) != of_repartition_topics) continue;
    out.emplace(topic, counts_.count_of(topic).value_or(0));  // all are known by now
  }
  return out;
}

std::optional<std::int32_t> Copartitioning::agreed(const Counts& repartition) const {
  if (fixed_.empty()) {
    std::int32_t widest = 0;
    for (const auto& [topic, count] : repartition) widest = std::max(widest, count);
    return widest;
  }
  // As Kafka does, over all of the topology, not over this group alone.
  return fixed_count_;
}

std::optional<Obstacle> Copartitioning::enforce(const Members& members) {
  if (members.empty()) return std::nullopt;
  const Counts repartition = counts_of(members, true);
  const Counts others = counts_of(members, false);
  std::optional<std::int32_t> used;
  if (others.empty()) {
    used = agreed(repartition);
    if (!used) return different_partition_counts(repartition);
  } else {
    if (!all_same(others)) return different_partition_counts(others);
    used = others.begin()->second;
  }
  for (const std::string_view topic : members) {
    const auto found = repartition.find(topic);
    if (found == repartition.end()) continue;
    if (fixed_.contains(topic) && found->second != *used) {
      return wrong_fixed_count({topic, *used, found->second});
    }
    counts_.decided_.insert_or_assign(topic, *used);
  }
  return std::nullopt;
}

}  // namespace muster::streams
