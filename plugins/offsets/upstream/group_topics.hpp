// What a placeholder tells the upstream about its group: the topics that the members subscribe to,
// and all partitions of those topics. [shard]
#pragma once

#include <string_view>

#include <muster/protocol/types.hpp>
#include <muster/sdk/shard.hpp>

#include "state.hpp"

namespace muster::upstream_offsets {

// A facet cannot list a subscription, so a full search asks it about every topic of the cluster.
enum class Search : bool { published_only, full };

// Returns what should replace `published`. It is empty if none of the group's offsets may expire.
Topics topics_of(const sdk::ShardHost& shard, std::string_view group, const Topics& published,
                 Search search);

// The member's metadata in JoinGroup, and its assignment in SyncGroup. [pure]
protocol::Buffer encode_subscription(const Topics& topics);
protocol::Buffer encode_assignment(const Topics& topics, std::string_view protocol_name);
// Returns no topics for bytes that are not an assignment. [pure]
Topics decode_assignment(sdk::Bytes assignment);

}  // namespace muster::upstream_offsets
