// Brings the records that a group has given up to its dead-letter topic: what is ARCHIVING when the
// decision that made it so is durable is sent, and is ARCHIVED once it is there. After a failure it
// stays ARCHIVING and is tried again, for as long as the group has a dead-letter topic.
// One call at a time for a share partition; what is given up meanwhile goes with the next one.
// [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <span>

#include "dead_letters/outboxes.hpp"
#include "fetching/delivery_keys.hpp"
#include "fetching/delivery_step.hpp"

namespace muster::share {

// As one of its last effects, the decision that writes them ARCHIVING.
void give_up(DeliveryStep& step, const TopicPartition& id, std::span<const DeadLetters> letters);

// What was on its way when the shard was lost is sent again.
void resume_letters(const StoredStates& stored, sdk::Decision& decision);

// Ends the pauses of the group's letters, since a new config may let them go.
void retry_letters(DeliveryStep& step);

// The next try, or the next letters.
void on_letter_timer(const DeliveryContext& context, const PartitionTimer& timer,
                     sdk::Decision& decision);
// token: is_letter_call.
void on_letter_reply(const DeliveryContext& context, std::uint64_t token, const sdk::Reply& reply,
                     sdk::Decision& decision);

}  // namespace muster::share
