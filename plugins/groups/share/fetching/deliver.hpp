// What calls bring: records to a fetch that waits, offsets to share partitions. [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <cstdint>

#include "fetching/delivery_step.hpp"

namespace muster::share {

// Those who wait for the partition hear of it when their time is up, or with other records.
void fail_waiting(DeliveryStep& step, const TopicPartition& id, protocol::Error error);
// The log has lost what was to be read: delivery goes on where it begins now.
void ask_for_log_start(DeliveryStep& step, std::span<const TopicPartition> ids,
                       std::string_view client_id);

// token: is_delivery_call.
void on_delivery_reply(const DeliveryContext& context, std::uint64_t token, const sdk::Reply& reply,
                       sdk::Decision& decision);

}  // namespace muster::share
