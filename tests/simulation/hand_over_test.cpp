// Heartbeat intervals, held heartbeats and disconnect timeouts, in a whole host with a manual
// clock.
#include "hand_over_fixture.hpp"

namespace muster::simulation::hand_over_test {

host::ConfiguredValue kafka_timing() {
  host::ConfiguredValue value = number("group.coordinator.timing", 0);
  value.text = "kafka";
  value.kind = host::ValueKind::string;
  return value;
}

TEST_F(HandOver, TheDefaultIntervalIsShort) {
  start();
  const ClientPtr member = join("a");
  EXPECT_EQ(member->interval_ms, 250);
  beat(member);
  EXPECT_EQ(member->interval_ms, 250);
}

TEST_F(HandOver, AnIntervalThatIsSetToKafkasDefaultHolds) {
  start({number("group.consumer.heartbeat.interval.ms", 5000)});
  EXPECT_EQ(join("a")->interval_ms, 5000);
}

TEST_F(HandOver, AConfiguredMinimumHolds) {
  start({number("group.consumer.min.heartbeat.interval.ms", 1200)});
  EXPECT_EQ(join("a")->interval_ms, 1200);
}

TEST_F(HandOver, OneOptionRestoresKafkasInterval) {
  start({kafka_timing()});
  EXPECT_EQ(join("a")->interval_ms, 5000);
}

TEST_F(HandOver, AClientThatMayTimeOutGetsKafkasIntervalEvenIfItsJoinIsParked) {
  start();
  const ClientPtr unknown = connect("unknown");
  unknown->timing = {};
  for (int i = 0; i < 3; ++i) {
    beat(unknown);
    EXPECT_EQ(unknown->interval_ms, 5000);
  }
  EXPECT_EQ(join("known")->interval_ms, 250);
}

TEST_F(HandOver, AConfiguredIntervalHoldsForAClientThatMayTimeOut) {
  start({number("group.consumer.min.heartbeat.interval.ms", 500),
         number("group.consumer.heartbeat.interval.ms", 500)});
  const ClientPtr unknown = connect("unknown");
  unknown->timing = {};
  beat(unknown);
  EXPECT_EQ(unknown->interval_ms, 500);
}

TEST_F(HandOver, ASlowStoreLengthensTheIntervalForAWhile) {
  start();
  const ClientPtr member = join("a");
  host->space().context().pace->note_delay(host->clock.now_ms, 1000);
  beat(member);
  EXPECT_EQ(member->interval_ms, 3000);
  pass(2 * host::HeartbeatPace::delay_period_ms);
  beat(member);
  EXPECT_EQ(member->interval_ms, 250);
}

TEST_F(HandOver, OnACrowdedHostAGroupHasTheShortIntervalOnlyAfterAChange) {
  start();
  const ClientPtr member = join("a");
  const host::SpaceContext& space = host->space().context();
  space.pace->expect_members(space.clock->monotonic_ms(), 200'000);
  beat(member);
  EXPECT_EQ(member->interval_ms, 5000);
  EXPECT_EQ(join("b")->interval_ms, 250);
  beat(member);
  EXPECT_EQ(member->interval_ms, 250);
}

// The member's last heartbeat was repeated, 30 s after the last one that its shard has seen.
class RepeatedHeartbeat : public HandOver {
 protected:
  RepeatedHeartbeat() {
    start();
    member = join("a");
    pass(1000);
    for (int i = 0; i < 3; ++i) beat(member);
    pass(30'000);
    beat(member);
    EXPECT_TRUE(member->was_repeated);
  }
  host::Shard& shard() { return host->space().shard(0); }

  ClientPtr member;
};

TEST_F(RepeatedHeartbeat, RenewsTheSession) {
  pass(44'999);
  EXPECT_EQ(beat(member), Error::none);
}

TEST_F(RepeatedHeartbeat, RenewsTheSessionForNoLongerThanItsTimeout) {
  pass(20'000);
  pass(25'000);
  EXPECT_EQ(beat(member), Error::unknown_member_id);
}

TEST_F(RepeatedHeartbeat, StillCountsAfterAChangeAndAPause) {
  shard().reconfigured("g");
  shard().paused(5000);
  pass(49'999);
  EXPECT_EQ(beat(member), Error::none);
}

TEST_F(RepeatedHeartbeat, EndsWithTheLease) {
  shard().leased(host->clock.now_ms + 100, INT64_MIN);
  pass(100);
  EXPECT_EQ(beat(member), Error::coordinator_not_available);
}

TEST_F(RepeatedHeartbeat, EndsWhenTheShardMoves) {
  shard().lost();
  EXPECT_EQ(beat(member), Error::not_coordinator);
}

TEST_F(RepeatedHeartbeat, EndsWhenTheHostShutsDown) {
  shard().drain();
  EXPECT_EQ(beat(member), Error::coordinator_not_available);
}

TEST_F(RepeatedHeartbeat, FollowsTheHostsPace) {
  host->space().context().pace->note_delay(host->clock.now_ms, 1000);
  beat(member);
  EXPECT_EQ(member->interval_ms, 3000);
}

class DisconnectTimeout : public HandOver {
 protected:
  DisconnectTimeout() {
    start({number("group.consumer.disconnect.timeout.ms", 2000),
           number("group.classic.disconnect.timeout.ms", 5000)});
  }
};

class StaticRestart : public HandOver {
 protected:
  StaticRestart() {
    start();
    killed = join("a", "pod-0");
    beat(killed);
    successor = connect("b");
    successor->instance = "pod-0";
  }

  ClientPtr killed, successor;
};

TEST_F(StaticRestart, TakesThePlaceOnceALiveClientWouldHaveReconnected) {
  disconnect(killed);
  pass(1999);
  EXPECT_EQ(beat(successor), Error::coordinator_load_in_progress);
  pass(1);
  EXPECT_EQ(beat(successor), Error::coordinator_load_in_progress);
  EXPECT_EQ(beat(successor), Error::none);
  EXPECT_EQ(successor->epoch, killed->epoch);
  EXPECT_EQ(beat(killed), Error::fenced_instance_id);
}

TEST_F(StaticRestart, ASecondLiveCopyIsRefused) {
  EXPECT_EQ(beat(successor), Error::unreleased_instance_id);
  disconnect(killed);
  pass(1000);
  EXPECT_EQ(beat(killed), Error::none);
  pass(5000);
  EXPECT_EQ(beat(successor), Error::unreleased_instance_id);
}

TEST_F(StaticRestart, AConnectionThatTheHostClosedProvesNothing) {
  disconnect(killed, ClosedBy::host);
  pass(5000);
  EXPECT_EQ(beat(successor), Error::unreleased_instance_id);
}

TEST_F(HandOver, ADisconnectRemovesNobodyByDefault) {
  start();
  const std::vector members{join("a"), join("b"), join("c")};
  disconnect(members[0]);
  pass(30'000);
  EXPECT_EQ(beat(members[0]), Error::none);
}

TEST_F(DisconnectTimeout, RemovesAMemberWhoseClientHasClosedItsConnection) {
  const std::vector members{join("a"), join("b"), join("c")};
  disconnect(members[0]);
  pass(2000);
  EXPECT_EQ(beat(members[0]), Error::unknown_member_id);
  EXPECT_EQ(beat(members[1]), Error::none);
}

TEST_F(DisconnectTimeout, EndsWithAHeartbeatOnANewConnection) {
  const std::vector members{join("a"), join("b"), join("c")};
  disconnect(members[0]);
  pass(1999);
  EXPECT_EQ(beat(members[0]), Error::none);
  pass(30'000);
  EXPECT_EQ(beat(members[0]), Error::none);
}

TEST_F(DisconnectTimeout, IgnoresAConnectionThatTheMemberNoLongerUses) {
  const std::vector members{join("a"), join("b"), join("c")};
  const ClientPtr moved = connect("a");
  moved->epoch = members[0]->epoch;
  beat(moved);
  disconnect(members[0]);
  pass(30'000);
  EXPECT_EQ(beat(moved), Error::none);
}

TEST_F(DisconnectTimeout, SparesStaticMembersAndThoseWhoseConnectionTheHostClosed) {
  const std::vector members{join("a", "i"), join("b"), join("c"), join("d"), join("e")};
  disconnect(members[0]);
  disconnect(members[1], ClosedBy::host);
  pass(30'000);
  EXPECT_EQ(beat(members[0]), Error::none);
  EXPECT_EQ(beat(members[1]), Error::none);
}

TEST_F(DisconnectTimeout, SparesAllIfMostOfTheGroupDisconnects) {
  const std::vector members{join("a"), join("b"), join("c")};
  disconnect(members[0]);
  pass(1900);
  disconnect(members[1]);
  pass(100);
  pass(30'000);
  for (const ClientPtr& member : members) EXPECT_EQ(beat(member), Error::none);
}

TEST_F(DisconnectTimeout, SparesAMemberIfNoOtherIsKnownToBeConnected) {
  const auto members = classic_group(3);
  send_classic_beat(members[0], 0);
  for (const ClientPtr& member : members) disconnect(member);
  pass(30'000);
  send_classic_beat(members[0], 0);
  EXPECT_EQ(classic_result(members[0]), Error::none);
}

TEST_F(DisconnectTimeout, GrowsWithTheMembersInterval) {
  const std::vector members{join("a"), join("b"), join("c")};
  members[0]->timing = {};
  for (const auto& [silence_ms, error] :
       {std::pair{6749, Error::none}, {6750, Error::unknown_member_id}}) {
    pass(15'000);  // The first disconnect is forgotten.
    beat(members[0]);
    disconnect(members[0]);
    pass(silence_ms);
    EXPECT_EQ(beat(members[0]), error);
  }
}

TEST_F(DisconnectTimeout, AllowsForTheIntervalOfAHeartbeatThatWasParked) {
  const std::vector members{join("a"), join("b")};
  pass(1000);
  const ClientPtr newcomer = connect("c");
  newcomer->timing = {};
  beat(newcomer);
  disconnect(newcomer);
  pass(newcomer->interval_ms + 1000);
  EXPECT_EQ(beat(newcomer), Error::none);
}

TEST_F(DisconnectTimeout, RemovesAClassicMemberAndTellsTheHeldOnes) {
  const auto members = classic_group(3);
  send_classic_beat(members[0]);
  disconnect(members[0]);
  pass(4999);
  send_classic_beat(members[1]);
  EXPECT_EQ(classic_result(members[1]), std::nullopt);
  pass(1);
  EXPECT_EQ(classic_result(members[1]), Error::rebalance_in_progress);
}

TEST_F(HandOver, AHeldHeartbeatIsConfirmedAtItsDeadline) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_beat(member);
  pass(2899);
  EXPECT_EQ(classic_result(member), std::nullopt);
  pass(1);
  EXPECT_EQ(classic_result(member), Error::none);
  pass(44'999);
  send_classic_beat(member, 0);
  EXPECT_EQ(classic_result(member), Error::none) << "the session counts from the response";
}

TEST_F(HandOver, AJoinIsToldToAHeldMemberAtOnce) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_beat(member);
  send_classic_join(connect());
  EXPECT_EQ(classic_result(member), Error::rebalance_in_progress);
}

TEST_F(HandOver, AnotherRequestOfTheConnectionEndsTheHold) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_beat(member);
  host->dispatcher().release_heartbeat(member->connection, member->touched);
  host->settle();
  EXPECT_EQ(classic_result(member), Error::none);
}

TEST_F(HandOver, AMemberThatDisconnectsDuringAHoldIsNotHeldAgain) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_beat(member);
  disconnect(member);
  send_classic_beat(member);
  EXPECT_EQ(classic_result(member), Error::none);
}

// Two members whose request timeouts are unknown.
class UnknownTimeout : public HandOver {
 protected:
  UnknownTimeout() {
    start();
    members = classic_group(2);
  }
  // Sends a heartbeat of each member, and returns how many are held.
  int held() {
    int count = 0;
    for (const ClientPtr& member : members) {
      member->timing.is_patient = false;
      send_classic_beat(member);
      count += member->response ? 0 : 1;
    }
    return count;
  }

  std::vector<ClientPtr> members;
};

TEST_F(UnknownTimeout, OneMemberTriesAHoldForItsGroup) {
  EXPECT_EQ(held(), 1);
  pass(1000);
  host->dispatcher().release_heartbeat(members[0]->connection, members[0]->touched);
  pass(2000);
  EXPECT_EQ(held(), 2);
  pass(1000);
  EXPECT_FALSE(members[0]->response);
  EXPECT_TRUE(members[1]->response) << "the first trial has proved only a second";
  pass(2000);
  EXPECT_EQ(held(), 2);
  pass(2899);
  EXPECT_FALSE(members[1]->response);
}

TEST_F(UnknownTimeout, AFailedTrialIsTheLast) {
  EXPECT_EQ(held(), 1);
  pass(500);
  disconnect(members[0]);
  std::ranges::reverse(members);
  for (int round = 0; round < 10; ++round) {
    EXPECT_EQ(held(), 0);
    pass(10'000);
  }
}

TEST_F(UnknownTimeout, ACrashDuringAHoldCostsTheOthersNothing) {
  held();
  pass(3000);
  EXPECT_EQ(held(), 2);
  disconnect(members[0]);
  members.erase(members.begin());
  pass(3000);
  EXPECT_EQ(held(), 1);
}

TEST_F(UnknownTimeout, AMemberThatIsSettlingIsNotHeldAndHearsOfNoRebalance) {
  ASSERT_EQ(held(), 1);
  disconnect(members[0]);  // The trial fails.
  members.erase(members.begin());
  send_classic_join(connect());
  members[0]->timing = {.is_settling = true};
  send_classic_beat(members[0], 700);
  EXPECT_EQ(classic_result(members[0]), Error::none);
}

TEST_F(HandOver, KafkasTimingHoldsNothing) {
  start({kafka_timing()});
  const ClientPtr member = classic_group(1)[0];
  for (const bool is_settling : {false, true}) {
    member->timing.is_settling = is_settling;
    send_classic_beat(member);
    EXPECT_EQ(classic_result(member), Error::none);
  }
}

TEST_F(HandOver, AMemberThatIsSettlingGetsItsNextAssignmentAfterwards) {
  start();
  const ClientPtr member = join("a");
  const std::int32_t epoch = member->epoch;
  member->timing.is_settling = true;
  topics->put("apples", 6);
  for (int i = 0; i < 3; ++i) {
    pass(250);
    EXPECT_EQ(beat(member), Error::none);
    EXPECT_EQ(member->epoch, epoch);
  }
  member->timing.is_settling = false;
  beat(member);
  EXPECT_GT(member->epoch, epoch);
}

TEST_F(HandOver, AClassicMemberThatIsSettlingHearsOfARebalanceAfterwards) {
  start();
  const ClientPtr member = classic_group(1)[0];
  member->timing.is_settling = true;
  send_classic_beat(member, 700);
  send_classic_join(connect());
  pass(699);
  EXPECT_FALSE(member->response);
  pass(1);
  EXPECT_EQ(classic_result(member), Error::rebalance_in_progress);
}

TEST_F(HandOver, AHoldThatEndsWhileItsMemberIsSettlingReportsNoRebalance) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_join(connect());
  member->timing.is_settling = true;
  send_classic_beat(member, 700);
  host->dispatcher().release_heartbeat(member->connection, member->touched);
  host->settle();
  EXPECT_EQ(classic_result(member), Error::none);
}

TEST_F(HandOver, TheSyncGroupOfAMemberThatIsSettlingSucceedsAfterwards) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_join(member);
  member->timing = {.hold_ms = 700, .is_settling = true};
  sync(member);
  pass(699);
  EXPECT_FALSE(member->response);
  pass(1);
  EXPECT_EQ(
      protocol::decode<protocol::SyncGroupResponse>(member->response.value(), 1).value().error_code,
      0);
}

class ServerSideJoin : public HandOver {
 protected:
  ServerSideJoin() {
    host::ConfiguredValue enable = number("group.consumer.assignor.classic.enable", 0);
    enable.text = "true";
    enable.kind = host::ValueKind::boolean;
    start({enable});
    protocol_type = "consumer";
    owner = classic_group(1)[0];  // Its SyncGroup converts the group, so it joins again.
    send_classic_join(owner);
    sync(owner);
    newcomer = connect();
    send_classic_join(newcomer);
  }

  ClientPtr owner;
  ClientPtr newcomer;
};

TEST_F(ServerSideJoin, WaitsUntilItsPartitionsAreReleased) {
  pass(5000);
  EXPECT_FALSE(newcomer->response);
  send_classic_join(owner);
  pass(25);
  ASSERT_TRUE(newcomer->response);
  sync(newcomer);
  send_classic_beat(newcomer, 0);
  EXPECT_EQ(classic_result(newcomer), Error::none) << "it needs no second join";
}

TEST_F(ServerSideJoin, DoesNotWaitLongForASlowOwner) {
  pass(6025);
  EXPECT_TRUE(newcomer->response);
}

TEST_F(HandOver, ADrainRespondsToHeldHeartbeats) {
  start();
  const ClientPtr member = classic_group(1)[0];
  send_classic_beat(member);
  host->space().shard(0).drain();
  host->settle();
  EXPECT_EQ(classic_result(member), Error::coordinator_not_available);
}

}  // namespace muster::simulation::hand_over_test
