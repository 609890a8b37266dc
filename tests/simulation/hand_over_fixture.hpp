// One simulated host with a manual clock, and members that a test moves request by request.
#pragma once

#include <gtest/gtest.h>

#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include "runtime/shard.hpp"
#include "sim_host.hpp"
#include "topics.hpp"

namespace muster::simulation::hand_over_test {

using host::ClosedBy;
using protocol::Error;

struct Client final : host::AnswerSink {
  void deliver(std::uint64_t /*slot*/, host::Answer answer) override {
    host::OwnedAnswer owned(std::move(answer));
    owned.join();
    response = std::move(owned.body);
  }

  std::uint64_t connection = 0;
  host::TouchedShards touched;
  host::ReplyTiming timing{.is_patient = true};
  host::Repeats repeats;
  bool was_repeated = false;
  std::optional<host::Buffer> response;
  std::string id;
  std::optional<std::string> instance;
  std::int32_t epoch = 0;
  std::int32_t interval_ms = 0;
};
using ClientPtr = std::shared_ptr<Client>;

class HandOver : public ::testing::Test {
 protected:
  void start(std::vector<host::ConfiguredValue> values = {}) {
    host.emplace(SimSettings{
        .shards = 1, .initial_delay_ms = 0, .values = std::move(values), .adapts_timing = true});
    topics.emplace(*host).put("apples", 4);
    pass(host::Disconnects::quiet_after_load_ms);
  }
  void pass(std::int64_t ms) {
    host->pass(ms);
    host->settle();
  }
  ClientPtr connect(std::string id = {}) {
    auto client = std::make_shared<Client>();
    client->connection = ++connections;
    client->id = std::move(id);
    return client;
  }
  void disconnect(const ClientPtr& client, ClosedBy by = ClosedBy::client) {
    host->dispatcher().disconnected(client->connection, std::exchange(client->touched, {}), by);
    client->connection = ++connections;
    client->repeats = {};
    host->settle();
  }
  template <class Message>
  void send(const ClientPtr& client, const Message& message, std::int16_t version) {
    host::Buffer body;
    protocol::encode(message, version, body);
    muster_request request{};
    request.struct_size = sizeof request;
    request.api_key = Message::api_key;
    request.version = version;
    request.body = host::to_abi(host::Bytes(body));
    request.id = ++host->request_ids;
    request.connection = client->connection;
    client->response.reset();
    const auto repeated = client->repeats.respond(request, client->timing, host->clock.now_ms);
    client->was_repeated = repeated.has_value();
    if (repeated) return client->deliver(0, {host::AnswerKind::body, *repeated, {}});
    const host::Repeats::Offer offer(client->repeats, request);
    host->dispatcher().dispatch(request, {client, 0, client->timing}, &client->touched);
    host->settle();
  }

  Error beat(const ClientPtr& client) {
    protocol::ConsumerGroupHeartbeatRequest message;
    message.group_id = "g";
    message.member_id = client->id;
    message.member_epoch = client->epoch;
    message.instance_id = client->instance;
    if (client->epoch == 0) {
      message.rebalance_timeout_ms = 300'000;
      message.subscribed_topic_names = {"apples"};
      message.topic_partitions.emplace();
    }
    send(client, message, 1);
    const auto response =
        protocol::decode<protocol::ConsumerGroupHeartbeatResponse>(client->response.value(), 1)
            .value();
    if (response.error_code == 0) client->epoch = response.member_epoch;
    client->interval_ms = response.heartbeat_interval_ms;
    return static_cast<Error>(response.error_code);
  }
  ClientPtr join(std::string id, std::optional<std::string> instance = {}) {
    pass(1000);
    ClientPtr client = connect(std::move(id));
    client->instance = std::move(instance);
    EXPECT_EQ(beat(client), Error::none);
    return client;
  }

  void send_classic_join(const ClientPtr& client) {
    protocol::JoinGroupRequest message;
    message.group_id = "g";
    message.member_id = client->id;
    message.session_timeout_ms = message.rebalance_timeout_ms = 45'000;
    protocol::ConsumerProtocolSubscription subscription;
    subscription.topics = {"apples"};
    host::Buffer metadata{0, 0};  // the version
    protocol::encode(subscription, 0, metadata);
    message.protocol_type = protocol_type;
    message.protocols.push_back({"range", metadata});
    send(client, message, 3);
  }
  void sync(const ClientPtr& client) {
    const auto joined =
        protocol::decode<protocol::JoinGroupResponse>(client->response.value(), 3).value();
    client->id = joined.member_id;
    client->epoch = joined.generation_id;
    protocol::SyncGroupRequest message;
    message.group_id = "g";
    message.member_id = client->id;
    message.generation_id = client->epoch;
    send(client, message, 1);
  }
  // Returns the members of a stable classic group.
  std::vector<ClientPtr> classic_group(std::size_t size) {
    std::vector<ClientPtr> members;
    while (members.size() < size) {
      send_classic_join(members.emplace_back(connect()));
      for (std::size_t i = 0; i + 1 < members.size(); ++i) send_classic_join(members[i]);
      for (const ClientPtr& member : members) sync(member);
    }
    return members;
  }
  void send_classic_beat(const ClientPtr& client, std::uint16_t hold_ms = 2900) {
    protocol::HeartbeatRequest message;
    message.group_id = "g";
    message.member_id = client->id;
    message.generation_id = client->epoch;
    client->timing.hold_ms = hold_ms;
    send(client, message, 1);
    client->timing.hold_ms = 0;
  }
  static std::optional<Error> classic_result(const ClientPtr& client) {
    if (!client->response) return std::nullopt;
    return static_cast<Error>(
        protocol::decode<protocol::HeartbeatResponse>(*client->response, 1).value().error_code);
  }

  std::optional<SimHost> host;
  std::optional<Topics> topics;
  std::uint64_t connections = 0;
  std::string_view protocol_type = "other";
};

}  // namespace muster::simulation::hand_over_test
