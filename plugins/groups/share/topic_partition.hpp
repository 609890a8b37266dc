// A partition by its topic's id: what share sessions, share partitions and their state are keyed
// by, within a group. A value, any thread.
#pragma once

#include <muster/protocol/types.hpp>

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <ranges>
#include <tuple>

namespace muster::share {

struct TopicPartition {
  protocol::Uuid topic_id;
  std::int32_t partition = 0;

  static auto fields(auto& self) { return std::tie(self.topic_id, self.partition); }
  friend bool operator==(const TopicPartition&, const TopicPartition&) = default;
  friend std::strong_ordering operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

// The entries of one topic in an ordered map whose key is a TopicPartition.
template <class Map>
auto entries_of_topic(const Map& map, const protocol::Uuid& topic_id) {
  using Limits = std::numeric_limits<std::int32_t>;
  return std::ranges::subrange(map.lower_bound({topic_id, Limits::min()}),
                               map.upper_bound({topic_id, Limits::max()}));
}

}  // namespace muster::share

template <>
struct std::hash<muster::share::TopicPartition> {
  std::size_t operator()(const muster::share::TopicPartition& of) const noexcept {
    const std::size_t topic = std::hash<muster::protocol::Uuid>{}(of.topic_id);
    return topic ^ (static_cast<std::size_t>(of.partition) * 0x9E3779B97F4A7C15U);
  }
};
