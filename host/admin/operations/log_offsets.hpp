// Reads the offsets of partitions with ListOffsets.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"

#include <span>

namespace muster::host {

using PartitionOffsets = std::map<std::pair<std::string, std::int32_t>, Reading>;

// Leaves out the partitions that have no leader.
[[nodiscard]] Outcome<std::map<client::Address, TopicPartitions>> split_by_leader(
    Client& client, const TopicPartitions& partitions);

// Asks the leaders of the partitions that the connected broker does not lead.
[[nodiscard]] Outcome<PartitionOffsets> list_offsets(Client& client,
                                                     const TopicPartitions& partitions,
                                                     std::int64_t timestamp,
                                                     bool read_committed = false);

// Names each partition once.
[[nodiscard]] TopicPartitions partitions_in(std::span<OffsetRow* const> rows);
[[nodiscard]] Reading offset_of(const PartitionOffsets& offsets, const OffsetRow& row);

// Sets the rows' `end` and `start`. A partition's own error goes into its `end`.
[[nodiscard]] Outcome<void> read_log_ranges(Client& client, std::span<OffsetRow* const> rows);

}  // namespace muster::host
