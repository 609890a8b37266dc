// Two hosts: x owns shard 0, y owns shard 1, and clients connect to x.
#include "dispatch/cluster/link_messages.hpp"
#include "support/error_text.hpp"
#include "unit/cluster/linked_hosts.hpp"

#include <gmock/gmock.h>

namespace muster::testing::router_test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Forwarding : public ::testing::Test {
 public:
  Forwarding() {
    network.listeners = {{"x", &*x.router}, {"y", &*y.router}};
    assign(1, "xy");
    x.load(0, 5);
    y.load(1, 7);
    network.run();
  }

  static host::RouterParts parts(std::string id, std::string deployment = "prod") {
    host::RouterParts made;
    made.id = std::move(id);
    made.deployment = std::move(deployment);
    made.limits.held_requests = 100;
    made.limits.held_bytes = 10'000;
    made.limits.unsent_bytes = 1000;
    return made;
  }
  void assign(std::uint64_t generation, std::string_view owners) {
    for (LinkedHost* one : {&x, &y}) one->assign(generation, "xy", owners);
  }
  void advance(std::int64_t ms) {
    network.run();
    for (; ms > 0; ms -= host::Router::tick_ms) {
      clock.now_ms += host::Router::tick_ms;
      for (LinkedHost* one : {&x, &y}) one->router->tick();
      network.run();
    }
  }
  std::string response(std::uint64_t slot) {
    network.run();
    return x.response(slot);
  }
  std::string ask(std::uint32_t shard, const std::string& script) {
    return response(x.send(shard, script));
  }
  void break_links_to_y() {
    for (FakeNetwork::End* end : network.open_to("y")) end->other->close();
    network.run();
  }
  // Makes y's shard note the id of a client that has gone.
  void watch_disconnects() {
    ASSERT_EQ(group_in(1), "g");
    ASSERT_EQ(ask(1, "note on_disconnect note gone %1\nrespond ok"), "ok");
  }
  std::string state_of_y() { return y.response(y.send(1, "state")); }
  std::string state_after(std::int64_t ms) {
    advance(ms);
    y.space->shard(1).wake();
    return state_of_y();
  }

  ManualClock clock;
  FakeNetwork network;
  LinkedHost x{parts("x"), network, clock};
  LinkedHost y{parts("y"), network, clock};
};

TEST_F(Forwarding, OnlyTheOwnerServesARequest) {
  EXPECT_EQ(ask(0, "record k here\nrespond ok"), "ok");
  EXPECT_EQ(ask(1, "record k there\nrespond ok"), "ok");
  EXPECT_THAT(state_of_y(), HasSubstr("k=there"));
  EXPECT_EQ(x.router->counters().forwarded, 1U);
  EXPECT_EQ(ask(1, "none"), "(none)");
  EXPECT_EQ(ask(1, "close 77"), "(close)");
}

TEST_F(Forwarding, AnOwnerServesOnlyUnderItsLease) {
  y.space->shard(1).leased(clock.now_ms + 1000, 0);
  EXPECT_EQ(ask(1, "respond ok"), "ok");
  advance(1000);
  EXPECT_THAT(ask(1, "respond ok"), HasSubstr("15"));
  y.space->shard(1).leased(clock.now_ms + 1000, 0);
  EXPECT_EQ(ask(1, "respond ok"), "ok");
}

TEST_F(Forwarding, ARunningTimeoutWaitsIfEarlierLeasesLastLonger) {
  host::Shard& shard = y.space->shard(1);
  shard.leased(clock.now_ms + 60'000, clock.now_ms + 12'000);
  ASSERT_EQ(ask(1, "note on_timer note %1 fired\ntimer delay 3000\ntimer session 6000\nrespond ok"),
            "ok");
  shard.leased(clock.now_ms + 60'000, clock.now_ms + 20'000);
  EXPECT_THAT(state_after(3000), HasSubstr("delay=fired"));
  EXPECT_THAT(state_after(22'950), ::testing::Not(HasSubstr("session=fired")));
  shard.leased(clock.now_ms + 60'000, clock.now_ms);  // a time that has passed delays nothing
  EXPECT_THAT(state_after(50), HasSubstr("session=fired"));
}

TEST_F(Forwarding, AMembersTimeoutStartsWhenEarlierLeasesHaveEnded) {
  host::Shard& shard = y.space->shard(1);
  shard.leased(clock.now_ms + 60'000, clock.now_ms + 12'000);
  ASSERT_EQ(ask(1, "note on_timer note %1 fired\ntimer delay 3000\ntimer session 6000\nrespond ok"),
            "ok");
  EXPECT_THAT(state_after(3000), HasSubstr("delay=fired"));
  EXPECT_THAT(state_after(14'950), ::testing::Not(HasSubstr("session=fired")));
  EXPECT_THAT(state_after(50), HasSubstr("session=fired"));
}

TEST_F(Forwarding, ADelayedTimeoutStartsWhenTheEarlierOwnerGivesItsLeaseUp) {
  y.space->shard(1).leased(clock.now_ms + 60'000, clock.now_ms + 12'000);
  ASSERT_EQ(ask(1, "note on_timer note %1 fired\ntimer session 6000\ntimer delay 5000\nrespond ok"),
            "ok");
  advance(1000);
  y.space->shard(1).leased(clock.now_ms + 60'000, 0);
  EXPECT_THAT(state_after(3950), ::testing::Not(HasSubstr("=fired")));
  EXPECT_THAT(state_after(2000), ::testing::Not(HasSubstr("session=fired")));
  EXPECT_THAT(state_after(50), HasSubstr("session=fired"));
}

TEST_F(Forwarding, ADamagedShardIsReportedAndLeavesItsOwnerReady) {
  y.space->shard(1).lost();
  EXPECT_THAT(muster::testing::error_text(y.router->check_ready()), HasSubstr("not loaded"));
  y.space->shard(1).set_damaged(true);
  advance(600);
  EXPECT_EQ(muster::testing::error_text(y.router->check_ready()), "");
  EXPECT_EQ(x.router->status().spaces.at(0).shards.at(1).state, host::ShardState::damaged);
  x.space->shard(0).lost();
  advance(600);
  EXPECT_THAT(muster::testing::error_text(y.router->check_ready()), HasSubstr("not loaded"));
}

TEST_F(Forwarding, FanOutsAndHostCallsAreForwarded) {
  EXPECT_EQ(response(x.send_body("every respond ok", 1, LinkedHost::group_api)), "ok+ok");
  host::InternalCall call;
  call.api_key = LinkedHost::group_api;
  const std::string body = group_in(1) + "\nrespond called";
  call.body.assign(body.begin(), body.end());
  x.caller.call(std::move(call), {x.answers, 99});
  EXPECT_EQ(response(99), "called");
  EXPECT_EQ(x.router->counters().forwarded, 2U);
}

TEST_F(Forwarding, ParkedJoinsDoNotBlockTheOneThatCompletesThem) {
  std::vector<std::uint64_t> slots;
  std::string completions;
  for (std::uint64_t i = 1; i <= 65; ++i) {
    slots.push_back(x.send(1, "park " + std::to_string(i) + " 0", i));
    completions.insert(0, "complete " + std::to_string(i) + " m" + std::to_string(i) + "\n");
  }
  advance(10'000);
  EXPECT_FALSE(y.router->is_idle());
  EXPECT_EQ(response(x.send(1, completions + "respond last", 66)), "last");
  for (std::size_t i = 0; i < slots.size(); ++i) {
    EXPECT_EQ(x.response(slots[i]), "m" + std::to_string(i + 1));
  }
  EXPECT_TRUE(x.router->is_idle() && y.router->is_idle());
}

TEST_F(Forwarding, TheOwnerClosesAClientAndHearsOfItsEnd) {
  watch_disconnects();
  EXPECT_EQ(ask(1, "close 1000\nrespond ok"), "ok");
  EXPECT_THAT(x.closed, ElementsAre(1));
  EXPECT_THAT(y.closed, IsEmpty());
  const auto parked = x.send(1, "park 1 0");
  x.disconnect(1);
  advance(500);
  EXPECT_THAT(state_of_y(), HasSubstr("gone=1000"));
  EXPECT_EQ(y.router->counters().remote_clients, 0U);
  EXPECT_EQ(response(parked), "refused 16");
}

TEST_F(Forwarding, TheOwnerAppliesItsOwnAclsAndVersions) {
  y.has_acls = false;
  EXPECT_EQ(ask(1, "respond ok"), "refused 15");
  y.has_acls = true;
  x.version = 2;
  EXPECT_EQ(ask(1, "respond ok"), "refused 15");
  EXPECT_THAT(x.observer.lines, Contains(HasSubstr("does not serve version 2 of API 900")));
}

TEST_F(Forwarding, HeldRequestsAreServedInOrderAsSoonAsTheShardHasLoaded) {
  assign(2, "x-");
  const std::vector slots{x.send(1, "respond 1"), x.send(1, "respond 2")};
  assign(3, "xx");
  EXPECT_EQ(muster::testing::error_text(x.router->check_ready()),
            "1 of this host's 2 shards of 'groups' are not loaded");
  x.space->shard(1).gained(8);
  EXPECT_EQ(response(slots[0]), "-");
  x.executor.settle();
  EXPECT_EQ(x.answers->order, slots);
  EXPECT_EQ(x.response(slots[1]), "2");
  EXPECT_EQ(muster::testing::error_text(x.router->check_ready()), "");
}

TEST_F(Forwarding, OnlyAShardThatTheStoreHasHandedOverCountsAsLoading) {
  assign(2, "xx");
  const auto before = x.send(1, "respond ok");
  advance(4950);
  EXPECT_EQ(response(before), "-");
  advance(50);
  EXPECT_EQ(response(before), "refused 15");
  x.space->shard(1).gained(8);
  const auto after = x.send(1, "respond ok");
  advance(5000);
  EXPECT_EQ(response(after), "refused 14");
}

TEST_F(Forwarding, AHeldRequestOfAClientThatHasGoneIsNotServed) {
  assign(2, "x-");
  const auto slot = x.send(1, "respond ok");
  x.disconnect(1);
  assign(3, "xy");
  EXPECT_EQ(response(slot), "refused 16");
}

TEST_F(Forwarding, RequestsBeyondTheLimitsOfHoldingAreRefused) {
  assign(2, "x-");
  for (int i = 0; i < 100; ++i) EXPECT_EQ(ask(1, "respond ok"), "-");
  EXPECT_EQ(ask(1, "respond ok"), "refused 15");
  advance(5000);
  EXPECT_EQ(ask(1, "respond " + std::string(10'000, 'x')), "-");
  EXPECT_EQ(ask(1, "respond ok"), "refused 15");
  EXPECT_EQ(x.router->counters().hold_overflows, 2U);
}

TEST_F(Forwarding, AFullLinkHoldsRequestsThenRefusesThemAndThenEnds) {
  FakeNetwork::End& records = *network.open_to("y").at(1);
  const auto fetch = [&] { return x.send(1, "respond records", 2, LinkedHost::records_api); };
  records.unsent = 1000;
  EXPECT_EQ(ask(1, "respond ok"), "ok");
  const auto held = fetch();
  EXPECT_EQ(response(held), "-");
  records.unsent = 0;
  advance(50);
  EXPECT_EQ(response(held), "records");
  records.other->unsent = 1000;
  EXPECT_EQ(response(fetch()), "refused 15");
  records.other->unsent = 4000;
  EXPECT_EQ(response(fetch()), "refused 16");
  EXPECT_TRUE(records.is_closed);
}

TEST_F(Forwarding, ARequestWaitsForTheSendersNewerTableButIsNeverForwardedTwice) {
  x.assign(2, "xy", "yy");
  const auto slot = x.send(0, "respond ok");
  EXPECT_EQ(response(slot), "-");
  y.assign(2, "xy", "yy");
  y.load(0, 6);
  EXPECT_EQ(response(slot), "ok");
  y.assign(3, "xy", "xy");
  EXPECT_EQ(ask(0, "respond ok"), "refused 16");
  EXPECT_EQ(y.router->counters().forwarded, 0U);
}

TEST_F(Forwarding, AdminRequestsFailInAWayThatClientsRetry) {
  y.assign(2, "xy", "xx");
  EXPECT_EQ(response(x.send_body("every respond ok", 1, LinkedHost::group_api)), "ok+refused 15");
  EXPECT_EQ(response(x.send_body("32/" + group_in(1), 1, LinkedHost::config_api)), "(close)");
}

TEST_F(Forwarding, ABrokenLinkDisconnectsTheClientsOfALiveOwner) {
  watch_disconnects();
  EXPECT_EQ(response(x.send(0, "respond ok", 2)), "ok");
  const auto parked = x.send(1, "park 1 0");
  advance(100);
  break_links_to_y();
  EXPECT_EQ(response(parked), "refused 16");
  EXPECT_THAT(state_of_y(), HasSubstr("gone=1000"));
  EXPECT_THAT(x.closed, ElementsAre(1));
  EXPECT_THAT(x.unreachable, IsEmpty());
  EXPECT_EQ(response(x.send(1, "respond again", 3)), "again");
}

TEST_F(Forwarding, AnOwnerThatReturnsToTheTableDisconnectsItsFormerClients) {
  watch_disconnects();
  EXPECT_EQ(response(x.send(1, "respond ok")), "ok");
  x.assign(2, "x", "x-");
  advance(100);
  EXPECT_THAT(state_of_y(), HasSubstr("gone=1000"));
  x.assign(3, "xy", "x-");
  advance(100);
  EXPECT_THAT(x.closed, IsEmpty());
  x.assign(4, "xy", "xy");
  EXPECT_THAT(x.closed, ElementsAre(1));
}

TEST_F(Forwarding, EveryFormerOwnerIsRememberedUpToALimit) {
  std::deque<LinkedHost> owners;
  std::uint64_t generation = 1;
  const auto use_new_owner = [&] {
    const std::string id(1, static_cast<char>('A' + owners.size()));
    LinkedHost& owner = owners.emplace_back(parts(id), network, clock);
    network.listeners[id] = &*owner.router;
    ++generation;
    for (LinkedHost* one : {&x, &owner}) one->assign(generation, "x" + id, "x" + id);
    owner.load(1, 7 + generation);
    EXPECT_EQ(ask(1, "respond ok"), "ok");
  };
  EXPECT_EQ(ask(1, "respond ok"), "ok");
  use_new_owner();
  EXPECT_THAT(x.closed, IsEmpty());
  assign(++generation, "xy");
  network.run();
  EXPECT_THAT(std::exchange(x.closed, {}), ElementsAre(1));

  for (int links = 0; links <= 32; ++links) use_new_owner();
  EXPECT_THAT(x.closed, IsEmpty());
  use_new_owner();
  EXPECT_THAT(x.closed, ElementsAre(1));
  x.router->close();
  network.run();
}

TEST_F(Forwarding, ADeadOwnerIsReportedOnceAndItsClientsStay) {
  EXPECT_EQ(ask(1, "respond ok"), "ok");
  advance(100);
  network.listeners.erase("y");
  break_links_to_y();
  EXPECT_THAT(x.unreachable, ElementsAre("y"));
  const auto held = x.send(1, "respond moved");
  advance(3000);
  EXPECT_THAT(x.unreachable, ElementsAre("y"));
  EXPECT_EQ(x.router->status().peers[1].problem, "connection refused");
  x.assign(2, "x", "xx");
  x.load(1, 8);
  EXPECT_EQ(response(held), "moved");
  EXPECT_THAT(x.closed, IsEmpty());
}

TEST_F(Forwarding, APeerWithOneWorkingLaneIsNotReported) {
  network.listeners.erase("y");
  network.open_to("y").at(1)->other->close();
  advance(3000);
  EXPECT_THAT(x.unreachable, IsEmpty());
}

TEST_F(Forwarding, AnotherProcessAtTheAddressIsRefusedAndShowsThatTheOwnerIsDead) {
  LinkedHost restarted{parts("z"), network, clock};
  network.listeners["y"] = &*restarted.router;
  break_links_to_y();
  advance(3000);
  EXPECT_THAT(x.unreachable, ElementsAre("y"));
  EXPECT_THAT(restarted.observer.lines, ElementsAre(HasSubstr("it expects host 'y'")));
}

TEST_F(Forwarding, AHelloOfAnotherDeploymentOrVersionIsRefusedWithTheCause) {
  LinkedHost other{parts("z", "test"), network, clock};
  other.assign(1, "yz", "yy");
  network.run();
  EXPECT_EQ(other.router->status().peers[0].problem,
            "it has cluster.name 'prod', but this host has 'test'");
  for (const host::Buffer& first :
       {host::encode_link_message(host::LinkHello{4, 5, "prod", "z", "y"}),
        host::Buffer{0, 18, 0, 4}}) {
    network.dial("y", nullptr)->send(first);
  }
  network.run();
  EXPECT_THAT(y.observer.lines,
              Contains(HasSubstr("link version 4 to 5, but this host supports 3; upgrade")));
  EXPECT_THAT(y.observer.lines, Contains(HasSubstr("is not the hello of a Muster host")));
}

TEST_F(Forwarding, ASilentLinkIsEndedButAPauseOfThisHostEndsNone) {
  const auto parked = x.send(1, "park 1 0");
  clock.now_ms += 60'000;
  advance(50);
  network.drops = true;
  advance(3900);
  EXPECT_EQ(response(parked), "-");
  advance(100);
  EXPECT_EQ(response(parked), "refused 16");
  EXPECT_THAT(x.unreachable, IsEmpty());
}

TEST_F(Forwarding, AHostThatTheOthersNoLongerListStillExchangesReports) {
  x.assign(2, "x", "xx");
  x.router->set_reach({.address = "x", .hears_group = true});
  y.router->set_reach({.address = "y", .is_aside = true});
  advance(1000);
  EXPECT_TRUE(x.router->reaches().at("y").is_aside);
  EXPECT_TRUE(y.router->reaches().at("x").hears_group);
  network.drops = true;
  advance(host::peer_suspicion_ms);
  EXPECT_THAT(x.router->reaches(), IsEmpty());
  EXPECT_GE(y.router->peers().front().silent_ms, host::peer_suspicion_ms);
}

TEST_F(Forwarding, NoRequestWaitsAtAHostThatHasSteppedAside) {
  const auto parked = x.send(1, "park 1 0");
  x.assign(2, "xy", "xx");
  EXPECT_EQ(response(parked), "-");
  x.assign(3, "xy", "xx", "y");
  EXPECT_EQ(response(parked), "refused 16");
}

TEST_F(Forwarding, AFormerOwnerSendsWhatItOwesAndNobodyIsDisconnected) {
  y.store.automatic = false;
  const auto owed = x.send(1, "record k v\nrespond stored");
  network.run();
  assign(2, "xx");
  y.store.acknowledge();
  EXPECT_EQ(response(owed), "stored");
  y.space->shard(1).lost();
  y.router->close();
  advance(1000);
  EXPECT_THAT(x.closed, IsEmpty());
  EXPECT_THAT(network.open_to("x"), IsEmpty());
}

TEST_F(Forwarding, APeerThatLeavesTheTableLosesItsLinks) {
  const auto parked = x.send(1, "park 1 0");
  network.run();
  x.assign(2, "x", "xx");
  EXPECT_EQ(response(parked), "refused 16");
  EXPECT_THAT(network.open_to("y"), IsEmpty());
}

TEST_F(Forwarding, ClosingRefusesWhatWaitsAndWhatFollows) {
  const auto parked = x.send(1, "park 1 0");
  assign(2, "-y");
  const auto held = x.send(0, "respond ok");
  x.router->close();
  x.router->close();
  assign(3, "xy");
  EXPECT_EQ(response(parked), "refused 16");
  EXPECT_EQ(response(held), "refused 15");
  EXPECT_EQ(ask(0, "respond ok"), "refused 15");
}

TEST_F(Forwarding, TheStatusHasEachShardsOwnerEpochAndState) {
  const host::ShardStatus remote = x.router->status().spaces.at(0).shards.at(1);
  EXPECT_EQ(remote.owner, 1);
  EXPECT_EQ(remote.epoch, 7U);
  EXPECT_EQ(name_of(remote.state), "active");
  y.space->shard(1).gained(9);
  advance(500);
  EXPECT_EQ(x.router->status().spaces.at(0).shards.at(1).epoch, 9U);
  EXPECT_EQ(name_of(x.router->status().spaces.at(0).shards.at(1).state), "loading");
}

TEST_F(Forwarding, DescribingTheHostsRequiresDescribeOnTheCluster) {
  const auto describe = [&] { return response(x.send_body(std::string(1, '\0'), 1, 32703)); };
  EXPECT_THAT(describe(), HasSubstr("requires the DESCRIBE permission"));
  x.allowed = {8, 4};
  EXPECT_EQ(describe(), "hosts");
}

TEST_F(Forwarding, AShardThatReturnsDuringItsLoadIsNotLoadedTwiceAtOnce) {
  host::Shard& shard = x.space->shard(0);
  shard.gained(6);
  shard.lost();
  shard.gained(8);
  EXPECT_EQ(x.executor.jobs.size(), 1U);
  const auto held = x.send(0, "respond ok");
  x.executor.run_job();
  EXPECT_EQ(response(held), "-");
  x.executor.run_job();
  EXPECT_EQ(response(held), "ok");
}

}  // namespace
}  // namespace muster::testing::router_test
