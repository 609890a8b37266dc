// Decides by its topology whether an instance joins a group, waits outside or is refused, and
// responds to those that wait. topology/switching.hpp ends their wait. [shard]
#pragma once

#include <muster/sdk/request.hpp>

#include <cstdint>
#include <expected>
#include <optional>

#include "draft.hpp"
#include "refusal.hpp"

namespace muster::streams {

enum class Admission : std::uint8_t {
  joins,
  replaces,  // it joins, and its topology becomes the group's
  answered,  // the response is in `body`, and the draft is complete
};

// For a join that has passed the checks of its member and instance id.
std::expected<Admission, Refusal> admit(Draft& draft, const sdk::Request& request,
                                        const HeartbeatRequest& heartbeat, protocol::Buffer& body);

// For any other heartbeat of an instance that waits.
void answer_instance(Draft& draft, const sdk::Request& request, const HeartbeatRequest& heartbeat,
                     protocol::Buffer& body);

}  // namespace muster::streams
