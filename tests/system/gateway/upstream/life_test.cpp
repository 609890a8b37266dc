// The gateway's start, readiness, check and topic events.
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>

#include "fake_cluster.hpp"
#include "hosted_gateway.hpp"

namespace muster::testing::life_test {
namespace {

using State = FakeCluster::State;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
namespace api = protocol::api;

class GatewayLife : public ::testing::Test {
 protected:
  GatewayLife() { gateway.options.set("upstream.metadata.interval.ms", "50"); }
  bool becomes_ready() {
    return eventually([&] { return gateway.not_ready().empty(); });
  }
  bool is_not_ready_for(std::string_view cause) {
    return eventually([&] { return gateway.not_ready().contains(cause); });
  }
  bool serves() { return gateway.send(protocol::HeartbeatRequest{}, 4).get().has_value(); }
  void stop_all() {
    for (const std::int32_t node : {1, 2, 3}) fake.stop(node);
  }

  FakeCluster fake;
  HostedGateway gateway{fake.bootstrap()};
};

TEST_F(GatewayLife, AnUpstreamThatIsDownAtTheStartIsAwaited) {
  stop_all();
  ASSERT_EQ(gateway.start(), "");
  EXPECT_THAT(gateway.not_ready(), HasSubstr(fake.bootstrap()));
  EXPECT_FALSE(serves());
  ASSERT_TRUE(eventually(
      [&] { return gateway.observed().metrics["muster_gateway_connect_failures_total"] >= 3; }));
  EXPECT_EQ(gateway.observed().events, 0);
  EXPECT_THAT(gateway.observed().log, Contains(HasSubstr("Muster keeps trying")).Times(1));
  for (const std::int32_t node : {2, 3, 1}) fake.start(node);
  ASSERT_TRUE(becomes_ready());
  EXPECT_TRUE(serves());
  EXPECT_EQ(gateway.observed().events, 1) << "the shards load at this event, which has no topics";
  EXPECT_EQ(gateway.observed().metrics["muster_gateway_upstream_brokers"], 3);
  stop_all();
  ASSERT_TRUE(is_not_ready_for("the upstream is not available"));
  EXPECT_EQ(gateway.observed().metrics["muster_gateway_upstream_up"], 0);
}

TEST_F(GatewayLife, IsReadyOnlyWhileABrokerCanBeReachedAtItsAdvertisedAddress) {
  fake.stop(2);
  fake.stop(3);
  const std::uint16_t closed = fake.address(2).port;
  fake.change([&](State& state) { state.advertised_ports = {{1, closed}}; });
  ASSERT_EQ(gateway.start(), "");
  EXPECT_TRUE(
      is_not_ready_for("no upstream broker can be reached at the address that it advertises"));
  fake.start(3);
  EXPECT_TRUE(becomes_ready());
  fake.stop(3);
  EXPECT_TRUE(is_not_ready_for("no upstream broker can be reached"));
}

TEST_F(GatewayLife, EveryBrokerGetsItsPortBeforeAClientAsks) {
  ASSERT_EQ(gateway.start(), "");
  fake.start(1001);
  EXPECT_TRUE(eventually([&] { return gateway.observed().ports == std::set{1, 2, 3, 1001}; }));
}

TEST_F(GatewayLife, AnotherClusterIsNotServedWithThisState) {
  ASSERT_EQ(gateway.start(), "");
  fake.change([](State& state) { state.id = "other"; });
  ASSERT_TRUE(is_not_ready_for("the upstream is cluster other"));
  EXPECT_FALSE(serves());
  gateway.stop();
  EXPECT_THAT(gateway.start(), AllOf(HasSubstr("belong to cluster fake-cluster"),
                                     HasSubstr("use a new data directory")));
  fake.change([](State& state) { state.id = "fake-cluster"; });
  EXPECT_EQ(gateway.start(), "");
  EXPECT_TRUE(serves());
}

TEST_F(GatewayLife, AnEmptyClusterIdAcceptsNoCluster) {
  for (const char* const contents : {"", "\n"}) {
    const std::filesystem::path file = gateway.folder.write("cluster.id", contents);
    EXPECT_THAT(gateway.start(), HasSubstr(file.string() + " is empty; write into it the id"));
  }
  std::filesystem::remove(gateway.folder.path() / "cluster.id");
  EXPECT_EQ(gateway.start(), "");
}

TEST_F(GatewayLife, AClusterWithoutAnIdIsServedAgainAfterARestart) {
  fake.change([](State& state) { state.id = ""; });
  ASSERT_EQ(gateway.start(), "");
  gateway.stop();
  ASSERT_EQ(gateway.start(), "");
  EXPECT_TRUE(serves());
}

TEST_F(GatewayLife, AnOldUpstreamIsRefusedAtTheStartAndLater) {
  fake.change([](State& state) { state.newest[api::fetch] = 12; });
  EXPECT_THAT(gateway.start(), HasSubstr("too old: it offers Fetch up to version 12"));
  EXPECT_THAT(gateway.check(), ElementsAre(HasSubstr("Kafka 3.1 or later")));
  fake.stop(1);
  ASSERT_EQ(gateway.start(), "");
  fake.start(1);
  EXPECT_TRUE(is_not_ready_for("too old"));
  EXPECT_FALSE(serves());
}

TEST_F(GatewayLife, TheAddressThatMusterAdvertisesIsRefusedAsUpstream) {
  stop_all();
  gateway.rig.port = fake.address(1).port;
  EXPECT_THAT(gateway.check(), ElementsAre(HasSubstr("is this Muster's own listener 'TEST'")));
  EXPECT_THAT(gateway.start(), HasSubstr("is this Muster's own listener 'TEST'"));
}

TEST_F(GatewayLife, SaslMustBeOnBothSidesOrOnNeither) {
  gateway.rig.listener_flags = MUSTER_LISTENER_SASL;
  EXPECT_THAT(gateway.start(), HasSubstr("listener 'TEST' uses SASL"));
  gateway.rig.listener_flags = 0;
  fake.change([](State& state) { state.password = "secret"; });
  EXPECT_THAT(gateway.start(), HasSubstr("requires a SASL login (PLAIN)"));
  gateway.use_sasl("SASL_PLAINTEXT", "muster", "secret");
  gateway.rig.listener_flags = 0;
  EXPECT_THAT(gateway.start(), HasSubstr("listener 'TEST' does not use SASL"));
  gateway.rig.listener_flags = MUSTER_LISTENER_SASL;
  fake.change([](State& state) { state.password.clear(); });
  EXPECT_THAT(gateway.start(), HasSubstr("the listener does not use SASL"));
}

TEST_F(GatewayLife, AClosedTlsHandshakeIsAwaitedUnlessTheListenerIsPlaintext) {
  gateway.options.set("upstream.security.protocol", "SSL");
  EXPECT_THAT(gateway.start(), HasSubstr("does not use TLS"));
  fake.change([](State& state) { state.dropped = {{1, api::api_versions}}; });
  ASSERT_EQ(gateway.start(), "");
  EXPECT_TRUE(is_not_ready_for("closed the connection during the handshake"));
}

TEST_F(GatewayLife, OptionsThatTheProtocolWouldIgnoreAreRefused) {
  gateway.options.set("upstream.sasl.username", "muster");
  EXPECT_THAT(gateway.start(), HasSubstr("an upstream.sasl option is set"));
  gateway.options.set("upstream.ssl.ca.location", "ca.pem");
  EXPECT_THAT(gateway.check(), ElementsAre(HasSubstr("an upstream.ssl option is set")));
}

TEST_F(GatewayLife, AReloadTakesANewPasswordAndKeepsTheOldOneOnFailure) {
  fake.change([](State& state) { state.password = "first"; });
  gateway.use_sasl("SASL_PLAINTEXT", "muster", "wrong");
  EXPECT_THAT(gateway.start(), HasSubstr("cannot log in"));
  gateway.folder.write("password", "first\n");
  ASSERT_EQ(gateway.start(), "");
  fake.change([](State& state) { state.password = "second"; });
  gateway.folder.write("password", "second\n");
  EXPECT_EQ(gateway.reload(), "");
  gateway.folder.write("password", "");
  EXPECT_THAT(gateway.reload(), HasSubstr("upstream.sasl.password.file"));
  gateway.folder.write("password", "mistyped");
  EXPECT_THAT(gateway.reload(), HasSubstr("do not work: cannot log in"));
  stop_all();
  fake.start(1);
  EXPECT_TRUE(eventually([&] { return serves(); }));
}

TEST_F(GatewayLife, TheCheckNamesEachBrokerAndPort) {
  EXPECT_THAT(gateway.check(), IsEmpty());
  gateway.options.set("upstream.bootstrap.servers",
                      fake.address(2).text() + "," + fake.bootstrap());
  fake.stop(2);
  gateway.node_without_port = 3;
  EXPECT_THAT(gateway.check(),
              ElementsAre(HasSubstr("warning: upstream bootstrap server: connection refused by " +
                                    fake.address(2).text()),
                          HasSubstr("error: upstream broker 2: connection refused"),
                          HasSubstr("error: listener 'TEST' has no port for upstream broker 3")));
  fake.stop(1);
  EXPECT_THAT(gateway.check(), AllOf(Contains(HasSubstr(fake.address(1).text())),
                                     Contains(HasSubstr(fake.address(2).text()))));
}

class GatewayTopics : public GatewayLife {
 protected:
  void SetUp() override {
    fake.change([](State& state) {
      state.racks = {{1, "b"}, {2, "a"}};
      state.topics["t"] = {fake_topic_id(1), {{1, {1, 2}}, {3, {3}}}};
    });
    ASSERT_EQ(gateway.start(), "");
    ASSERT_THAT(after([](State&) {}), ElementsAre("created t 2 [a b][]"));
  }
  // Returns the events of the next polls. Each poll sends one or two Metadata requests.
  std::vector<std::string> after(const std::function<void(State&)>& edit) {
    fake.change(edit);
    const int before = fake.state().count(api::metadata);
    EXPECT_TRUE(
        fake.await([&](const State& state) { return state.count(api::metadata) >= before + 5; }));
    std::vector<std::string> changes = gateway.observed().changes;
    const auto fresh = changes.begin() + std::exchange(taken_, std::ssize(changes));
    return {fresh, changes.end()};
  }
  std::vector<std::string> after_seconds(std::int64_t seconds) {
    return after([&](State&) { gateway.clock_ahead_ms += seconds * 1000; });
  }

 private:
  std::ptrdiff_t taken_ = 0;
};

TEST_F(GatewayTopics, ADeadBrokerKeepsItsRackAndATopicNeverShrinks) {
  EXPECT_THAT(after([](State& state) { state.fenced = {2}; }), IsEmpty());
  EXPECT_THAT(after([](State& state) { state.topics["t"].partitions.push_back({1, {2}}); }),
              ElementsAre("changed t 3 [a b][][a]"));
  EXPECT_THAT(after([](State& state) { state.topics["t"].partitions.pop_back(); }), IsEmpty());
}

TEST_F(GatewayTopics, PartitionsAddedToTheOffsetsTopicAreLoggedOnce) {
  after([](State& state) { state.topics["__consumer_offsets"] = {fake_topic_id(2), {{1, {1}}}}; });
  after([](State& state) {
    for (auto& [name, topic] : state.topics) topic.partitions.push_back({2, {2}});
  });
  EXPECT_THAT(gateway.observed().log,
              AllOf(Contains(HasSubstr("has grown")).Times(1),
                    Contains(HasSubstr("__consumer_offsets has grown from 1 to 2 partitions"))));
}

TEST_F(GatewayTopics, ATopicIsDeletedAfterThirtySecondsOfDenials) {
  const FakeCluster::Topic topic = fake.state().topics.at("t");
  EXPECT_THAT(after([](State& state) { state.topics.clear(); }), IsEmpty());
  EXPECT_THAT(after_seconds(20), IsEmpty());
  // One sighting starts the delay again.
  EXPECT_THAT(after([&](State& state) { state.topics["t"] = topic; }), IsEmpty());
  EXPECT_THAT(after([](State& state) { state.topics.clear(); }), IsEmpty());
  EXPECT_THAT(after_seconds(20), IsEmpty());
  EXPECT_THAT(after_seconds(10), ElementsAre("deleted t"));
}

TEST_F(GatewayTopics, ATopicThatAnAclHidesIsNotDeleted) {
  EXPECT_THAT(after([](State& state) { state.topics["t"].hidden = true; }), IsEmpty());
  EXPECT_THAT(after_seconds(600), IsEmpty());
}

TEST_F(GatewayTopics, ANewIdReplacesTheTopicAtOnceAndTheOldOneStaysGone) {
  EXPECT_THAT(after([](State& state) { state.topics["t"] = {fake_topic_id(2), {{1, {1}}}}; }),
              ElementsAre("deleted t", "created t 1 [b]"));
  EXPECT_THAT(after([](State& state) { state.topics["t"].id = fake_topic_id(1); }), IsEmpty());
}

}  // namespace
}  // namespace muster::testing::life_test
