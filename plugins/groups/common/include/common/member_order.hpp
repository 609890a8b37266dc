// The order in which Kafka lists the members of a group: that of its hash table. Pure.
#pragma once

#include <muster/protocol/java_string.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace muster::groups {

// Members: a map by member id, with all or some of the members of a group of `group_size`. Within a
// slot the newest comes first in Kafka; ids stand in for age here.
template <class Members>
std::vector<const typename Members::value_type*> in_kafka_order(const Members& members,
                                                                std::size_t group_size) {
  using Entry = const typename Members::value_type*;
  std::vector<std::pair<std::uint64_t, Entry>> slots;
  slots.reserve(members.size());
  for (const auto& entry : members) {
    slots.emplace_back(protocol::timeline_slot(entry.first, group_size), &entry);
  }
  std::ranges::reverse(slots);
  std::ranges::stable_sort(slots, {}, [](const auto& slot) { return slot.first; });
  std::vector<Entry> out;
  out.reserve(slots.size());
  for (const auto& slot : slots) out.push_back(slot.second);
  return out;
}

template <class Members>
std::vector<const typename Members::value_type*> in_kafka_order(const Members& members) {
  return in_kafka_order(members, members.size());
}

}  // namespace muster::groups
