// Where no partition has an owner, correcting a good guess is faster than solving from nothing.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <cstdint>
#include <vector>

#include "bounds.hpp"
#include "grouping.hpp"

namespace muster::spread {

// Returns an owner or `none` for each partition, for a group whose members all subscribe to all
// topics. The guess needs no correction for most groups.
std::vector<std::uint32_t> first_guess(const sdk::PartitionView& view, const Grouping& hosts,
                                       const Bounds& bounds);

}  // namespace muster::spread
