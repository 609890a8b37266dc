// Reads the offsets of partitions with ListOffsets.
#pragma once

#include "admin/inspect/client.hpp"

#include <map>
#include <string>
#include <vector>

namespace muster::host {

// Partitions of topics by name, and an offset of each, or the error's name instead of it.
using TopicPartitions = std::map<std::string, std::vector<std::int32_t>>;
using PartitionOffsets =
    std::map<std::pair<std::string, std::int32_t>, std::expected<std::int64_t, std::string>>;

inline constexpr std::int64_t earliest_timestamp = -2;
inline constexpr std::int64_t latest_timestamp = -1;
// Asks the leaders of the partitions that the connected broker does not lead.
[[nodiscard]] Outcome<PartitionOffsets> list_offsets(Client& client,
                                                     const TopicPartitions& partitions,
                                                     std::int64_t timestamp);

}  // namespace muster::host
