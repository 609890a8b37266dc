// The order in which a java.util.HashMap lists its keys. Kafka's partition counts and messages
// depend on it in places, and are the same each time. Pure, any thread.
#pragma once

#include <muster/protocol/java_string.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <numeric>
#include <string_view>
#include <vector>

namespace muster::streams {

// `of(item)` is the key; keys are distinct and in the order in which they were put.
template <class Item, class KeyOf = std::identity>
std::vector<Item> in_java_order(const std::vector<Item>& items, KeyOf of = {}) {
  std::uint32_t slots = 16;
  while (items.size() * 4 > std::size_t{slots} * 3) slots *= 2;  // it grows beyond three quarters
  // A counting sort, in which equal slots stay in their order.
  std::vector<std::uint32_t> slot_of;
  slot_of.reserve(items.size());
  std::vector<std::uint32_t> starts(std::size_t{slots} + 1);
  for (const Item& item : items) {
    const auto hash = static_cast<std::uint32_t>(protocol::java_hash(std::invoke(of, item)));
    ++starts[slot_of.emplace_back((hash ^ (hash >> 16)) & (slots - 1)) + 1];
  }
  std::partial_sum(starts.begin(), starts.end(), starts.begin());
  std::vector<Item> out(items.size());
  for (std::size_t at = 0; at < items.size(); ++at) out[starts[slot_of[at]]++] = items[at];
  return out;
}

// Keeps the first of each. The table is flat, because a topology can have half a million names.
inline std::vector<std::string_view> distinct(const std::vector<std::string_view>& names) {
  std::vector<std::uint32_t> table(std::bit_ceil(2 * names.size() + 1));  // places in `out`, from 1
  const std::size_t mask = table.size() - 1;
  std::vector<std::string_view> out;
  out.reserve(names.size());
  for (const std::string_view name : names) {
    std::size_t slot = std::hash<std::string_view>{}(name)&mask;
    while (table[slot] != 0 && out[table[slot] - 1] != name) slot = (slot + 1) & mask;
    if (table[slot] != 0) continue;
    out.push_back(name);
    table[slot] = static_cast<std::uint32_t>(out.size());
  }
  return out;
}

}  // namespace muster::streams
