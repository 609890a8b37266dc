// Partitions that members of a consumer group hold, each with the epoch it was assigned at; beside
// the sets of partitions that all group protocols have. Values; no owner, any thread.
#pragma once

#include <common/topic_partitions.hpp>

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

namespace muster::consumer {

using groups::each_topic;
using groups::is_legal;
using groups::normalise;
using groups::partition_limit;
using groups::Partitions;
using groups::to_grouped;
using groups::to_partitions;
using groups::TopicId;
using groups::TopicPartition;

// A partition that a member holds, with the epoch it was assigned at.
struct AssignedPartition {
  TopicId topic;
  std::int32_t partition = 0;
  std::int32_t epoch = 0;

  [[nodiscard]] TopicPartition place() const { return {topic, partition}; }
  friend bool operator==(const AssignedPartition&, const AssignedPartition&) = default;
};

// Ascending by topic and partition, without repetition.
using AssignedPartitions = std::vector<AssignedPartition>;

// Nothing if the member does not hold it.
inline const AssignedPartition* find(std::span<const AssignedPartition> in,
                                     const TopicPartition& at) {
  const auto found = std::ranges::lower_bound(in, at, {}, &AssignedPartition::place);
  return found != in.end() && found->place() == at ? &*found : nullptr;
}

inline bool contains(std::span<const AssignedPartition> in, const TopicPartition& at) {
  return find(in, at) != nullptr;
}

// Brings entries into order; of several for one partition the last counts, as in a Java map.
inline void normalise(AssignedPartitions& partitions) {
  const auto disorder =
      std::ranges::adjacent_find(partitions, std::greater_equal<>(), &AssignedPartition::place);
  if (disorder == partitions.end()) return partitions.shrink_to_fit();
  std::ranges::stable_sort(partitions, {}, &AssignedPartition::place);
  AssignedPartitions out;
  out.reserve(partitions.size());
  for (const AssignedPartition& one : partitions) {
    if (!out.empty() && out.back().place() == one.place()) out.pop_back();
    out.push_back(one);
  }
  partitions = std::move(out);
}

}  // namespace muster::consumer
