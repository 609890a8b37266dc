// Describes all best-balanced assignments of a group, whoever owns the partitions now.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <pools/flow.hpp>

#include <cstdint>
#include <span>
#include <vector>

#include "grouping.hpp"

namespace muster::spread {

using pools::Arc;
using pools::Flow;
using pools::forbidden;
using pools::Node;
using pools::none;
using pools::Range;

// How many partitions of one topic each member with this subscription gets.
struct Share {
  std::uint32_t subscription = 0;
  Range each;
};

// An assignment is within these ranges if and only if it minimizes, in this order, the sums of the
// squares of the partition counts by member, by member and topic, and by host. The ends of a range
// differ by at most one.
struct Bounds {
  std::vector<std::uint32_t> first_share;  // by topic, and one more
  std::vector<Share> shares;
  std::vector<Range> members;
  std::vector<Range> hosts;
  std::vector<std::int32_t> example_loads;  // by host, in one assignment within the ranges

  // Empty if the topic has no subscribers or no partitions.
  std::span<const Share> of_topic(std::uint32_t topic) const {
    return std::span(shares).subspan(first_share[topic],
                                     first_share[topic + 1] - first_share[topic]);
  }
};

Bounds find_bounds(const sdk::PartitionView& view, const Grouping& subscriptions,
                   const Grouping& hosts);

}  // namespace muster::spread
