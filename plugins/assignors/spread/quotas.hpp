// Chooses, within the bounds, how many partitions of each topic each member gets.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <racks/view_racks.hpp>

#include <cstdint>
#include <functional>
#include <span>

#include "bounds.hpp"
#include "grouping.hpp"

namespace muster::spread {

struct Problem {
  const sdk::PartitionView& view;
  std::span<const std::uint32_t> owners;  // by partition: what moves are counted from
  const Grouping& subscriptions;
  const Grouping& hosts;
  const Bounds& bounds;
  // What each topic is spread over. Without `racks`, these are the hosts, largest first, and each
  // should get a part in proportion to its subscribers. Otherwise they are the racks and then the
  // members without one, and each should get no more partitions than it has replicas of.
  const Grouping& zones;
  racks::ViewRacks* racks;
};

// Gets the members that have a part in the topic, each once, and their positive quotas. Both
// are empty if all of the topic's partitions stay with their owners.
using QuotaSink = std::function<void(std::uint32_t topic, std::span<const std::uint32_t> members,
                                     std::span<const std::uint32_t> quotas)>;

// The quotas miss the zones' parts by as few partitions as possible, and then need the fewest
// moves. Calls `sink` for each topic that has partitions and subscribers.
void find_quotas(const Problem& problem, const QuotaSink& sink);

}  // namespace muster::spread
