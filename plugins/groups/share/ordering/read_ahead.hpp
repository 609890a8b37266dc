// Reads the log for ordered partitions and has workers split its batches. A read serves all members
// of the group, and outlasts the fetch that caused it. [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

#include "fetching/delivery_step.hpp"

namespace muster::share {

inline constexpr std::string_view split_work = "work/split";

// Starts what is due for these partitions, each of which has a KeyOrder.
void read_ahead(DeliveryStep& step, std::vector<TopicPartition> ids);
void take_read_ahead(DeliveryStep& step, std::uint64_t token, const sdk::Reply& reply);

// The three parts of `split_work`. The second runs on a worker.
protocol::Buffer split_input(const DeliveryContext& context, const sdk::Task& task);
protocol::Buffer run_split(protocol::Bytes input);
void take_split(const DeliveryContext& context, const sdk::Task& task,
                const sdk::TaskResult& result, sdk::Decision& decision);

}  // namespace muster::share
