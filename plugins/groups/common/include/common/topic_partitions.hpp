// Sets of partitions as sorted flat arrays, so that union, intersection and difference are merges.
// Values; no owner, any thread.
#pragma once

#include <algorithm>
#include <bit>
#include <compare>
#include <cstdint>
#include <cstring>
#include <span>
#include <tuple>
#include <vector>

namespace muster::groups {

// A topic id in the order of Kafka's Java, which compares the two signed halves: assignors walk
// topics in this order.
struct TopicId {
  std::int64_t high = 0;
  std::int64_t low = 0;

  static auto fields(auto& self) { return std::tie(self.high, self.low); }
  // `Id` is the codec's Uuid or the SDK's: both hold 16 bytes as on the wire.
  template <class Id>
  static TopicId of(const Id& id) {
    std::uint64_t halves[2];
    std::memcpy(halves, id.bytes.data(), sizeof halves);
    return {to_host(halves[0]), to_host(halves[1])};
  }
  template <class Id>
  Id as() const {
    const std::int64_t halves[2] = {to_host(static_cast<std::uint64_t>(high)),
                                    to_host(static_cast<std::uint64_t>(low))};
    Id id;
    std::memcpy(id.bytes.data(), halves, sizeof halves);
    return id;
  }

  friend bool operator==(const TopicId&, const TopicId&) = default;
  friend auto operator<=>(const TopicId&, const TopicId&) = default;

 private:
  static constexpr std::int64_t to_host(std::uint64_t big_endian) {
    if constexpr (std::endian::native == std::endian::little) {
      big_endian = std::byteswap(big_endian);
    }
    return static_cast<std::int64_t>(big_endian);
  }
};

// A partition's number is an index here. No topic has nearly as many; a larger one is no partition.
inline constexpr std::int32_t partition_limit = 1 << 24;
constexpr bool is_legal(std::int32_t partition) {
  return partition >= 0 && partition < partition_limit;
}

struct TopicPartition {
  TopicId topic;
  std::int32_t partition = 0;

  static auto fields(auto& self) { return std::tie(self.topic, self.partition); }
  friend bool operator==(const TopicPartition&, const TopicPartition&) = default;
  friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

// Ascending, without repetition.
using Partitions = std::vector<TopicPartition>;

inline void normalise(Partitions& partitions) {
  std::ranges::sort(partitions);
  const auto repeated = std::ranges::unique(partitions);
  partitions.erase(repeated.begin(), repeated.end());
}

// From a message's list of {topic_id, partitions}.
template <class Grouped>
Partitions to_partitions(const std::vector<Grouped>& topics) {
  Partitions out;
  for (const Grouped& topic : topics) {
    const TopicId id = TopicId::of(topic.topic_id);
    for (const std::int32_t partition : topic.partitions) out.push_back({id, partition});
  }
  normalise(out);
  return out;
}

// Calls visit(topic id, its entries) once for each topic of an ordered set.
template <class Entry, class Visit>
void each_topic(std::span<const Entry> entries, Visit&& visit) {
  for (std::size_t at = 0; at < entries.size();) {
    std::size_t end = at + 1;
    while (end < entries.size() && entries[end].topic == entries[at].topic) ++end;
    visit(entries[at].topic, entries.subspan(at, end - at));
    at = end;
  }
}

// Into a message's list of {topic_id, partitions}.
template <class Grouped, class Entry>
std::vector<Grouped> to_grouped(const std::vector<Entry>& entries) {
  std::vector<Grouped> out;
  each_topic(std::span<const Entry>(entries), [&](const TopicId& id, std::span<const Entry> of) {
    Grouped& topic = out.emplace_back();
    topic.topic_id = id.as<decltype(topic.topic_id)>();
    topic.partitions.reserve(of.size());
    for (const Entry& one : of) topic.partitions.push_back(one.partition);
  });
  return out;
}

}  // namespace muster::groups
