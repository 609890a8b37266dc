// Members come, are given partitions, move on and go: Kafka's flow.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "share_rig.hpp"

namespace muster::share {
namespace {

class ShareGroupHeartbeat : public ::testing::TestWithParam<Door> {
 protected:
  // A member with all partitions of topic a, which has three; at epoch 3.
  void settle() {
    rig.topic("a", 3);
    rig.beat(joins("m1", {"a"}));
    ASSERT_EQ(rig.beat(beats("m1", 2)).text(), "3 [a:0,1,2]");
  }
  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareGroupHeartbeat);

TEST_P(ShareGroupHeartbeat, JoiningGivesNothingUntilPartitionsHaveTheirState) {
  rig.topic("a", 3);
  EXPECT_EQ(rig.beat(joins("m1", {"a"})).text(), "2 []");
  EXPECT_EQ(rig.state_partitions(), "initialized a:0,1,2");
  EXPECT_EQ(rig.beat(beats("m1", 2)).text(), "3 [a:0,1,2]");
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "3");
}

TEST_P(ShareGroupHeartbeat, TheFirstRecordsAreKafkas) {
  rig.topic("a", 1);
  rig.send(joins("m1", {"a"}));
  EXPECT_EQ(rig.stored(), "10 11 15");
  EXPECT_EQ(rig.finish().at(0).text(), "2 []");
  EXPECT_EQ(rig.stored(), "13 12 14");
}

TEST_P(ShareGroupHeartbeat, SteadyBeatsStoreNothingAndRenewTheSession) {
  settle();
  const std::string key = "session 1 g m1";
  rig.pass(4000);
  ASSERT_EQ(rig.send(beats("m1", 3))->text(), "3");
  EXPECT_TRUE(rig.last.writes.empty());
  EXPECT_EQ(rig.timers.at(key), rig.host.now_ms + 45'000);
}

TEST_P(ShareGroupHeartbeat, AFullRequestIsToldTheAssignmentAgain) {
  settle();
  EXPECT_EQ(rig.beat(beats("m1", 3).on({"a"})).text(), "3 [a:0,1,2]");
}

TEST_P(ShareGroupHeartbeat, ThePreviousEpochIsEnoughAndTheCurrentOneComesBack) {
  settle();
  EXPECT_EQ(rig.beat(beats("m1", 2)).text(), "3 [a:0,1,2]");
}

TEST_P(ShareGroupHeartbeat, AnEpochTwoBackOrAheadIsFenced) {
  settle();
  EXPECT_EQ(rig.beat(beats("m1", 1)).text(), "error 110");
  const Answer ahead = rig.beat(beats("m1", 4));
  EXPECT_EQ(ahead.text(), "error 110");
  EXPECT_EQ(ahead.message,
            "The share group member has a greater member epoch (4) than the one known by the group "
            "coordinator (3). The member must abandon all its partitions and rejoin.");
}

TEST_P(ShareGroupHeartbeat, RejoiningWithEpochZeroKeepsTheMember) {
  settle();
  EXPECT_EQ(rig.beat(joins("m1", {"a"})).text(), "3 [a:0,1,2]");
  EXPECT_EQ(rig.last.records().size(), 0U);
}

TEST_P(ShareGroupHeartbeat, AMissingTopicGivesNothingUntilItIsThere) {
  EXPECT_EQ(rig.beat(joins("m1", {"a"})).text(), "2 []");
  EXPECT_EQ(rig.beat(beats("m1", 2)).text(), "2");
  EXPECT_EQ(rig.state_partitions(), "");
  rig.topic("a", 2);
  EXPECT_EQ(rig.beat(beats("m1", 2)).text(), "3");
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "4 [a:0,1]");
}

TEST_P(ShareGroupHeartbeat, MorePartitionsAreAssignedOnceTheyHaveTheirState) {
  settle();
  rig.topic("a", 5);
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "4");
  EXPECT_EQ(rig.state_partitions(), "initialized a:0,1,2,3,4");
  EXPECT_EQ(rig.beat(beats("m1", 4)).text(), "5 [a:0,1,2,3,4]");
}

TEST_P(ShareGroupHeartbeat, ADeletedTopicLeavesTheAssignmentAndRecord15WithItsState) {
  settle();
  rig.remove_topic("a");
  EXPECT_EQ(rig.stored(), "15 -12336 -12336 -12336");
  EXPECT_EQ(rig.state_partitions(), "");
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "4 []");
}

TEST_P(ShareGroupHeartbeat, AFullGroupRefusesNewMembersOnly) {
  ShareRig small(GetParam(), false);
  small.set("group.share.max.size", "1");
  small.open();
  small.topic("a", 1);
  small.beat(joins("m1", {"a"}));
  const Answer second = small.beat(joins("m2", {"a"}));
  EXPECT_EQ(second.text(), "error 81");
  EXPECT_EQ(second.message, "The share group has reached its maximum capacity of 1 members.");
  EXPECT_EQ(small.beat(beats("m2", 5)).text(), "error 81");
  EXPECT_EQ(small.beat(beats("m1", 2)).text(), "3 [a:0]");
}

TEST_P(ShareGroupHeartbeat, WhoLeavesIsToldSoAndOthersGetItsPartitions) {
  settle();
  EXPECT_EQ(rig.beat(joins("m2", {"a"})).text(), "4 [a:1]");
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "4 [a:0,2]");
  const Answer left = rig.beat(leaves("m2"));
  EXPECT_EQ(left.text(), "-1");
  EXPECT_EQ(left.interval_ms, 0);
  EXPECT_EQ(left.member, "m2");
  EXPECT_EQ(rig.stored(), "-14 -13 -10 11");
  EXPECT_EQ(rig.beat(beats("m1", 4)).text(), "5 [a:0,1,2]");
}

TEST_P(ShareGroupHeartbeat, TheGroupStaysWhenItsLastMemberLeaves) {
  settle();
  rig.beat(leaves("m1"));
  EXPECT_EQ(rig.listed(), "share/share/Empty");
  EXPECT_TRUE(rig.timers.empty());
  EXPECT_EQ(rig.beat(joins("m1", {"a"})).text(), "5 [a:0,1,2]");
}

TEST_P(ShareGroupHeartbeat, ASilentMemberIsRemoved) {
  settle();
  rig.pass(45'000);
  EXPECT_EQ(rig.stored(), "-14 -13 -10 11");
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "error 25");
}

TEST_P(ShareGroupHeartbeat, SessionsStartAnewAfterAReload) {
  settle();
  rig.pass(40'000);
  rig.reload();
  rig.pass(44'000);
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "3");
}

TEST_P(ShareGroupHeartbeat, UnknownGroupsAndMembersAreRefused) {
  EXPECT_EQ(rig.beat(beats("m1", 1)).text(), "error 25");
  EXPECT_EQ(rig.beat(leaves("m1")).message, "Member m1 is not a member of group g.");
  settle();
  EXPECT_EQ(rig.beat(beats("m2", 1)).text(), "error 25");
  EXPECT_EQ(rig.beat(leaves("m2")).message, "Member m2 is not a member of group g.");
}

TEST_P(ShareGroupHeartbeat, AnotherProtocolsGroupIsNotTakenOver) {
  Beat join = joins("m1", {"a"});
  join.owner = "classic";
  const Answer answer = rig.beat(join);
  EXPECT_EQ(answer.text(), "error 69");
  EXPECT_EQ(answer.message, "Group g is not a share group.");
}

TEST_P(ShareGroupHeartbeat, AssignmentsKeepTheirIntervalWithoutABumpStorm) {
  ShareRig slow(GetParam(), false);
  slow.set("group.share.assignment.interval.ms", "1000");
  slow.open();
  slow.topic("a", 3);
  slow.beat(joins("m1", {"a"}));
  EXPECT_EQ(slow.beat(beats("m1", 2)).text(), "2");  // epoch 3 is due, and has to wait
  EXPECT_EQ(slow.stored(), "11");
  EXPECT_EQ(slow.beat(beats("m1", 2)).text(), "2");
  EXPECT_EQ(slow.stored(), "");
  EXPECT_EQ(slow.beat(joins("m2", {"a"})).text(), "2 []");
  slow.pass(1000);
  EXPECT_EQ(slow.beat(beats("m1", 2)).text(), "4 [a:0,2]");
}

TEST_P(ShareGroupHeartbeat, ChangedTopicsMoveTheEpochAndFilterWhatIsHeld) {
  settle();
  rig.topic("b", 1);
  EXPECT_EQ(rig.beat(beats("m1", 3).on({"b"})).text(), "4 []");
  EXPECT_EQ(rig.beat(beats("m1", 4)).text(), "5 [b:0]");
}

TEST_P(ShareGroupHeartbeat, ANewRackIsStoredWithoutANewEpoch) {
  settle();
  EXPECT_EQ(rig.beat(beats("m1", 3).in_rack("r1")).text(), "3");
  EXPECT_EQ(rig.stored(), "10");
}

TEST_P(ShareGroupHeartbeat, OnlyInitializedPartitionsAreAssignable) {
  rig.topic("a", 2);
  rig.send(joins("m1", {"a"}));
  EXPECT_EQ(rig.runs.front().assignable(), "");
  rig.finish();
  rig.pass(0);
  rig.send(beats("m1", 2));
  EXPECT_EQ(rig.runs.front().assignable(), "a:0,1");
}

TEST_P(ShareGroupHeartbeat, TheAssignorSeesWhatMembersWereMeantToHave) {
  settle();
  rig.send(joins("m2", {"a"}));
  EXPECT_EQ(rig.runs.front().current("m1"), "a:0,1,2");
  EXPECT_EQ(rig.runs.front().current("m2"), "");
}

TEST_P(ShareGroupHeartbeat, AFailingAssignorLeavesTheLastTarget) {
  settle();
  rig.send(joins("m2", {"a"}));
  EXPECT_EQ(rig.fail().at(0).text(), "3 []");
  EXPECT_EQ(rig.beat(beats("m1", 3)).text(), "4 [a:0,2]");
}

TEST_P(ShareGroupHeartbeat, ASlowAssignorHoldsNobodyForLong) {
  settle();
  rig.send(joins("m2", {"a"}));
  EXPECT_EQ(rig.expire().text(), "3 []");
  EXPECT_TRUE(rig.finish().empty());
  EXPECT_EQ(rig.beat(beats("m2", 3)).text(), "4 [a:1]");
}

TEST_P(ShareGroupHeartbeat, MembersThatLeftMeanwhileAreSkipped) {
  settle();
  rig.send(joins("m2", {"a"}));
  rig.send(leaves("m1"));
  rig.finish();
  EXPECT_EQ(rig.stored(), "13 12 14");
  rig.reload();
}

TEST_P(ShareGroupHeartbeat, AResultOfAFormerGroupIsDropped) {
  settle();
  rig.send(joins("m2", {"a"}));
  rig.send(leaves("m1"));
  rig.send(leaves("m2"));
  ASSERT_EQ(rig.remove_group(), 0);
  rig.parked.clear();
  EXPECT_TRUE(rig.finish().empty());
  EXPECT_TRUE(rig.last.writes.empty());
}

class ShareGroupStaleTopics : public ShareGroupHeartbeat {
 protected:
  // The run for the new epoch sees one partition, as a lagging broker may report it.
  void run_with_fewer_partitions() {
    settle();
    rig.beat(joins("m2", {"a"}));
    rig.send(leaves("m2"));
    rig.pass(1000);
    rig.metadata.put("a", {.partitions = 1});
    rig.send(beats("m1", 3));
    rig.topic("a", 1);
    ASSERT_EQ(rig.runs.size(), 1U);
  }
  void expect_all_partitions() {
    rig.pass(1000);
    EXPECT_EQ(rig.beat(joins("m1", {"a"})).text(), "6 [a:0,1,2]");
  }
};
BOTH_DOORS(ShareGroupStaleTopics);

TEST_P(ShareGroupStaleTopics, ThatChangeBackBeforeTheResultAreAssignedAgain) {
  run_with_fewer_partitions();
  rig.topic("a", 3);
  rig.send(beats("m1", 3));
  rig.finish();
  expect_all_partitions();
}

TEST_P(ShareGroupStaleTopics, ThatChangeBackAfterAReloadAreAssignedAgain) {
  run_with_fewer_partitions();
  rig.finish();
  rig.reload();
  rig.topic("a", 3);
  expect_all_partitions();
}

}  // namespace
}  // namespace muster::share
