// Reads the consumer protocol that classic members embed in JoinGroup and SyncGroup. A result views
// the bytes, and is empty if they cannot be read. Pure.
#pragma once

#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/reader.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

namespace muster::protocol {

// A version above `newest` is read as that one, as in Kafka, because versions only add fields.
template <class Message>
std::optional<Message> read_embedded(Bytes bytes, std::int16_t newest = Message::max_version) {
  Reader in(bytes);
  const std::int16_t version = in.read_int16();
  if (!in.ok() || version < Message::min_version) return std::nullopt;
  Message message;
  message.read(in, std::min(version, newest));
  return in.ok() ? std::optional(std::move(message)) : std::nullopt;
}

inline std::optional<ConsumerProtocolAssignment> read_assignment(Bytes bytes) {
  return read_embedded<ConsumerProtocolAssignment>(bytes);
}

inline std::optional<ConsumerProtocolSubscription> read_subscription(Bytes bytes) {
  return read_embedded<ConsumerProtocolSubscription>(bytes);
}

// Needs only the topics and the user data. Faust and kafka-go send no more under a higher version.
inline std::optional<ConsumerProtocolSubscription> read_any_subscription(Bytes bytes) {
  if (auto whole = read_subscription(bytes)) return whole;
  return read_embedded<ConsumerProtocolSubscription>(bytes, 0);
}

}  // namespace muster::protocol
