// The life of a relayed connection: connecting, pipelining, back-pressure, keep-alives and its end.
#include "relay_fixture.hpp"

#include <random>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/produce_request.hpp>

namespace muster::gateway::link_test {

namespace api = protocol::api;
using protocol::Buffer;

// Version 4 of Fetch and version 1 of ListOffsets are relayed without a look at their bodies.
class RelayLink : public RelayFixture {
 protected:
  Outcome& fetch() { return send(api::fetch, 4, Buffer{1}); }
  Outcome& list_offsets(const Buffer& body = {2}) { return send(api::list_offsets, 1, body); }
  Outcome& produce(std::int16_t acks, std::size_t bytes, std::int16_t version = 9) {
    const Buffer records(bytes, 'r');
    protocol::ProduceRequest request{.transactional_id = "tx", .acks = acks};
    request.topic_data.push_back({.name = "t", .partition_data = {{0, protocol::Bytes(records)}}});
    return send(request, version);
  }
  BrokerEnd connected() {
    list_offsets();
    BrokerEnd end(host, broker);
    end.respond(end.receive(), Buffer{3});
    return end;
  }
};

TEST(RelayedApis, EndAtKafkasVersionsAndLeaveOutGroupsAndShareState) {
  std::vector<std::int16_t> left_out;
  for (const protocol::ApiInfo& info : protocol::all_apis()) {
    const muster_api_claim* const claim = relayed_api(info.key);
    if (claim == nullptr || claim->max < info.min_version) {
      left_out.push_back(info.key);
      continue;
    }
    EXPECT_EQ(std::tuple(claim->min, claim->max, claim->first_flexible),
              std::tuple(0, info.max_version, info.first_flexible_version))
        << info.name;
  }
  EXPECT_EQ(left_out,
            (std::vector<std::int16_t>{8,  9,  11, 12, 13, 14, 15, 16, 28, 42, 47, 68, 69, 76,
                                       77, 78, 79, 83, 84, 85, 86, 87, 88, 89, 90, 91, 92, 93}));
  // A broker offers these only if it has a receiver for them.
  const std::array telemetry{api::get_telemetry_subscriptions, api::push_telemetry};
  for (const std::int16_t key : telemetry) EXPECT_NE(relayed_api(key), nullptr);
  const std::array in_zookeeper{api::offset_commit, api::offset_fetch};
  for (const std::int16_t key : in_zookeeper) EXPECT_EQ(relayed_api(key)->max, 0);
  EXPECT_EQ(std::size(relayed_apis) + left_out.size(),
            protocol::all_apis().size() + telemetry.size() + in_zookeeper.size());
}

TEST(RelayedApis, NewerVersionsAndApisAreListedButNotThoseBetweenBrokers) {
  struct Offer {
    std::int16_t api_key;
    std::int16_t max_version;
  };
  std::vector<Offer> offered{{api::produce, 13}, {4, 7}, {api::push_telemetry, 0}};
  EXPECT_EQ(unknown_versions(offered), "");
  offered.insert(offered.end(), {{api::fetch, 19}, {api::join_group, 10}, {10000, 0}});
  EXPECT_EQ(unknown_versions(offered),
            "Fetch above version 18, JoinGroup above version 9, API 10000");
}

TEST_F(RelayLink, AnApiThatIsNotRelayedClosesTheConnection) {
  EXPECT_EQ(send(api::read_share_group_state, 0, Buffer{}).kind, Kind::closed);
  EXPECT_EQ(host.open_watches(), 0U);
}

TEST_F(RelayLink, RequestsKeepTheirClientIdEvenIfItIsNull) {
  list_offsets();
  next.client_id = {nullptr, 0};
  list_offsets();
  BrokerEnd end(host, broker);
  EXPECT_EQ(end.receive().client_id, "app");
  EXPECT_EQ(end.receive().client_id, std::nullopt);
}

TEST_F(RelayLink, PipelinedMessagesOfAnySizeArriveWholeHoweverTheyAreCut) {
  std::mt19937 random(1);
  const auto noise = [&] {
    Buffer bytes(random() % (std::size_t{1} << (random() % 18)));
    for (std::uint8_t& byte : bytes) byte = static_cast<std::uint8_t>(random());
    return bytes;
  };
  BrokerEnd end = connected();
  for (int round = 0; round < 20; ++round) {
    std::vector<std::pair<Outcome*, Buffer>> sent;
    for (int i = 0; i < 10; ++i) {
      const Buffer body = noise();
      sent.emplace_back(&list_offsets(body), body);
    }
    Buffer responses;
    for (auto& [outcome, body] : sent) {
      const auto request = end.receive();
      ASSERT_EQ(request.body, body);
      body = noise();
      std::ranges::copy(BrokerEnd::frame(request, body), std::back_inserter(responses));
    }
    for (protocol::Bytes rest(responses); !rest.empty();) {
      const std::size_t cut =
          std::min(rest.size(), 1 + random() % (std::size_t{1} << (random() % 16)));
      end.write(rest.first(cut));
      rest = rest.subspan(cut);
    }
    for (const auto& [outcome, body] : sent) {
      ASSERT_EQ(finished(*outcome), Kind::body);
      ASSERT_EQ(outcome->body, body);
      outcome->lent.reset();
    }
  }
}

TEST_F(RelayLink, AProduceWithoutAcksGetsNoResponseAndTheNextRequestGetsItsOwn) {
  BrokerEnd end = connected();
  for (const std::int16_t version : std::array<std::int16_t, 3>{3, 9, 13}) {
    EXPECT_EQ(produce(0, 10, version).kind, Kind::none);
    EXPECT_EQ(end.receive().version, version);
  }
  EXPECT_EQ(send(api::produce, 2, Buffer{0, 0, 9}).kind, Kind::none);
  end.receive();
  const Outcome& acknowledged = produce(-1, 10);
  end.respond(end.receive(), Buffer{7});
  EXPECT_EQ(finished(acknowledged), Kind::body);
  EXPECT_EQ(acknowledged.body, Buffer{7});
}

TEST_F(RelayLink, AProduceWithoutAcksCountsAsUnansweredUntilAStalledBrokerHasTakenIt) {
  BrokerEnd end = connected();
  const Outcome& large = produce(0, 32 << 20);
  const Outcome& small = produce(0, 1);
  host.settle();
  EXPECT_EQ(large.kind, Kind::open);
  EXPECT_EQ(small.kind, Kind::open);
  EXPECT_GT(end.receive().body.size(), 32U << 20);
  EXPECT_LT(end.receive().body.size(), 100U);
  EXPECT_EQ(large.kind, Kind::none);
  EXPECT_EQ(small.kind, Kind::none);
}

TEST_F(RelayLink, LargeRequestsFromAnotherThreadArriveWholeAndInOrder) {
  BrokerEnd end = connected();
  Buffer body(32 << 20);
  for (std::size_t at = 0; at < body.size(); ++at) body[at] = static_cast<std::uint8_t>(at % 251);
  host.on_another_thread = true;
  send(api::alter_configs, 0, body);
  send(api::alter_configs, 0, body);
  send(api::alter_configs, 0, Buffer{4});
  EXPECT_TRUE(end.receive().body == body);
  EXPECT_TRUE(end.receive().body == body);
  EXPECT_EQ(end.receive().body, Buffer{4});
}

TEST_F(RelayLink, ABrokerThatTakesNothingForAMinuteIsDisconnected) {
  const BrokerEnd end = connected();
  const Outcome& stuck = produce(1, 32 << 20);
  // The kernel's buffers may take a little more at first.
  for (int minute = 0; minute < 10 && stuck.kind == Kind::open; ++minute) host.advance(60'000);
  EXPECT_EQ(stuck.kind, Kind::closed);
}

TEST_F(RelayLink, TheBrokerIsNotReadWhileTheClientHasALargeResponseToTake) {
  BrokerEnd end = connected();
  Outcome& first = fetch();
  const Outcome& second = fetch();
  end.respond(end.receive(), Buffer(2 << 20));
  ASSERT_EQ(finished(first), Kind::body);
  ASSERT_NE(first.lent, nullptr);
  end.respond(end.receive(), Buffer{1});
  host.advance(600'000);
  EXPECT_EQ(second.kind, Kind::open);
  first.lent.reset();
  EXPECT_EQ(finished(second), Kind::body);
}

// The host keeps the large response until it has the one for the earlier request.
TEST_F(RelayLink, AnOvertakenRequestFromAnotherThreadIsReadDespiteBackPressure) {
  BrokerEnd end = connected();
  next.id += 10;
  const Outcome& later = fetch();
  end.respond(end.receive(), Buffer(2 << 20));
  ASSERT_EQ(finished(later), Kind::body);
  next.id -= 5;
  host.on_another_thread = true;
  const Outcome& earlier = send(api::alter_configs, 0, Buffer{4});
  const auto request = end.receive();
  EXPECT_EQ(request.body, Buffer{4});
  end.respond(request, Buffer{5});
  EXPECT_EQ(finished(earlier), Kind::body);
}

TEST_F(RelayLink, ALentResponseOutlivesTheRelay) {
  BrokerEnd end = connected();
  Outcome& lent = fetch();
  const Outcome& unanswered = fetch();
  end.respond(end.receive(), Buffer(1 << 20));
  ASSERT_EQ(finished(lent), Kind::body);
  relay.reset();
  lent.lent.reset();
  EXPECT_EQ(unanswered.kind, Kind::closed);
  EXPECT_EQ(host.open_watches(), 0U);
}

TEST_F(RelayLink, EachClientConnectsToTheNodeOfItsPort) {
  const FakeBroker other;
  other.listen();
  upstream.nodes[1001] = other.address(1001);
  list_offsets({0});
  next.connection = 2;
  next.node = 1001;
  list_offsets({1});
  EXPECT_EQ(BrokerEnd(host, other).receive().body, Buffer{1});
  EXPECT_EQ(BrokerEnd(host, broker).receive().body, Buffer{0});
}

TEST_F(RelayLink, TheBootstrapPortTriesTheNextAddressAndTheNextBroker) {
  const FakeBroker down;
  upstream.nodes[0] = down.address(0);
  upstream.nodes[1] = broker.address(1);
  auto& endpoints = upstream.nodes[1]->resolved;
  endpoints.insert(endpoints.begin(), down.address(0)->resolved.front());
  next.node = MUSTER_NO_NODE;
  connected();
  EXPECT_EQ(outcomes.back().kind, Kind::body);
  EXPECT_EQ(upstream.failures.size(), 1U);
  EXPECT_TRUE(upstream.failures.contains(0));
}

TEST_F(RelayLink, ThePortOfANodeThatIsDownClosesConnectionsInsteadOfUsingAnotherNode) {
  const FakeBroker down;
  upstream.nodes[1] = down.address(1);
  next.node = 1;
  EXPECT_EQ(finished(list_offsets()), Kind::closed);
  EXPECT_TRUE(upstream.failures.contains(1));
  EXPECT_LT(broker.accept().get(), 0);
}

TEST_F(RelayLink, AHostWithPeersWaitsForARefusingNodeAsForASilentOne) {
  const FakeBroker refusing, dropped, returning;
  upstream.peers = true;
  upstream.nodes = {{1, refusing.address(1)}, {2, dropped.address(2)}, {3, returning.address(3)}};
  const auto client_of = [&](std::int32_t node) -> const Outcome& {
    next.connection = static_cast<std::uint64_t>(next.node = node);
    return list_offsets({7});
  };
  const auto pass = [&](int quarters) {
    for (host.settle(); quarters-- > 0; host.settle()) host.advance(250);
  };
  const Outcome &of_refusing = client_of(1), &of_dropped = client_of(2);
  client_of(3);
  pass(4);
  EXPECT_EQ(of_dropped.kind, Kind::open);
  upstream.liveness[2] = client::Liveness::dropped;
  returning.listen();
  pass(1);
  EXPECT_EQ(of_dropped.kind, Kind::closed);
  EXPECT_EQ(BrokerEnd(host, returning).receive().body, Buffer{7});
  pass(10);
  EXPECT_EQ(of_refusing.kind, Kind::open);
  pass(1);
  EXPECT_EQ(of_refusing.kind, Kind::closed);
}

TEST_F(RelayLink, AConnectTimesOut) {
  // Linux drops SYN packets once the queue of a listening socket is full.
  const FakeBroker full;
  full.listen(0);
  upstream.nodes[0] = full.address(0);
  list_offsets();
  host.settle();
  next.connection = 2;
  const Outcome& dropped = list_offsets();
  host.advance(3'999);
  EXPECT_EQ(dropped.kind, Kind::open);
  host.advance(1);
  EXPECT_EQ(dropped.kind, Kind::closed);
  EXPECT_TRUE(upstream.failures[0].ends_with("timed out"));
}

TEST_F(RelayLink, AnUnknownNodeIsWaitedForBriefly) {
  next.node = 5;
  list_offsets();
  next.connection = 2;
  next.node = 6;
  const Outcome& unknown = list_offsets();
  upstream.nodes[5] = broker.address(5);
  for (int step = 0; step < 40; ++step) host.advance(50);
  EXPECT_EQ(BrokerEnd(host, broker).receive().api_key, api::list_offsets);
  EXPECT_EQ(unknown.kind, Kind::closed);
}

TEST_F(RelayLink, AnIdleClientIsClosedWithItsUpstreamConnectionAndNeverGetsASecondOne) {
  connected().close();
  EXPECT_TRUE(client_was_closed());
  EXPECT_EQ(list_offsets().kind, Kind::closed);
  host.settle();
  EXPECT_LT(broker.accept().get(), 0);
}

TEST_F(RelayLink, AClientThatLeavesClosesItsUpstreamConnectionDespiteALongPoll) {
  BrokerEnd end = connected();
  const Outcome& poll = fetch();
  end.receive();
  relay->gone(1);
  EXPECT_TRUE(end.is_closed());
  EXPECT_EQ(poll.kind, Kind::body);  // A host that stops reports its clients as gone too.
  EXPECT_EQ(host.open_watches(), 0U);
}

TEST_F(RelayLink, WhatAClientProducedBeforeItLeftStillReachesTheBroker) {
  produce(0, 10);
  relay->gone(1);
  BrokerEnd end(host, broker);
  EXPECT_EQ(end.receive().api_key, api::produce);
  EXPECT_TRUE(end.is_closed());
}

TEST_F(RelayLink, ResponsesAreAwaitedForFiveSecondsAtShutdown) {
  BrokerEnd end = connected();
  const Outcome& quick = produce(1, 10);
  const Outcome& slow = produce(1, 10);
  relay->gone(1);
  host.advance(4'999);
  end.respond(end.receive(), Buffer{1});
  EXPECT_EQ(finished(quick), Kind::body);
  host.advance(1);
  EXPECT_EQ(slow.kind, Kind::closed);
}

TEST_F(RelayLink, AConfigRequestThatComesAfterItsClientLeftLeavesNoConnectionBehind) {
  relay->gone(1);
  send(api::alter_configs, 0, Buffer{4});
  BrokerEnd end(host, broker);
  end.respond(end.receive(), Buffer{5});
  host.advance(60'000);
  EXPECT_TRUE(end.is_closed());
  EXPECT_TRUE(host.closed_connections.empty());
}

TEST_F(RelayLink, EachIdleMinuteRepeatsTheClientsApiVersionsRequest) {
  send(protocol::ApiVersionsRequest{"some-client", "1.0"}, 3);
  BrokerEnd end(host, broker);
  const auto original = end.receive();
  end.respond(original, Buffer{0, 0});
  for (int minute = 0; minute < 11; ++minute) {
    host.advance(59'999);
    ASSERT_TRUE(end.is_quiet());
    host.advance(1);
    const auto repeated = end.receive();
    ASSERT_EQ(std::tie(repeated.api_key, repeated.version, repeated.body),
              std::tie(original.api_key, original.version, original.body));
    end.respond(repeated, Buffer{0, 0});
  }
  EXPECT_TRUE(host.closed_connections.empty());
  host.advance(60'000);
  const auto keep_alive = end.receive();
  const Outcome& behind = list_offsets();
  end.respond(keep_alive, Buffer{0, 0});
  end.respond(end.receive(), Buffer{9});
  EXPECT_EQ(behind.body, Buffer{9});
}

TEST_F(RelayLink, AShortIdleLimitHastensKeepAlivesButNotTheEndOfASlowBroker) {
  upstream.keep_alive_interval_ms = 5'000;
  BrokerEnd end = connected();
  host.advance(5'000);
  EXPECT_EQ(end.receive().api_key, api::api_versions);
  host.advance(55'000);
  EXPECT_TRUE(end.is_quiet());
  host.advance(5'000);
  EXPECT_TRUE(end.is_closed());
}

TEST_F(RelayLink, ABrokerThatIgnoresAKeepAliveIsDisconnected) {
  BrokerEnd end = connected();
  host.advance(60'000);
  EXPECT_EQ(end.receive().api_key, api::api_versions);
  host.advance(60'000);
  EXPECT_TRUE(end.is_closed());
  EXPECT_TRUE(client_was_closed());
}

TEST_F(RelayLink, AnInvalidResponseClosesTheConnection) {
  const Buffer invalid[] = {
      {0xff, 0xff, 0xff, 0xff},     // a negative size
      {0x10, 0, 0, 1},              // one byte above the limit
      {0, 0, 0, 0},                 // no correlation id
      {0, 0, 0, 4, 0x7f, 0, 0, 0},  // another correlation id
  };
  for (const Buffer& bytes : invalid) {
    ++next.connection;
    BrokerEnd end = connected();
    const Outcome& outcome = list_offsets();
    end.receive();
    end.write(bytes);
    EXPECT_EQ(finished(outcome), Kind::closed);
    EXPECT_TRUE(end.is_closed());
  }
}

TEST_F(RelayLink, AResponseWithoutARequestClosesTheConnection) {
  connected().write(Buffer{0, 0, 0, 4, 0, 0, 0, 2});
  EXPECT_TRUE(client_was_closed());
}

TEST_F(RelayLink, ABrokerThatExpectsTlsIsReported) {
  const Outcome& outcome = list_offsets();
  BrokerEnd end(host, broker);
  end.receive();
  end.write(Buffer{0x15, 3, 3, 0, 2, 2, 0x50});
  EXPECT_EQ(finished(outcome), Kind::closed);
  EXPECT_TRUE(upstream.failures[0].contains("expects TLS"));
}

}  // namespace muster::gateway::link_test
