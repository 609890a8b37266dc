// An application that runs with `range` may join topics by partition number. The partitions with
// one number form pairs, in topics that have the same subscribers and the same count, other than 1.
// Until the group config co.partitioned says whether it does, no other assignor may split them.
// [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include <span>
#include <string>
#include <string_view>

#include "context.hpp"

namespace muster::consumer {

// Whether classic members that prefer `range` get the server's `range`: the server assigns for the
// group, and the operator has not replaced the default assignor, which is the `first` of the host's
// list.
bool follows_range_preference(const Context& context, std::string_view group_id,
                              std::string_view first);

bool is_range(const groups::Provenance& assignor);
// Whether members ask for `range`, or the target was made under a PairRule.
bool may_rely_on_range(const Group& group);
// Whether the group's last assignor was free to split pairs, with no config that says so.
bool may_go_on_splitting(const Context& context, std::string_view group_id, const Group& group);

// Says that the assignment splits pairs, or one of its outlook does, and what to decide. It is
// empty if none does.
std::string split_pairs_warning(const sdk::PartitionAssignment& assignment,
                                std::span<const muster_outlook> outlook);

}  // namespace muster::consumer
