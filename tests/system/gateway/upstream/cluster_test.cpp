// The cluster client against a fake cluster: pools, deadlines, lost connections and addresses.
#include <client/cluster_routes.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/testing/rig_host.hpp>

#include "broker_pings.hpp"
#include "fake_cluster.hpp"
#include "hosted_gateway.hpp"

namespace muster::testing::cluster_test {
namespace {

using client::CallResult;
using State = FakeCluster::State;
using ::testing::HasSubstr;
using namespace std::chrono_literals;
namespace api = protocol::api;

client::ClusterCall heartbeat(std::chrono::milliseconds timeout = 10s) {
  client::ClusterCall call = client::cluster_call(protocol::HeartbeatRequest{}, 0, 4);
  call.timeout = timeout;
  return call;
}

client::ClusterCall join() {
  client::ClusterCall call = client::cluster_call(protocol::JoinGroupRequest{}, 5, 9);
  call.pool = client::Pool::joins;
  return call;
}

class ClusterClient : public ::testing::Test {
 protected:
  void start() {
    config.bootstrap.push_back(fake.address(1));
    cluster.emplace(config);
    for (const std::int32_t node : {1, 2, 3}) cluster->learn_broker(node, fake.address(node));
  }
  std::future<CallResult> send(std::int32_t node, client::ClusterCall call) {
    std::promise<CallResult> promise;
    auto future = promise.get_future();
    cluster->call(node, std::move(call), [promise = std::move(promise)](CallResult result) mutable {
      promise.set_value(std::move(result));
    });
    return future;
  }
  void hold(std::int16_t api_key) {
    fake.change([&](State& state) { state.held.emplace(1, api_key); });
  }
  void release() {
    fake.change([](State& state) { state.held.clear(); });
  }

  FakeCluster fake;
  client::ClusterConfig config;
  std::optional<client::Cluster> cluster;
};

TEST_F(ClusterClient, AFullPoolQueuesItsCallsAndDoesNotHoldUpTheOthers) {
  config.pool_sizes = {1, 1, 3, 1};
  start();
  hold(api::join_group);
  std::vector<std::future<CallResult>> joins(10);
  for (auto& one : joins) one = send(1, join());
  ASSERT_TRUE(fake.await([](const State& state) { return state.count(api::join_group) == 3; }));
  EXPECT_TRUE(send(1, heartbeat()).get());
  EXPECT_EQ(fake.state().count(api::join_group), 3);
  release();
  for (auto& one : joins) EXPECT_TRUE(one.get());
  EXPECT_LE(fake.state().count(api::api_versions), 4) << "one for each connection";
}

TEST_F(ClusterClient, ACallThatExpiresInTheQueueIsNeverSent) {
  config.pool_sizes = {1, 1, 1, 1};
  start();
  hold(api::heartbeat);
  auto first = send(1, heartbeat());
  const CallResult expired = send(1, heartbeat(50ms)).get();
  ASSERT_FALSE(expired);
  EXPECT_FALSE(expired.error().sent);
  release();
  EXPECT_TRUE(first.get());
  EXPECT_TRUE(send(1, heartbeat()).get());
  EXPECT_EQ(fake.state().count(api::heartbeat), 2);
}

TEST_F(ClusterClient, ALateResponseIsNotTakenForThatOfTheNextCall) {
  start();
  ASSERT_TRUE(send(1, join()).get());
  hold(api::heartbeat);
  const CallResult late = send(1, heartbeat(300ms)).get();
  ASSERT_FALSE(late);
  EXPECT_TRUE(late.error().sent);
  EXPECT_THAT(late.error().what, HasSubstr("did not respond to Heartbeat within 300 ms"));
  release();
  EXPECT_TRUE(send(1, join()).get());
  EXPECT_EQ(fake.state().count(api::api_versions), 2);
}

TEST_F(ClusterClient, AWrittenRequestIsNotSentToAnotherBroker) {
  start();
  cluster->set_brokers({{1, fake.address(1)}, {2, fake.address(2)}});
  fake.change([](State& state) { state.dropped = {{1, api::heartbeat}, {2, api::heartbeat}}; });
  const CallResult lost = send(client::any_node, heartbeat()).get();
  ASSERT_FALSE(lost);
  EXPECT_TRUE(lost.error().sent);
  EXPECT_EQ(fake.state().count(api::heartbeat), 1);
}

TEST_F(ClusterClient, AConnectionThatTheBrokerClosedIsNotUsed) {
  start();
  ASSERT_TRUE(send(2, heartbeat()).get());
  fake.stop(2);
  fake.start(2);
  EXPECT_TRUE(send(2, heartbeat()).get());
}

TEST_F(ClusterClient, ConnectionsAreReplacedBeforeTheirSessionEnds) {
  fake.change([](State& state) {
    state.password = "secret";
    state.session_ms = 200;
  });
  config.credentials.settings = {
      .protocol = client::SecurityProtocol::sasl_plaintext, .user = "u", .password = "secret"};
  start();
  ASSERT_TRUE(send(1, heartbeat()).get());
  fake.change([](State& state) { state.session_ms = 60'000; });
  // The session's end is the subject, and the client takes it from the real clock.
  std::this_thread::sleep_for(200ms);
  EXPECT_TRUE(send(1, heartbeat()).get());
  EXPECT_TRUE(send(1, heartbeat()).get());
  EXPECT_EQ(fake.state().count(api::sasl_authenticate), 2);
}

TEST_F(ClusterClient, TheBootstrapServersServeWhenAllKnownBrokersAreGone) {
  start();
  cluster->set_brokers({{2, fake.address(2)}, {3, fake.address(3)}});
  fake.stop(2);
  fake.stop(3);
  EXPECT_TRUE(send(client::any_node, heartbeat()).get());
  EXPECT_EQ(cluster->address_of(client::any_node)->address, fake.address(1));
  const CallResult refused = send(2, heartbeat()).get();
  ASSERT_FALSE(refused);
  EXPECT_FALSE(refused.error().sent);
  EXPECT_THAT(refused.error().what, HasSubstr(fake.address(2).text()));
}

TEST_F(ClusterClient, ABrokerIsFollowedToItsNewAddress) {
  start();
  ASSERT_TRUE(send(2, heartbeat()).get());
  cluster->learn_broker(2, {"localhost", fake.address(3).port});
  EXPECT_TRUE(send(2, heartbeat()).get());
  EXPECT_EQ(fake.state().count(api::heartbeat, 3), 1);
}

TEST_F(ClusterClient, ALeaderIsNotTakenBackByABrokerThatLags) {
  start();
  client::Routes routes(*cluster, {});
  const auto leader_after = [&](std::int32_t leader, std::int32_t epoch) {
    fake.change([&](State& state) {
      state.topics["t"] = {fake_topic_id(1), {{.leader = leader, .epoch = epoch}}};
    });
    const auto refreshed = std::make_shared<std::promise<void>>();
    routes.refresh([refreshed](const client::Routes::Refresh&) { refreshed->set_value(); });
    refreshed->get_future().get();
    return routes.topology()->find("t")->partitions.front().leader;
  };
  EXPECT_EQ(leader_after(2, 5), 2);
  EXPECT_EQ(leader_after(1, 4), 2);
  EXPECT_EQ(leader_after(3, 6), 3);
  cluster->stop();
}

TEST_F(ClusterClient, AGroupsCoordinatorIsKeptUntilTheGroupIsIdle) {
  start();
  client::Routes keeping(*cluster, {}, 1h);
  client::Routes forgetting(*cluster, {}, 5ms);
  const auto lookups_after_call = [&](client::Routes& routes) {
    const auto done = std::make_shared<std::promise<void>>();
    routes.call_coordinator("g", heartbeat(), [done](const CallResult&) { done->set_value(); });
    done->get_future().get();
    return fake.state().count(api::find_coordinator);
  };
  EXPECT_EQ(lookups_after_call(keeping), 1);
  EXPECT_EQ(lookups_after_call(forgetting), 2);
  // The sweeps run on the same thread as this timer, and are due long before it.
  std::promise<void> idle;
  cluster->after(200ms, [&] { idle.set_value(); });
  idle.get_future().get();
  EXPECT_EQ(lookups_after_call(keeping), 2);
  EXPECT_EQ(lookups_after_call(forgetting), 3);
  cluster->stop();
}

TEST_F(ClusterClient, ABrokerThatIsNoLongerListedLosesItsGauge) {
  start();
  RigHost host(nullptr);
  kafka_store::BrokerPings pings(sdk::Host(host.table()), *cluster);
  const auto gauges_after_tick = [&](const std::map<std::int32_t, client::Address>& listed) {
    const auto count = std::make_shared<std::promise<std::size_t>>();
    cluster->post([&, count] {
      pings.tick(listed);
      count->set_value(host.metrics.size());
    });
    return count->get_future().get();
  };
  EXPECT_EQ(gauges_after_tick({{1, fake.address(1)}, {2, fake.address(2)}}), 2U);
  EXPECT_TRUE(eventually([&] { return gauges_after_tick({{1, fake.address(1)}}) == 1; }));
  cluster->stop();
}

// Broker 1 has logins, and as many network threads as the parameter says. The client has one idle
// connection to it, whose thread has just stalled.
class StalledThread : public ClusterClient, public ::testing::WithParamInterface<int> {
 protected:
  enum class Contact { unknown, heard, silent };

  void SetUp() override {
    fake.change([](State& state) { state.password = "secret"; });
    config.credentials.settings = {
        .protocol = client::SecurityProtocol::sasl_plaintext, .user = "u", .password = "secret"};
    config.setup_timeout = 1h;
    start();
    pings.emplace(sdk::Host(host.table()), *cluster);
    ASSERT_TRUE(send(1, heartbeat()).get());
    fake.change([](State& state) {
      state.network_threads = GetParam();
      state.stalled_threads = {state.seen.back().connection % GetParam()};
    });
  }
  void TearDown() override { cluster->stop(); }

  Contact tick() {
    const auto contact = std::make_shared<std::promise<Contact>>();
    cluster->post([this, contact] {
      const auto contacts = pings->tick({{1, fake.address(1)}});
      if (contacts.empty()) return contact->set_value(Contact::unknown);
      contact->set_value(contacts.front().is_silent != 0 ? Contact::silent : Contact::heard);
    });
    return contact->get_future().get();
  }

  RigHost host{nullptr};
  std::optional<kafka_store::BrokerPings> pings;
};

INSTANTIATE_TEST_SUITE_P(Threads, StalledThread, ::testing::Values(2, 3, 8));

TEST_P(StalledThread, TheTickAfterALatePingReachesAnotherThread) {
  tick();
  tick();
  ASSERT_TRUE(
      fake.await([](const State& state) { return state.count(api::sasl_authenticate) > 1; }));
  EXPECT_TRUE(eventually([&] { return tick() == Contact::heard; }));
}

TEST_P(StalledThread, PingsFindTheLastThreadThatWorks) {
  fake.change([](State& state) {
    const int first = state.seen.back().connection;
    for (int n = 0; n < GetParam() - 1; ++n) state.stalled_threads.insert((first + n) % GetParam());
  });
  EXPECT_TRUE(eventually([&] { return tick() == Contact::heard; }));
}

TEST_P(StalledThread, ABrokerWhoseThreadsAllStallIsSilentAfterThreeTicks) {
  fake.change([](State& state) {
    for (int thread = 0; thread < GetParam(); ++thread) state.stalled_threads.insert(thread);
  });
  for (int count = 0; count < 3; ++count) EXPECT_EQ(tick(), Contact::unknown);
  EXPECT_EQ(tick(), Contact::silent);
  fake.change([](State& state) { state.stalled_threads.clear(); });
  EXPECT_TRUE(eventually([&] { return tick() == Contact::heard; }));
}

// Longer than a test may run.
constexpr std::chrono::milliseconds forever = 1h;

// Broker 1 is the bootstrap server too, and has an idle connection when it freezes.
class SilentBroker : public ClusterClient {
 protected:
  void SetUp() override {
    config.setup_timeout = forever;
    config.pool_sizes = {2, 1, 1, 1};
    start();
    cluster->set_brokers({{1, fake.address(1)}, {2, fake.address(2)}, {3, fake.address(3)}});
    ASSERT_TRUE(send(1, join()).get());
    fake.change([](State& state) {
      for (const auto& [key, version] : state.newest) state.held.emplace(1, key);
    });
  }
  bool becomes(client::Liveness liveness) {
    return eventually([&] { return cluster->suspect(1) == liveness; });
  }
};

TEST_F(SilentBroker, AReadIsRepeatedAtAnotherBroker) {
  client::ClusterCall read = client::cluster_call(protocol::MetadataRequest{}, 12, 12);
  read.timeout = forever;
  read.preferred_node = 1;
  EXPECT_GT(send(client::any_node, read).get().value().node, 1);
  EXPECT_TRUE(fake.await([](const State& state) { return state.count(api::metadata, 1) > 0; }));
}

TEST_F(SilentBroker, AWriteGoesOnlyToABrokerThatHasJustResponded) {
  client::ClusterCall write = heartbeat(forever);
  write.preferred_node = 1;
  EXPECT_GT(send(client::any_node, write).get().value().node, 1);
  EXPECT_EQ(fake.state().count(api::heartbeat), 1);
}

TEST_F(SilentBroker, ItsCallsWaitWhileItIsListedAndNewConnectionsAvoidIt) {
  auto patient = send(1, heartbeat(forever));
  client::ClusterCall hasty = heartbeat(forever);
  hasty.waits_for_silent_broker = false;
  EXPECT_FALSE(send(1, hasty).get());
  EXPECT_TRUE(becomes(client::Liveness::silent));
  for (int turn = 0; turn < 3; ++turn) EXPECT_GT(cluster->address_of(client::any_node)->node, 1);
  release();
  EXPECT_TRUE(patient.get());
  EXPECT_TRUE(becomes(client::Liveness::responsive));
}

TEST_F(SilentBroker, ItsCallsEndWhenTheClusterDropsIt) {
  auto written = send(1, heartbeat(forever));
  auto queued = send(1, heartbeat(forever));
  fake.change([](State& state) { state.fenced = {1}; });
  const CallResult unknown = written.get(), unsent = queued.get();
  ASSERT_FALSE(unknown || unsent);
  EXPECT_THAT(unknown.error().what, HasSubstr("the cluster no longer lists it"));
  EXPECT_TRUE(unknown.error().sent);
  EXPECT_FALSE(unsent.error().sent);
  EXPECT_TRUE(becomes(client::Liveness::dropped));
  release();
  EXPECT_TRUE(becomes(client::Liveness::responsive));
  EXPECT_TRUE(send(1, heartbeat()).get());
}

TEST_F(SilentBroker, ASlowCallSurvivesAListThatLacksItsHealthyBroker) {
  fake.change([](State& state) {
    state.held.emplace(2, api::heartbeat);
    state.fenced = {1, 2};
  });
  auto slow = send(2, heartbeat(forever));
  EXPECT_FALSE(send(1, heartbeat(forever)).get());
  release();
  EXPECT_TRUE(slow.get());
}

}  // namespace
}  // namespace muster::testing::cluster_test
