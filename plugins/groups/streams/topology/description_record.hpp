// The record of a topology's description (KIP-1331), Muster's own: type 0x3020 and the group id as
// a Kafka string; version 0, and StreamsGroupTopologyDescriptionUpdate v0 without group and member.
// Values, any thread.
#pragma once

#include <muster/protocol/messages/streams_group_topology_description_update_request.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::streams {

using DescriptionUpdate = protocol::StreamsGroupTopologyDescriptionUpdateRequest;

inline constexpr std::int16_t description_type = 0x3020;

protocol::Buffer description_key(std::string_view group);
// Nothing: not such a key.
std::optional<std::string_view> group_of_description(protocol::Bytes key);

protocol::Buffer description_value(const DescriptionUpdate& update);
// Nothing: it cannot be read. Views into the value.
std::optional<DescriptionUpdate> read_description(protocol::Bytes value);

}  // namespace muster::streams
