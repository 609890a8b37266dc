// Stored share partitions of topics that are gone. [shard]
#pragma once

#include <muster/sdk/decision.hpp>

#include <common/topic_partitions.hpp>
#include <span>

#include "state/state_context.hpp"

namespace muster::share {

// All of them go, whatever group they are of: a topic's id never comes again.
void delete_topics(const StateContext& context, std::span<const groups::TopicId> topics,
                   sdk::Decision& decision);

}  // namespace muster::share
