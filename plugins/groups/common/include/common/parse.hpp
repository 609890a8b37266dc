// A request's body as a message. Any thread.
#pragma once

#include <muster/protocol/codec.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/request.hpp>
#include <muster/sdk/shard.hpp>

#include <string>
#include <utility>

namespace muster::groups {

// Throws Failure(MUSTER_INVALID_ARGUMENT) for a body that cannot be read. Views into the body.
template <class Message>
Message parse(const sdk::Request& request) {
  auto message = protocol::decode<Message>(protocol::Bytes(request.body()), request.version());
  if (!message) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, std::string(message.error().what));
  return *std::move(message);
}

// The response to a call, in one piece.
inline protocol::Buffer joined_body(const sdk::Reply& reply) {
  protocol::Buffer body;
  for (const sdk::Bytes part : reply.parts()) body.insert(body.end(), part.begin(), part.end());
  return body;
}

}  // namespace muster::groups
