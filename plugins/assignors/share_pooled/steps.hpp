// The two steps of the `pooled` assignor. The first decides how many partitions of each pool a
// member gets, and the second which. Any such numbers can be spread evenly over a pool's
// partitions, so the first step need not look at single partitions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace muster::share_pooled {

// A member's part of one pool, which is a set of partitions that have the same subscribers.
struct Quota {
  std::uint32_t member = 0;
  std::uint32_t pool = 0;
  std::uint32_t count = 0;
};

// `quotas` has an entry for every subscriber of every pool, with the number of partitions that it
// has now. This changes the counts to meet these goals, in order of priority:
// 1. Every partition has a member, and every member has `limit` partitions or all that it can get.
// 2. Members exceed the limit as little and as evenly as possible.
// 3. Partitions have numbers of members that are as equal as possible.
// Counts that already meet the goals stay as they are.
void balance_quotas(std::span<Quota> quotas, std::uint32_t member_count,
                    std::span<const std::uint32_t> pool_sizes, std::uint32_t limit);

// A member's partitions in one pool, which numbers them from 0.
struct Holding {
  std::uint32_t member = 0;
  std::uint32_t quota = 0;
  std::vector<std::uint32_t> partitions;
};

// Changes each holding to have its quota, so that the partitions' numbers of members differ by at
// most one. No quota may exceed `pool_size`.
void place_partitions(std::span<Holding> holdings, std::uint32_t pool_size);

}  // namespace muster::share_pooled
