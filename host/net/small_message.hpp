// Decodes a message on a connection's thread, where a large one would delay other clients. [pure]
#pragma once

#include "runtime/bytes.hpp"

#include <muster/protocol/codec.hpp>

#include <optional>

namespace muster::host {

// Returns nothing if the message is large, malformed or of an unknown version.
template <class Message>
std::optional<Message> decode_small(Bytes body, std::int16_t version) {
  constexpr std::size_t bytes_max = 32'768;
  if (version < Message::min_version || version > Message::max_version || body.size() > bytes_max) {
    return std::nullopt;
  }
  auto message = protocol::decode<Message>(body, version);
  if (!message) return std::nullopt;
  return std::move(*message);
}

}  // namespace muster::host
