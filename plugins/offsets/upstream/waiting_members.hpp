// The members that come while the placeholder does not yet keep direct members out. Each is told
// that it has joined and owns nothing, and later that it must join again. No group exists for them,
// and nothing is kept: a classic one is known by its member id, any other by its epoch. [shard]
#pragma once

#include <cstdint>
#include <optional>

#include "turn.hpp"

namespace muster::upstream_offsets {

// librdkafka takes the epoch's first byte for the end of the member id, so that must be zero.
inline constexpr std::int32_t waiting_epoch = 16'000'000;

// Returns nothing unless `member_id` is that of a waiting classic member. If a move has made it
// one, the result is its id on the old side.
std::optional<std::string_view> former_id(std::string_view member_id);

// True for a heartbeat whose sender is no waiting member. It reads only the start of the request.
bool is_ordinary_heartbeat(const sdk::Request& request);

// For a member that a move makes wait. Returns nothing if its protocol has no empty assignment.
std::optional<protocol::Buffer> make_wait(Turn& turn, const sdk::Request& request);

// For the members' APIs. Returns nothing if the request is to be handed on.
std::optional<protocol::Buffer> serve_waiting_member(Turn& turn, const sdk::Request& request);

}  // namespace muster::upstream_offsets
