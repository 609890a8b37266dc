// A model of the group through which the hosts agree on the owner of each shard. It only makes the
// tables; the run decides when each host gets them. Tests only; one thread.
#pragma once

#include "simulation/random.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

namespace muster::simulation {

// Hosts are numbered in the order of their starts.
struct OwnerTable {
  std::uint64_t generation = 0;
  std::map<std::size_t, bool> members;              // true: the host is leaving
  std::map<std::size_t, std::uint32_t> link_flags;  // as Linkage::flags, in a run with cuts
  std::vector<std::optional<std::size_t>> owners;

  // Keeps each shard with its owner, as far as the balance allows.
  void rebalance(Random& random) {
    std::map<std::size_t, std::size_t> counts;
    const bool all_leave = std::ranges::all_of(members, [](const auto& one) { return one.second; });
    for (const auto& [host, is_leaving] : members) {
      if (all_leave || !is_leaving) counts[host] = 0;
    }
    const std::size_t most =
        counts.empty() ? 0 : (owners.size() + counts.size() - 1) / counts.size();
    for (auto& owner : owners) {
      const bool stays = owner && counts.contains(*owner) && counts[*owner] < most;
      stays ? void(++counts[*owner]) : owner.reset();
    }
    for (auto& owner : owners) {
      while (!owner && !counts.empty()) {
        auto& [host, count] =
            *std::next(counts.begin(), static_cast<std::ptrdiff_t>(random.below(counts.size())));
        if (count == most) continue;
        ++count;
        owner = host;
      }
    }
  }
};

}  // namespace muster::simulation
