// Splits a group with any mix of subscriptions into pools, and balances partition counts over them.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace muster::pools {

// Any of these members may own any of these partitions. Both lists ascend and are not empty. A
// member can be in many pools, but a partition is in only one.
struct Pool {
  std::vector<std::uint32_t> members;
  std::vector<std::uint32_t> partitions;
};

// By partition: a member, or MUSTER_NONE.
using Owners = std::vector<std::uint32_t>;

// Pools with fewer members come first, because they leave less choice.
std::vector<Pool> pools_of(const sdk::PartitionView& view);

// Returns the current owners, except those that are not in their partition's pool.
Owners eligible_owners(const sdk::PartitionView& view, std::span<const Pool> pools);

// Gives each member a number of partitions in proportion to its weight, which must be positive. A
// partition leaves an eligible owner only if that improves the proportions.
Owners apportion(const sdk::PartitionView& view, std::span<const Pool> pools,
                 std::span<const std::uint32_t> weights);

}  // namespace muster::pools
