// Decides who holds a partition or task of a classic group that is being converted. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <numeric>
#include <vector>

namespace muster::groups {

template <class Item>
struct Claimant {
  std::vector<Item> assigned;          // by the group's last assignment
  std::vector<Item> owned;             // as it said when it joined last; eager members own nothing
  std::int32_t owned_generation = -1;  // in which it did
};

// In the middle of a rebalance members are assigned nothing, or what others have not given up yet,
// and cooperative ones go on with what they own. So a claim of the newest generations comes before
// an assignment, and an older one after it; of two claims the newer one counts.
template <class Item>
std::map<Item, std::size_t> holders_of(const std::vector<Claimant<Item>>& claimants,
                                       std::int32_t generation) {
  std::vector<std::size_t> newest_first(claimants.size());
  std::iota(newest_first.begin(), newest_first.end(), std::size_t{0});
  std::ranges::stable_sort(newest_first, std::ranges::greater(),
                           [&](std::size_t i) { return claimants[i].owned_generation; });
  std::map<Item, std::size_t> holders;
  const auto give = [&](const std::vector<Item>& items, std::size_t to) {
    for (const Item& item : items) holders.try_emplace(item, to);
  };
  // Who joins a generation owns what it got in the one before.
  const auto is_fresh = [&](std::size_t i) {
    return claimants[i].owned_generation >= generation - 1;
  };
  for (const std::size_t i : newest_first) {
    if (is_fresh(i)) give(claimants[i].owned, i);
  }
  for (std::size_t i = 0; i < claimants.size(); ++i) give(claimants[i].assigned, i);
  for (const std::size_t i : newest_first) {
    if (!is_fresh(i)) give(claimants[i].owned, i);
  }
  return holders;
}

}  // namespace muster::groups
