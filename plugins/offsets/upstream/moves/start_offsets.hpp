// Gives a moving group's partitions that have no usable offset the one at which its next owner
// is to start. Muster commits it on the old side, in the name of a member. [pure]
#pragma once

#include <optional>
#include <string_view>

#include <muster/protocol/messages/unread_partitions.hpp>

#include "side_calls.hpp"

namespace muster::upstream_offsets {

using FetchedOffsets = protocol::OffsetFetchResponse::OffsetFetchResponseGroup;

// The partitions of the record that are to get an offset. The result points into the record.
protocol::UnreadPartitions wanted_starts(const protocol::GroupSide::Move& record);

// Asks the upstream for all of the group's offsets.
SideCall offsets_call(std::string_view group, bool require_stable);
std::optional<FetchedOffsets> read_offsets(const Reply& reply);

// Also drops the partitions that will get an offset from an open transaction.
protocol::UnreadPartitions without_committed(protocol::UnreadPartitions starts,
                                             const FetchedOffsets& offsets);
SideCall starts_call(std::string_view group, const protocol::UnreadPartitions& starts,
                     const Move& move);
// Such as "orders:1 at 10, orders:3 at 0". It names only the first ones.
std::string starts_text(const protocol::UnreadPartitions& starts);

}  // namespace muster::upstream_offsets
