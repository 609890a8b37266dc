// Topics that are deleted while share partitions of them are held. [shard]
#pragma once

#include <common/topic_partitions.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <span>

#include "fetching/delivery_context.hpp"

namespace muster::share {

// Sessions keep naming them: their members hear that the topic is unknown.
void drop_gone_topics(const DeliveryContext& context, std::span<const groups::TopicId> topics,
                      sdk::Decision& decision);

}  // namespace muster::share
