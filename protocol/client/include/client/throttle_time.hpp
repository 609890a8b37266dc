// Reads the throttle time of any API's response.
#pragma once

#include <chrono>
#include <cstdint>

#include <muster/protocol/types.hpp>

namespace muster::client {

// Zero if the response has no such field, or is malformed before it.
[[nodiscard]] std::chrono::milliseconds throttle_time(std::int16_t api_key, std::int16_t version,
                                                      protocol::Bytes body);

}  // namespace muster::client
