// Errors for a KIP-848 client that does not join again after UNKNOWN_MEMBER_ID, which steering,
// moves and restores send to healthy members. See docs/decisions/what-clients-survive.md. [pure]
#pragma once

#include "runtime/bytes.hpp"

#include <cstdint>
#include <optional>

namespace muster::host {

// Returns the response with FENCED_MEMBER_EPOCH in place of that error if it is a heartbeat's, and
// with STALE_MEMBER_EPOCH if it is a commit's. Returns nothing if the response can stay as it is.
std::optional<Buffer> with_epoch_errors(std::int16_t api_key, std::int16_t version, Bytes body);

}  // namespace muster::host
