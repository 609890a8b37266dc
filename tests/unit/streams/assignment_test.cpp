// When streams groups are assigned anew, and how assignments reach their members, through the
// shard.
#include <gmock/gmock.h>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace assignment_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const Topology stateless{0, {Shape("0").reads({"a"})}};

class StreamsGroupAssignment : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    rig.topic("a", 3);
    rig.topic("c", 3);
  }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }
  void open_with(const std::string& option, const std::string& value) {
    rig.close();
    rig.set(option, value);
    rig.open();
  }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupAssignment);

TEST_P(StreamsGroupAssignment, TheFirstOneWaitsForMoreMembers) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  const Answer first = rig.beat(joins("m1", stateless));
  EXPECT_EQ(first.text(), "1 [] 5");
  EXPECT_THAT(first.statuses, ElementsAre(HasSubstr("initial rebalance delay")));
  EXPECT_EQ(beat(joins("m2", stateless)), "1 [] 5");
  EXPECT_EQ(beat(beats("m1", 1)), "1 5");
  rig.pass(3000);
  ASSERT_EQ(rig.runs.size(), 1U);
  EXPECT_EQ(rig.runs.front().view().member_count, 2U);
  EXPECT_THAT(rig.finish(), IsEmpty());
  EXPECT_EQ(beat(beats("m1", 1)), "3 [A0:0 A0:2]");
  EXPECT_EQ(beat(beats("m2", 1)), "3 [A0:1]");
}

TEST_P(StreamsGroupAssignment, ADelayThatOnlyTheFirstHeartbeatSawIsFollowedByTheNextOne) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  rig.beat(joins("m1", stateless));
  rig.pass(3000);
  EXPECT_THAT(rig.runs, IsEmpty());
  EXPECT_EQ(rig.stored(), "");
  EXPECT_EQ(beat(beats("m1", 1)), "2 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupAssignment, ADelayEndsWithoutATraceIfAllHaveLeft) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  rig.beat(joins("m1", stateless));
  rig.beat(leaves("m1"));
  rig.pass(3000);
  EXPECT_EQ(rig.stored(), "");
  EXPECT_THAT(rig.runs, IsEmpty());
}

TEST_P(StreamsGroupAssignment, AnEmptyGroupWaitsAgainAtItsAssignmentEpoch) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  rig.beat(joins("m1", stateless));
  rig.beat(beats("m1", 1));
  rig.pass(3000);
  rig.finish();
  rig.beat(beats("m1", 1));
  rig.beat(leaves("m1"));
  EXPECT_EQ(beat(joins("m1", stateless)), "3 [] 5");
}

TEST_P(StreamsGroupAssignment, ADeletedGroupIsNotBroughtBackByItsDelay) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(rig.remove_group(), 68);
  rig.beat(leaves("m1"));
  EXPECT_EQ(rig.remove_group(), 0);
  EXPECT_EQ(rig.stored(), "-20 -17 -23");
  EXPECT_THAT(rig.timers, IsEmpty());
  EXPECT_EQ(rig.state(), "none");
}

TEST_P(StreamsGroupAssignment, ADelayGoesWithAReload) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  rig.beat(joins("m1", stateless));
  rig.reload();
  EXPECT_EQ(beat(beats("m1", 1)), "2 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupAssignment, AnIntervalHoldsTheNextOneBack) {
  open_with("group.streams.assignment.interval.ms", "1000");
  EXPECT_EQ(beat(joins("m1", stateless)), "2 [A0:0 A0:1 A0:2]");
  const Answer second = rig.beat(joins("m2", stateless));
  EXPECT_EQ(second.text(), "2 [] 5");
  EXPECT_THAT(second.statuses, ElementsAre(HasSubstr("assignment interval")));
  EXPECT_EQ(beat(beats("m1", 2)), "2 5");
  rig.pass(999);
  EXPECT_EQ(beat(beats("m1", 2)), "2 5");
  rig.pass(1);
  EXPECT_EQ(beat(beats("m2", 2)), "3");
}

TEST_P(StreamsGroupAssignment, AnAssignmentTimeInTheFutureDelaysNothing) {
  open_with("group.streams.assignment.interval.ms", "1000");
  rig.beat(joins("m1", stateless));
  rig.host.now_ms -= 3'600'000;
  EXPECT_EQ(beat(joins("m2", stateless)), "3 []");
}

TEST_P(StreamsGroupAssignment, TheLastMemberThatLeavesStartsNoInterval) {
  open_with("group.streams.assignment.interval.ms", "1000");
  beat(joins("m1", stateless));
  beat(leaves("m1"));
  EXPECT_EQ(beat(joins("m1", stateless)), "4 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupAssignment, WithoutAnIntervalEachChangeIsAssigned) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(joins("m2", stateless)), "3 []");
  EXPECT_EQ(beat(joins("m3", stateless)), "4 []");
}

TEST_P(StreamsGroupAssignment, AFailedAssignorLeavesTheLastOneAsItWas) {
  rig.beat(joins("m1", stateless));
  ASSERT_FALSE(rig.send(joins("m2", stateless)));
  const Answers answers = rig.fail();
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(answers.front().text(), "2 [] 5");
  EXPECT_EQ(beat(beats("m2", 2)), "3");
}

TEST_P(StreamsGroupAssignment, AHeartbeatDoesNotWaitForASlowAssignorForEver) {
  rig.beat(joins("m1", stateless));
  ASSERT_FALSE(rig.send(joins("m2", stateless)));
  EXPECT_EQ(rig.last.parks.front().deadline_ms, 250U);
  EXPECT_EQ(rig.expire().text(), "2 [] 5");
  EXPECT_THAT(rig.finish(), IsEmpty());
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
}

TEST_P(StreamsGroupAssignment, AResultForADeletedGroupIsNotUsed) {
  ASSERT_FALSE(rig.send(joins("m1", stateless)));
  rig.send(leaves("m1"));
  rig.remove_group();
  ASSERT_FALSE(rig.send(joins("m2", stateless)));
  EXPECT_THAT(rig.finish(), IsEmpty());
  EXPECT_EQ(rig.stored(), "");
}

TEST_P(StreamsGroupAssignment, RevokedTasksMoveOnceTheyAreGivenUp) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(joins("m2", stateless)), "3 []");
  EXPECT_EQ(rig.state(), "Reconciling");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupAssignment, AMemberThatOwnsLessThanItHasIsToldAgain) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2).owns("A0:0 A0:1"));
  rig.beat(beats("m2", 3));  // its answer is lost
  EXPECT_EQ(beat(beats("m2", 3).owns("")), "3 [A0:2]");
  EXPECT_EQ(beat(beats("m2", 3).owns("A0:2")), "3");
}

TEST_P(StreamsGroupAssignment, AMemberThatOwnsWhatItIsToGiveUpIsToldAgain) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));  // its answer is lost
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A0:2")), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3");
}

TEST_P(StreamsGroupAssignment, AMemberThatIsSilentAboutARevocationIsMadeToReport) {
  rig.beat(joins("m1", stateless).with_timeout(300'000));
  rig.beat(joins("m2", stateless));
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  rig.pass(9'999);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  rig.pass(1);
  EXPECT_EQ(beat(beats("m1", 2)), "error 14");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
  rig.pass(10'000);
  EXPECT_EQ(beat(beats("m1", 3)), "3");
}

TEST_P(StreamsGroupAssignment, AnEmptyListFreesNothingWhileTheMemberHasTasks) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(beat(beats("m1", 2).owns("")), "2 [A0:0 A0:1]");
    EXPECT_EQ(beat(beats("m2", 3)), "3");
  }
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
}

TEST_P(StreamsGroupAssignment, AListFromBeforeTheRevocationCountsIfItStandsForTenSeconds) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "2 [A0:0 A0:1]");
  rig.pass(9'999);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  rig.pass(1);
  EXPECT_EQ(beat(beats("m1", 2)), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
}

TEST_P(StreamsGroupAssignment, AListAfterALostResponseIsNoProofOfARevocation) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));  // its response is lost
  Beat reconnected = beats("m1", 2).owns("A0:0 A0:1");
  reconnected.connection = 2;
  EXPECT_EQ(beat(reconnected), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  EXPECT_EQ(beat(reconnected), "3");
}

TEST_P(StreamsGroupAssignment, AReportEndsTheSilence) {
  rig.beat(joins("m1", stateless).with_timeout(300'000));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2));
  rig.pass(10'000);
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A0:2")), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m1", 2)), "2");
}

TEST_P(StreamsGroupAssignment, InKafkasWayNobodyIsMadeToReport) {
  open_with("streams.topology.updates", "kafka");
  rig.beat(joins("m1", stateless).with_timeout(300'000));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2));
  rig.pass(10'000);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
}

TEST_P(StreamsGroupAssignment, AMemberThatMissedItsNewEpochIsToldItsTasks) {
  rig.beat(joins("m1", stateless));
  rig.topic("a", 4);
  rig.beat(beats("m1", 2));  // its answer is lost
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A0:2")), "3 [A0:0 A0:1 A0:2 A0:3]");
}

TEST_P(StreamsGroupAssignment, InKafkasWayNobodyIsToldTasksTwice) {
  open_with("streams.topology.updates", "kafka");
  rig.beat(joins("m1", stateless));
  rig.topic("a", 4);
  rig.beat(beats("m1", 2));
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A0:2")), "3");
}

TEST_P(StreamsGroupAssignment, AMemberThatDoesNotGiveUpItsTasksInTimeIsRemoved) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.pass(1499);
  EXPECT_EQ(rig.state(), "Reconciling");
  rig.pass(1);
  EXPECT_EQ(beat(beats("m1", 2)), "error 25");
  EXPECT_EQ(beat(beats("m2", 3)), "4 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupAssignment, AMemberThatGivesUpItsTasksInTimeStays) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2).owns("A0:0 A0:1"));
  rig.pass(10'000);
  EXPECT_EQ(beat(beats("m1", 3)), "3");
}

TEST_P(StreamsGroupAssignment, MoreStandbysAreAssignedAtTheNextHeartbeatOfAnybody) {
  const Topology stateful{0, {Shape("0").reads({"a"}).keeps("c")}};
  rig.beat(joins("m1", stateful));
  rig.beat(joins("m2", stateful));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2).owns("A0:0 A0:1"));
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
  rig.set("streams.num.standby.replicas", "0", "g");
  EXPECT_EQ(beat(beats("m1", 3)), "3");
  rig.set("streams.num.standby.replicas", "1", "g");
  EXPECT_EQ(beat(beats("m1", 3)), "4 [A0:0 A0:1 S0:2]");
  EXPECT_EQ(beat(beats("m2", 3)), "4 [A0:2 S0:0 S0:1]");
}

TEST_P(StreamsGroupAssignment, TheGroupsOwnAssignorIsAsked) {
  open_with("group.streams.assignors", "sticky,org.example/mine");
  rig.set("streams.assignor.name", "mine", "g");
  rig.send(joins("m1", stateless));
  EXPECT_EQ(rig.runs.front().task.kind, "muster.streams.task-assignor/1 org.example/mine");
  rig.finish();
  rig.set("streams.assignor.name", "", "g");
  rig.send(joins("m2", stateless));
  EXPECT_EQ(rig.runs.front().task.kind, "muster.streams.task-assignor/1 sticky");
}

TEST_P(StreamsGroupAssignment, AStaticMemberComesBackToItsTasksWithoutABump) {
  rig.beat(joins("m1", stateless).with_instance("i1").on("p"));
  EXPECT_EQ(beat(beats("m1", -2).with_instance("i1")), "-2");
  EXPECT_EQ(rig.stored(), "22");
  EXPECT_EQ(beat(joins("m2", stateless).with_instance("i1").on("p")), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(rig.stored(), "-22 -21 -19 19 21 22 22");
  EXPECT_EQ(beat(beats("m1", 2).with_instance("i1")), "error 82");
  EXPECT_EQ(beat(beats("m2", 2).with_instance("i2")), "error 25");
  EXPECT_EQ(beat(joins("m3", stateless).with_instance("i1")), "error 111");
  EXPECT_EQ(beat(joins("m2", stateless).with_instance("i1").on("p")), "2 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupAssignment, ARepeatedStaticJoinGetsTheSameResponse) {
  EXPECT_EQ(beat(joins("m1", stateless).with_instance("i1")), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(beat(joins("m1", stateless).with_instance("i1")), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(rig.stored(), "");
}

TEST_P(StreamsGroupAssignment, AStaticMemberThatStaysAwayIsRemoved) {
  rig.beat(joins("m1", stateless).with_instance("i1"));
  rig.beat(beats("m1", -2).with_instance("i1"));
  rig.pass(45'000);
  EXPECT_EQ(rig.state(), "Empty");
  EXPECT_EQ(rig.stored(), "-22 -21 -19 17 20");
}

TEST_P(StreamsGroupAssignment, AStaticMemberOnAnotherProcessBumpsTheGroup) {
  rig.beat(joins("m1", stateless).with_instance("i1").on("p"));
  rig.beat(beats("m1", -2).with_instance("i1"));
  EXPECT_EQ(beat(joins("m2", stateless).with_instance("i1").on("q")), "3 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupAssignment, AnAssignorInShadowIsMeasuredAndNeverUsed) {
  rig.set("streams.assignor.shadow", "rack-aware", "g");
  ASSERT_FALSE(rig.send(joins("m1", stateless)));
  ASSERT_EQ(rig.runs.size(), 2U);
  EXPECT_EQ(rig.runs[0].task.kind, "muster.streams.task-assignor/1 sticky");
  EXPECT_EQ(rig.runs[1].task.kind, "muster.streams.task-assignor/1 rack-aware");
  EXPECT_EQ(rig.finish().at(0).text(), "2 [A0:0 A0:1 A0:2]");
  EXPECT_THAT(rig.finish(), IsEmpty());
  EXPECT_EQ(rig.last.writes.size(), 0U);
  EXPECT_EQ(rig.host.log_lines.back().second,
            "group g: epoch 2 by 'rack-aware' (shadow): moves 0 tasks, spread 0, 0 ms");
  ASSERT_FALSE(rig.send(joins("m2", stateless)));
  rig.finish();
  EXPECT_THAT(rig.fail(), IsEmpty());
  EXPECT_EQ(rig.last.writes.size(), 0U);
}

TEST_P(StreamsGroupAssignment, TheLastRunsOfAssignorAndShadowAreReportedWithTheirEpochs) {
  rig.set("streams.assignor.shadow", "rack-aware", "g");
  ASSERT_FALSE(rig.send(joins("m1", stateless)));
  rig.finish();
  EXPECT_THAT(rig.report(), ::testing::EndsWith(
                                R"(,"assignors":{"used":{"name":"sticky","epoch":2,"failed":false,)"
                                R"("moved_tasks":0,"spread":0,"ms":0,"unassigned":0,)"
                                R"("standbys":0,"standbys_missing":0,"held_back":0}}})"));
  rig.finish();
  ASSERT_FALSE(rig.send(joins("m2", stateless)));
  rig.finish();
  rig.fail();
  EXPECT_THAT(rig.report(), ::testing::EndsWith(
                                R"(,"assignors":{"used":{"name":"sticky","epoch":3,"failed":false,)"
                                R"("moved_tasks":1,"spread":1,"ms":0,"unassigned":0,)"
                                R"("standbys":0,"standbys_missing":0,"held_back":0},)"
                                R"("shadow":{"name":"rack-aware","epoch":3,"failed":true}}})"));
}

TEST_P(StreamsGroupAssignment, WithoutAShadowNoRunIsReported) {
  rig.set("streams.assignor.shadow", "rack-aware", "g");
  ASSERT_FALSE(rig.send(joins("m1", stateless)));
  rig.finish();
  rig.finish();
  EXPECT_THAT(rig.report(), HasSubstr("assignors"));
  rig.set("streams.assignor.shadow", "", "g");
  rig.beat(joins("m2", stateless));
  EXPECT_THAT(rig.report(), ::testing::Not(HasSubstr("assignors")));
}

TEST_P(StreamsGroupAssignment, EachEpochThatAHeartbeatBringsCountsAsARebalanceAndALeaveDoesNot) {
  const std::string counter =
      "kafka_server_group_coordinator_metrics_streams_group_rebalance_count";
  EXPECT_EQ(rig.host.metrics.at(counter), 0);
  rig.beat(joins("m1", stateless));
  rig.beat(beats("m1", 2));
  EXPECT_EQ(rig.host.metrics.at(counter), 1);
  rig.beat(joins("m2", stateless));
  EXPECT_EQ(rig.host.metrics.at(counter), 2);
  rig.beat(leaves("m2"));
  EXPECT_EQ(rig.host.metrics.at(counter), 2);
}

TEST_P(StreamsGroupAssignment, EachStateOfAGroupIsAMetricFromTheStart) {
  const std::string name = "kafka_server_group_coordinator_metrics_streams_group_count";
  for (const char* state : {"Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"}) {
    EXPECT_TRUE(rig.host.metrics.contains(name + "{state=" + state + "}")) << state;
  }
}

TEST_P(StreamsGroupAssignment, AMemberInANewersStateRecoversOnceItOwnsNothing) {
  rig.beat(joins("m1", stateless));
  for (auto& [key, kept] : rig.shard.stored) {
    // The state is the byte behind version, member epoch and previous epoch.
    if (testing::type_of(key) == 22) kept.second.at(2 + 4 + 4) = 9;
  }
  rig.close();
  rig.open();
  EXPECT_EQ(beat(beats("m1", 2)), "error 110");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0")), "error 110");
  EXPECT_EQ(beat(beats("m1", 2).owns("")), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(beat(beats("m1", 2)), "2");
}

class StreamsGroupStaleTopics : public StreamsGroupAssignment {
 protected:
  // The run for the new epoch sees one partition, as a lagging broker may report it.
  void run_with_fewer_partitions() {
    rig.beat(joins("m1", stateless));
    rig.beat(joins("m2", stateless));
    rig.send(leaves("m2"));
    rig.pass(1000);
    rig.metadata.put("a", {.partitions = 1});
    rig.send(beats("m1", 2));
    rig.topic("a", 1);
    ASSERT_EQ(rig.runs.size(), 1U);
  }
  void expect_all_partitions() {
    rig.pass(1000);
    rig.beat(joins("m1", stateless));  // completes the revocation
    EXPECT_EQ(beat(joins("m1", stateless)), "5 [A0:0 A0:1 A0:2]");
  }
};
BOTH_DOORS(StreamsGroupStaleTopics);

TEST_P(StreamsGroupStaleTopics, ThatChangeBackBeforeTheResultAreAssignedAgain) {
  run_with_fewer_partitions();
  rig.topic("a", 3);
  rig.send(beats("m1", 2));
  rig.finish();
  expect_all_partitions();
}

TEST_P(StreamsGroupStaleTopics, ThatChangeBackAfterAReloadAreAssignedAgain) {
  run_with_fewer_partitions();
  rig.finish();
  rig.reload();
  rig.topic("a", 3);
  expect_all_partitions();
}

}  // namespace assignment_test
}  // namespace muster::streams
