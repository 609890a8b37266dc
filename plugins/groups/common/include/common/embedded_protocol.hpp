// The consumer protocol that classic members embed in JoinGroup and SyncGroup, as bytes that start
// with a version. Pure, any thread.
#pragma once

#include <muster/protocol/consumer_protocol.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::groups {

using protocol::read_assignment;
using protocol::read_subscription;

// Whether client libraries ship an assignor of this name. None of those needs user data back.
bool is_stock_assignor(std::string_view name);
// In librdkafka and sarama these put user data into assignments, but it only repeats an assignment.
bool is_sticky_assignor(std::string_view name);

// Like read_subscription(), but also accepts, unlike Kafka, the fields of version 0 under a higher
// version, which kafka-go sends.
std::optional<protocol::ConsumerProtocolSubscription> read_subscription_leniently(
    protocol::Bytes bytes);

protocol::Buffer encode_subscription(const protocol::ConsumerProtocolSubscription& subscription,
                                     std::int16_t version);
// Uses the version of the member's own subscription, so that the member can read it.
protocol::Buffer encode_assignment(const protocol::ConsumerProtocolAssignment& assignment,
                                   protocol::Bytes subscription);

}  // namespace muster::groups
