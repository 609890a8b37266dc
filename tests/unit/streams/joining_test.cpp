// Joins, leaves and epochs of streams groups, through the shard.
#include <gmock/gmock.h>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace joining_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const Topology stateless{0, {Shape("0").reads({"a"})}};

class StreamsGroupHeartbeat : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override { rig.topic("a", 3); }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupHeartbeat);

TEST_P(StreamsGroupHeartbeat, TheFirstMemberGetsAllTasksAtOnceWithoutADelay) {
  const Answer answer = rig.beat(joins("m1", stateless));
  EXPECT_EQ(answer.text(), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(answer.member, "m1");
  EXPECT_EQ(answer.interval_ms, 5000);
  EXPECT_EQ(answer.task_offset_interval_ms, 60000);
  EXPECT_EQ(answer.recovery_lag, 10000);
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupHeartbeat, RecordsComeInKafkasOrder) {
  ASSERT_FALSE(rig.send(joins("m1", stateless)));
  EXPECT_EQ(rig.stored(), "19 23 17");
  rig.finish();
  EXPECT_EQ(rig.stored(), "21 20 22");
}

TEST_P(StreamsGroupHeartbeat, ASteadyMemberIsToldNothingAndNothingIsStored) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(rig.stored(), "");
  EXPECT_EQ(rig.last.timers.size(), 1U);
}

TEST_P(StreamsGroupHeartbeat, AnUnknownGroupIsMadeByAJoinOnly) {
  EXPECT_EQ(rig.beat(beats("m1", 5)).text(), "error 25");
  EXPECT_EQ(rig.beat(leaves("m1")).text(), "error 25");
  EXPECT_EQ(rig.state(), "none");
  EXPECT_EQ(beat(joins("m1", stateless)), "2 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupHeartbeat, AGroupIsNotMadeOfATopologyThatCannotBe) {
  const Topology nothing_read{0, {Shape("0").keeps("c")}};
  EXPECT_EQ(beat(joins("m1", nothing_read)), "error 130");
  EXPECT_EQ(rig.stored(), "");
  EXPECT_EQ(rig.state(), "none");
}

TEST_P(StreamsGroupHeartbeat, ATopologyWithoutSubtopologiesIsJoined) {
  EXPECT_EQ(beat(joins("m1", Topology{})), "2 []");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupHeartbeat, AFullGroupTakesNobodyNewButThoseWhoAreThere) {
  rig.close();
  rig.set("group.streams.max.size", "1");
  rig.open();
  rig.beat(joins("m1", stateless).with_instance("i1"));
  EXPECT_EQ(beat(joins("m2", stateless)), "error 81");
  rig.beat(beats("m1", -2).with_instance("i1"));
  EXPECT_EQ(beat(joins("m2", stateless).with_instance("i1")), "3 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(beat(joins("m2", stateless)), "3 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupHeartbeat, AnEpochAheadIsFencedAndTheMemberStays) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(beats("m1", 3)), "error 110");
  EXPECT_EQ(beat(beats("m1", 2)), "2");
}

TEST_P(StreamsGroupHeartbeat, AnUnknownMemberIsRefused) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(beats("m2", 2)), "error 25");
  EXPECT_EQ(beat(leaves("m2")), "error 25");
}

TEST_P(StreamsGroupHeartbeat, ThePreviousEpochIsTakenWithASubsetOfTheTasks) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(beats("m1", 2).with_timeout(1000)), "3");
  EXPECT_EQ(beat(beats("m1", 2)), "3 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:1")), "3 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:1 S0:2")), "3 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(beat(beats("m1", 3).with_timeout(1200)), "4");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:1")), "error 110");
}

TEST_P(StreamsGroupHeartbeat, ARejoinOfAMemberWithTasksKeepsEpochAndTasks) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(joins("m1", stateless)), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(rig.stored(), "");
}

TEST_P(StreamsGroupHeartbeat, AMemberThatLeavesBumpsTheGroup) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2).owns("A0:0 A0:1"));
  const Answer left = rig.beat(leaves("m2"));
  EXPECT_EQ(left.text(), "-1");
  EXPECT_EQ(left.member, "m2");
  EXPECT_EQ(left.interval_ms, 0);
  EXPECT_EQ(left.recovery_lag, -1);
  EXPECT_EQ(rig.stored(), "-22 -21 -19 17");
  EXPECT_EQ(rig.state(), "Assigning");
  EXPECT_EQ(beat(beats("m1", 3)), "4 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupHeartbeat, AnEmptyGroupsAssignmentIsUpToDate) {
  rig.beat(joins("m1", stateless));
  rig.beat(leaves("m1"));
  EXPECT_EQ(rig.stored(), "-22 -21 -19 17 20");
  EXPECT_EQ(rig.state(), "Empty");
  EXPECT_EQ(beat(joins("m1", stateless)), "4 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupHeartbeat, AMemberOfAnotherProcessBumpsTheGroup) {
  rig.beat(joins("m1", stateless));
  EXPECT_EQ(beat(beats("m1", 2).on("elsewhere")), "3");
  EXPECT_EQ(beat(beats("m1", 3).on("elsewhere")), "3");
  EXPECT_EQ(rig.stored(), "");
}

TEST_P(StreamsGroupHeartbeat, TheSessionEndsUnlessTheMemberIsHeardOf) {
  rig.beat(joins("m1", stateless));
  rig.pass(44'999);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  rig.pass(44'999);
  EXPECT_EQ(rig.state(), "Stable");
  rig.pass(1);
  EXPECT_EQ(rig.state(), "Empty");
  EXPECT_EQ(beat(beats("m1", 2)), "error 25");
}

TEST_P(StreamsGroupHeartbeat, AReloadStartsSessionsAnewAndFencesNobody) {
  rig.beat(joins("m1", stateless));
  rig.pass(40'000);
  rig.reload();
  rig.pass(44'999);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
}

TEST_P(StreamsGroupHeartbeat, AForeignGroupIsNotJoinedUnlessItIsAnEmptyClassicOne) {
  testing::FakeOwner owner("consumer");
  rig.own("g", owner);
  Beat join = joins("m1", stateless);
  join.owner = "consumer";
  owner.state = "Empty";
  EXPECT_EQ(beat(join), "error 69");
  owner.type = "classic";
  owner.state = "Stable";
  owner.protocol_type = "connect";
  EXPECT_EQ(beat(join), "error 69");
  EXPECT_THAT(owner.removed, IsEmpty());
  owner.state = "Empty";
  owner.remove_writes = {{"consumer", false, {0, 2, 0, 1, 'g'}, std::nullopt}};
  EXPECT_EQ(beat(join), "2 [A0:0 A0:1 A0:2]");
  EXPECT_THAT(owner.removed, ElementsAre("g"));
  EXPECT_EQ(rig.owner_of("g"), "streams");
}

TEST_P(StreamsGroupHeartbeat, VersionZeroHasTheOldLagAndVersionOneTheNew) {
  const Answer old = rig.beat(joins("m1", stateless).with_version(0));
  EXPECT_EQ(old.text(), "2 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(old.legacy_lag, 0);
  EXPECT_EQ(old.task_offset_interval_ms, 60000);
  EXPECT_EQ(rig.beat(beats("m1", 2).with_version(1)).recovery_lag, 10000);
}

TEST_P(StreamsGroupHeartbeat, MissingTagsAreToldToVersionOneOnly) {
  rig.set("streams.rack.aware.assignment.tags", "zone,cluster", "g");
  const Answer answer = rig.beat(joins("m1", stateless).with_tags({{"zone", "z1"}}));
  EXPECT_THAT(answer.statuses, ElementsAre(HasSubstr("[cluster]")));
  EXPECT_EQ(beat(beats("m1", 2)), "2 6");
  EXPECT_EQ(beat(beats("m1", 2).with_version(0)), "2");
  EXPECT_EQ(beat(beats("m1", 2).with_tags({{"zone", "z1"}, {"cluster", "c"}})), "3");
}

TEST_P(StreamsGroupHeartbeat, ShutdownIsToldToAllUntilTheGroupIsEmpty) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.beat(beats("m1", 2).owns("A0:0 A0:1"));
  EXPECT_EQ(beat(beats("m1", 3).shutting_down()), "3 4");
  const Answer told = rig.beat(beats("m2", 3));
  EXPECT_THAT(told.statuses, ElementsAre(HasSubstr("Streams group member m1 encountered")));
  rig.beat(leaves("m1"));
  EXPECT_EQ(beat(beats("m2", 3)), "4 [A0:0 A0:1 A0:2] 4");
  rig.beat(leaves("m2"));
  EXPECT_THAT(rig.beat(joins("m3", stateless)).statuses, IsEmpty());
}

TEST_P(StreamsGroupHeartbeat, ShutdownWhileLeavingWorksToo) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(leaves("m1").shutting_down());
  EXPECT_THAT(rig.beat(beats("m2", 3)).statuses, ElementsAre(HasSubstr("member m1")));
}

}  // namespace joining_test
}  // namespace muster::streams
