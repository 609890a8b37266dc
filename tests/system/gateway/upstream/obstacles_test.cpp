// Obstacles on the upstream, as the check, the log, the metric and the readiness show them.
#include <gmock/gmock.h>

#include "fake_cluster.hpp"
#include "hosted_gateway.hpp"

namespace muster::testing::obstacles_test {
namespace {

using State = FakeCluster::State;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

class GatewayObstacles : public ::testing::Test {
 protected:
  GatewayObstacles() { gateway.options.set("upstream.metadata.interval.ms", "50"); }

  void configure(std::int32_t node, const FakeCluster::Configs& configs) {
    fake.change([&](State& state) { state.configs[node] = configs; });
  }
  // The clock runs fast meanwhile, so the configs are read again.
  bool shows(int obstacles, std::string_view why_not_ready = "") {
    return eventually([&] {
      gateway.clock_ahead_ms += 2'000;
      const std::string why = gateway.not_ready();
      return gateway.observed().metrics["muster_gateway_obstacles"] == obstacles &&
             (why_not_ready.empty() ? why.empty() : why.contains(why_not_ready));
    });
  }

  FakeCluster fake{{1, 2}};
  HostedGateway gateway{fake.bootstrap()};
};

TEST_F(GatewayObstacles, TheCheckNamesEachHarmfulConfigAndNoHarmlessOne) {
  gateway.options.set("cluster.name", "prod");
  const std::vector<std::array<std::string, 4>> rows{
      {"warning", "max.connections.per.ip", "500", "2147483647"},
      {"error", "max.connections.per.ip.overrides", "a:7, 127.0.0.1:9", "127.0.0.11:9,,b"},
      {"warning", "listener.name.a.max.connection.creation.rate", "10", "2147483647"},
      {"warning", "connections.max.reauth.ms", "500", "0"},
      {"error", "group.max.size", "1", "1000"},
      {"warning", "group.max.size", "2", "1000"},
      {"error", "group.max.session.timeout.ms", "5999", "6000"},
      {"error", "group.min.session.timeout.ms", "6001", "6000"},
      {"warning", "group.initial.rebalance.delay.ms", "60000", "3000"},
      {"warning", "message.max.bytes", "100000", "1048588"},
      {"warning", "fetch.max.bytes", "500000000", "57671680"},
      {"error", "socket.request.max.bytes", "1000000", "104857600"},
      {"warning", "socket.request.max.bytes", "10000000", "many"},
      {"warning", "offsets.topic.replication.factor", "3", "2"},
      {"warning", "replica.selector.class", "a.ByAddress", "a.RackAwareReplicaSelector"},
      {"error", "inter.broker.protocol.version", "2.7-IV2", "2.8"},
      {"error", "inter.broker.protocol.version", "0.11.0", "3."}};
  for (const auto& [level, name, harmful, harmless] : rows) {
    configure(1, {{name, harmless}});
    configure(2, {{name, harmful}});
    EXPECT_THAT(gateway.check(),
                AllOf(Contains(StartsWith(
                          sdk::text(level, ": upstream broker 2: with ", name, '=', harmful))),
                      Contains(HasSubstr("broker 1: with")).Times(0)));
  }
}

TEST_F(GatewayObstacles, SessionLimitsThatNoPlaceholderWouldMeetFailTheCheck) {
  configure(1,
            {{"group.min.session.timeout.ms", "45000"}, {"group.max.session.timeout.ms", "46000"}});
  EXPECT_THAT(gateway.check(), Contains(AllOf(StartsWith("error"), HasSubstr("cannot start"))));
  gateway.options.set("upstream.offsets.session.timeout.ms", "45000");
  EXPECT_THAT(gateway.check(), Contains(StartsWith("error")).Times(0));
}

TEST_F(GatewayObstacles, AnOverrideForMustersAddressLiftsTheLimit) {
  configure(1, {{"max.connections.per.ip", "10"},
                {"max.connections.per.ip.overrides", "127.0.0.1:100000"}});
  EXPECT_THAT(gateway.check(), IsEmpty());
}

TEST_F(GatewayObstacles, GroupConfigsThatMusterDoesNotInheritAreNamedOnce) {
  for (const std::int32_t node : {1, 2}) configure(node, {{"group.share.max.size", "900"}});
  EXPECT_THAT(gateway.check(), ElementsAre(AllOf(StartsWith("warning: upstream brokers 1, 2: "),
                                                 HasSubstr("inherit group.share.max.size=900"))));
}

TEST_F(GatewayObstacles, OnlyAConfigOfEveryBrokerTakesTheHostOutOfService) {
  ASSERT_EQ(gateway.start(), "");
  ASSERT_TRUE(shows(0));
  configure(1, {{"inter.broker.protocol.version", "2.7"}});
  EXPECT_TRUE(shows(1));
  configure(2, {{"inter.broker.protocol.version", "2.7"}});
  EXPECT_TRUE(shows(1, "upstream brokers 1, 2: with inter.broker.protocol.version=2.7"));
  for (const std::int32_t node : {1, 2}) configure(node, {});
  EXPECT_TRUE(shows(0));
  EXPECT_THAT(gateway.observed().log, AllOf(Contains(StartsWith("obstacle: ")).Times(1),
                                            Contains(StartsWith("no longer seen: ")).Times(1)));
}

TEST_F(GatewayObstacles, TopicsWithoutIdsAreNoticedWithoutTheConfigs) {
  fake.change([](State& state) { state.topics["old"] = {{}, {{1, {1}}}}; });
  EXPECT_THAT(gateway.check(), ElementsAre(StartsWith("error: upstream topic 'old': ")));
  ASSERT_EQ(gateway.start(), "");
  EXPECT_TRUE(shows(1, "topics without ids"));
  fake.change([](State& state) { state.topics["new"] = {fake_topic_id(1), {{1, {1}}}}; });
  EXPECT_TRUE(shows(1));
  fake.change([](State& state) { state.topics["old"].id = fake_topic_id(2); });
  EXPECT_TRUE(shows(0));
}

TEST_F(GatewayObstacles, TheHostIsReadyWhileAnyBrokerHasAPort) {
  gateway.node_without_port = 100001;
  ASSERT_EQ(gateway.start(), "");
  fake.start(100001);
  EXPECT_TRUE(shows(1));
  fake.change([](State& state) { state.fenced = {1, 2}; });
  EXPECT_TRUE(shows(1, "has no port for upstream broker 100001"));
}

}  // namespace
}  // namespace muster::testing::obstacles_test
