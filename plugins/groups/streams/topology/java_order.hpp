// The order in which a java.util.HashMap lists its keys. Kafka's partition counts and messages
// depend on it in places, and are the same each time. Pure, any thread.
#pragma once

#include <muster/protocol/java_string.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace muster::streams {

// `of(item)` is the key; keys are distinct and in the order in which they were put.
template <class Item, class KeyOf = std::identity>
std::vector<Item> in_java_order(const std::vector<Item>& items, KeyOf of = {}) {
  std::uint32_t slots = 16;
  while (items.size() * 4 > std::size_t{slots} * 3) slots *= 2;  // it grows beyond three quarters
  std::multimap<std::uint32_t, const Item*> table;               // equal slots stay in their order
  for (const Item& item : items) {
    const auto hash = static_cast<std::uint32_t>(protocol::java_hash(std::invoke(of, item)));
    table.emplace((hash ^ (hash >> 16)) & (slots - 1), &item);
  }
  std::vector<Item> out;
  out.reserve(items.size());
  for (const auto& [slot, item] : table) out.push_back(*item);
  return out;
}

// Keeps the first of each.
inline std::vector<std::string_view> distinct(const std::vector<std::string_view>& names) {
  std::unordered_set<std::string_view> seen;
  std::vector<std::string_view> out;
  for (const std::string_view name : names) {
    if (seen.insert(name).second) out.push_back(name);
  }
  return out;
}

}  // namespace muster::streams
