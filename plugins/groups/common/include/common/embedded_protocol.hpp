// The consumer protocol that classic members embed in JoinGroup and SyncGroup, as bytes that start
// with a version. Pure, any thread.
#pragma once

#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>

#include <cstdint>
#include <optional>

namespace muster::groups {

// A newer version than the newest known is read as that one, as in Kafka: it only adds fields.
// Nothing: not readable. Views into the bytes.
std::optional<protocol::ConsumerProtocolSubscription> read_subscription(protocol::Bytes bytes);
std::optional<protocol::ConsumerProtocolAssignment> read_assignment(protocol::Bytes bytes);

protocol::Buffer encode_subscription(const protocol::ConsumerProtocolSubscription& subscription,
                                     std::int16_t version);
// Uses the version of the member's own subscription, so that the member can read it.
protocol::Buffer encode_assignment(const protocol::ConsumerProtocolAssignment& assignment,
                                   protocol::Bytes subscription);

}  // namespace muster::groups
