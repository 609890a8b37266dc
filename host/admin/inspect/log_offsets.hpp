// Reads the offsets of partitions with ListOffsets.
#pragma once

#include "admin/inspect/client.hpp"
#include "admin/inspect/descriptions.hpp"

namespace muster::host {

using PartitionOffsets = std::map<std::pair<std::string, std::int32_t>, Reading>;

// Leaves out the partitions that have no leader.
[[nodiscard]] Outcome<std::map<client::Address, TopicPartitions>> split_by_leader(
    Client& client, const TopicPartitions& partitions);

// Asks the leaders of the partitions that the connected broker does not lead.
[[nodiscard]] Outcome<PartitionOffsets> list_offsets(Client& client,
                                                     const TopicPartitions& partitions,
                                                     std::int64_t timestamp);

}  // namespace muster::host
