// Reads the offsets of partitions with ListOffsets.
#pragma once

#include "admin/inspect/client.hpp"
#include "runtime/lag.hpp"

namespace muster::host {

// The offset of each partition, or the error's name instead of it.
using PartitionOffsets =
    std::map<std::pair<std::string, std::int32_t>, std::expected<std::int64_t, std::string>>;

// Asks the leaders of the partitions that the connected broker does not lead.
[[nodiscard]] Outcome<PartitionOffsets> list_offsets(Client& client,
                                                     const TopicPartitions& partitions,
                                                     std::int64_t timestamp);

}  // namespace muster::host
