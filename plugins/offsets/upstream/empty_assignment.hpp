// What tells a classic member that it owns nothing, in its own protocol's format. [pure]
#pragma once

#include <optional>
#include <string_view>

#include <muster/protocol/types.hpp>

namespace muster::upstream_offsets {

// The id of the leader that a waiting member is told of. No member has it.
inline constexpr std::string_view waiting_leader = "muster";

// One of the protocols that a JoinGroup offers.
struct OfferedProtocol {
  std::string_view type;
  std::string_view name;
  protocol::Bytes metadata;
};

// Returns nothing unless the protocol is a stock assignor's, Kafka Streams' or Kafka Connect's.
std::optional<protocol::Buffer> empty_assignment(const OfferedProtocol& offered);

}  // namespace muster::upstream_offsets
