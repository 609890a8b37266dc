// Classic members that prefer the client-side assignor `range` may join topics by partition number.
// This keeps such partitions together by default, and notices when an assignor does not. [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include <string>
#include <string_view>

#include "context.hpp"

namespace muster::consumer {

// Whether such members get the server's `range`: the server assigns for the group, and the operator
// has not replaced the default assignor, which is the `first` of the host's list.
bool follows_range_preference(const Context& context, std::string_view group_id,
                              std::string_view first);

// Returns a warning if the assignment separates partitions that `range` keeps together: those with
// one number in topics that have the same subscribers and the same partition count.
std::string split_pairs_warning(const sdk::PartitionAssignment& assignment,
                                std::string_view called = "this assignment");

}  // namespace muster::consumer
