// The response to a call as one buffer.
#pragma once

#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <vector>

namespace muster::sdk {

// Copies the parts of the reply. The result is empty if no response came.
inline std::vector<std::uint8_t> body_of(const Reply& reply) {
  std::vector<std::uint8_t> body;
  if (reply.kafka_error() != 0) return body;
  for (const Bytes part : reply.parts()) body.insert(body.end(), part.begin(), part.end());
  return body;
}

}  // namespace muster::sdk
