// Giving partitions their share-partition state. In Kafka that is another coordinator's, and asked
// for after the answer; here it is the shard's own, and a step of its own, so that clients see what
// they see there: first the epoch without partitions, then the next epoch with them. [shard]
#pragma once

#include <span>
#include <string_view>

#include "draft.hpp"

namespace muster::share {

// Whether every partition of every topic that the group subscribes has its state.
bool is_settled(const Context& context, const Group& group);

// Writes down which partitions of these topics are to get state and have the shard come back for
// them. names: subscribed once the draft's records are replayed.
void ask_for_state(Draft& draft, std::span<const std::string_view> names);

// The shard has come back: they get state. What cannot be given to one of them is given to none,
// and the heartbeats ask again.
void give_state(Draft& draft, sdk::Decision& decision);

// Topics that are gone take what is known of their state along.
bool knows_any(const Group& group, std::span<const groups::TopicId> topics);
void forget_topics(Draft& draft, std::span<const groups::TopicId> topics);

}  // namespace muster::share
