// The steps of a member towards its target: states, epochs, conflicts between processes, changes of
// role in place.
#include <gmock/gmock.h>

#include "assignment/reconcile.hpp"
#include "membership/group.hpp"
#include "notation.hpp"

namespace muster::streams {
namespace {

class StreamsReconciliation : public ::testing::Test {
 protected:
  // A member that is stable at an epoch with these tasks.
  void stable(std::string_view member, std::string_view process, std::int32_t epoch,
              std::string_view holds) {
    put(member, process, {epoch, epoch - 1, MemberState::stable, held(holds), {}});
  }
  void put(std::string_view member, std::string_view process, CurrentAssignment current) {
    MemberMetadata metadata;
    metadata.process_id = process;
    group.put_metadata(member, metadata);
    group.put_current(member, std::move(current));
  }

  // One heartbeat of the member, kept; "fenced" if it must be.
  std::string beat(std::string_view member, std::int32_t target_epoch, std::string_view target,
                   std::optional<std::string_view> owns = std::nullopt) {
    const TasksByRole wanted = tasks(target);
    std::optional<TasksByRole> owned;
    if (owns) owned = tasks(*owns);
    const Member& of = *group.find_member(member);
    const auto next = reconcile({of.current, of.metadata->process_id, target_epoch, wanted,
                                 owned ? &*owned : nullptr, group.owners()});
    if (!next) return "fenced";
    const std::string text = to_text(*next);
    group.put_current(member, *next);
    return text;
  }

  Group group;
};

TEST_F(StreamsReconciliation, AStableMemberAtTheTargetsEpochStaysWhatItIs) {
  stable("m1", "p1", 5, "A0:0@3 S1:1");
  EXPECT_EQ(beat("m1", 5, "A0:1"), "5<-4 STABLE [A0:0@3 S1:1]");
}

TEST_F(StreamsReconciliation, ANewEpochWithTheSameTasksMovesTheEpochAlone) {
  stable("m1", "p1", 5, "A0:0@3 S1:1 W2:0");
  EXPECT_EQ(beat("m1", 6, "A0:0 S1:1 W2:0"), "6<-5 STABLE [A0:0@3 S1:1 W2:0]");
}

TEST_F(StreamsReconciliation, NewTasksOfAnyRoleAreHandedOutAtTheTargetsEpoch) {
  stable("m1", "p1", 2, "A0:0@2");
  EXPECT_EQ(beat("m1", 4, "A0:0 A0:1 S1:0 W1:1"), "4<-2 STABLE [A0:0@2 A0:1@4 S1:0 W1:1]");
}

TEST_F(StreamsReconciliation, AssignmentEpochsOfKeptTasksSurviveThreeRebalances) {
  stable("m1", "p1", 1, "");
  EXPECT_EQ(beat("m1", 2, "A0:0"), "2<-1 STABLE [A0:0@2]");
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1"), "3<-2 STABLE [A0:0@2 A0:1@3]");
  EXPECT_EQ(beat("m1", 4, "A0:0 A0:1 A0:2"), "4<-3 STABLE [A0:0@2 A0:1@3 A0:2@4]");
}

TEST_F(StreamsReconciliation, RevokedTasksHoldTheEpochUntilTheyAreGone) {
  stable("m1", "p1", 2, "A0:0@2 A0:1@2 A0:2@2");
  const std::string waits = "2<-2 UNREVOKED [A0:0@2 A0:1@2] revokes [A0:2@2]";
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1"), waits);
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1"), waits);
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1", "A0:0 A0:1 A0:2"), waits);
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1", "A0:0 A0:1"), "3<-2 STABLE [A0:0@2 A0:1@2]");
}

TEST_F(StreamsReconciliation, StandbyAndWarmUpTasksAreRevokedLikeActiveOnes) {
  stable("m1", "p1", 2, "A0:0@2 S1:0 W2:0");
  EXPECT_EQ(beat("m1", 3, "A0:0", "A0:0 S1:0 W2:0"), "2<-2 UNREVOKED [A0:0@2] revokes [S1:0 W2:0]");
  EXPECT_EQ(beat("m1", 3, "A0:0", "A0:0 W2:0"), "2<-2 UNREVOKED [A0:0@2] revokes [S1:0 W2:0]");
  EXPECT_EQ(beat("m1", 3, "A0:0", "A0:0"), "3<-2 STABLE [A0:0@2]");
}

TEST_F(StreamsReconciliation, ATaskOwnedInAnotherRoleIsNotTheRevokedOne) {
  stable("m1", "p1", 2, "A0:0@2 S1:0");
  EXPECT_EQ(beat("m1", 3, "A0:0", "A0:0 W1:0"), "3<-2 STABLE [A0:0@2]");
}

TEST_F(StreamsReconciliation, TasksThatAreGoneAlreadyNeedNoRevocation) {
  stable("m1", "p1", 2, "A0:0@2 A0:1@2");
  EXPECT_EQ(beat("m1", 3, "A0:0", "A0:0"), "3<-2 STABLE [A0:0@2]");
}

TEST_F(StreamsReconciliation, GainsWaitWhileSomethingIsRevoked) {
  stable("m1", "p1", 2, "A0:0@2");
  EXPECT_EQ(beat("m1", 3, "A0:1", "A0:0"), "2<-2 UNREVOKED [] revokes [A0:0@2]");
  EXPECT_EQ(beat("m1", 3, "A0:1", ""), "3<-2 STABLE [A0:1@3]");
}

TEST_F(StreamsReconciliation, ATargetThatChangesMeanwhileIsLookedAtOnceTheRevokedTasksAreGone) {
  stable("m1", "p1", 2, "A0:0@2 A0:1@2");
  EXPECT_EQ(beat("m1", 3, "A0:0", "A0:0 A0:1"), "2<-2 UNREVOKED [A0:0@2] revokes [A0:1@2]");
  EXPECT_EQ(beat("m1", 4, "A0:1", "A0:0 A0:1"), "2<-2 UNREVOKED [A0:0@2] revokes [A0:1@2]");
  // The epoch is one further than the one at which the first tasks were revoked.
  EXPECT_EQ(beat("m1", 5, "A0:2", "A0:0"), "3<-2 UNREVOKED [] revokes [A0:0@2]");
  EXPECT_EQ(beat("m1", 5, "A0:2", ""), "5<-3 STABLE [A0:2@5]");
}

TEST_F(StreamsReconciliation, WhatTheMemberItselfWasToRevokeItGetsBackAStepLater) {
  stable("m1", "p1", 2, "A0:0@2");
  EXPECT_EQ(beat("m1", 3, "", "A0:0"), "2<-2 UNREVOKED [] revokes [A0:0@2]");
  EXPECT_EQ(beat("m1", 4, "A0:0", ""), "4<-2 UNRELEASED []");
  EXPECT_EQ(beat("m1", 4, "A0:0", ""), "4<-4 STABLE [A0:0@4]");
}

TEST_F(StreamsReconciliation, AnActiveTaskOfAnotherProcessIsWaitedFor) {
  stable("m1", "p1", 2, "A0:0@2 A0:1@2 A0:2@2");
  stable("m2", "p2", 0, "");
  EXPECT_EQ(beat("m2", 3, "A0:2"), "3<-0 UNRELEASED []");
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1"), "2<-2 UNREVOKED [A0:0@2 A0:1@2] revokes [A0:2@2]");
  EXPECT_EQ(beat("m2", 3, "A0:2"), "3<-3 UNRELEASED []");
  EXPECT_EQ(beat("m1", 3, "A0:0 A0:1", "A0:0 A0:1"), "3<-2 STABLE [A0:0@2 A0:1@2]");
  EXPECT_EQ(beat("m2", 3, "A0:2"), "3<-3 STABLE [A0:2@3]");
}

TEST_F(StreamsReconciliation, WhatIsFreeIsHandedOutWhileTheRestIsWaitedFor) {
  stable("m1", "p1", 2, "A0:0@2");
  stable("m2", "p2", 0, "");
  EXPECT_EQ(beat("m2", 3, "A0:0 A0:1 S1:0"), "3<-0 UNRELEASED [A0:1@3 S1:0]");
  group.drop_current("m1");
  EXPECT_EQ(beat("m2", 3, "A0:0 A0:1 S1:0"), "3<-3 STABLE [A0:0@3 A0:1@3 S1:0]");
}

TEST_F(StreamsReconciliation, AWaitingMemberFollowsANewTarget) {
  stable("m1", "p1", 2, "A0:0@2");
  put("m2", "p2", {3, 2, MemberState::unreleased_tasks, held("A0:1@3"), {}});
  EXPECT_EQ(beat("m2", 4, "A0:2", "A0:1"), "3<-3 UNREVOKED [] revokes [A0:1@3]");
  EXPECT_EQ(beat("m2", 4, "A0:2", ""), "4<-3 STABLE [A0:2@4]");
}

TEST_F(StreamsReconciliation, AnActiveTaskThatMovesWithinAProcessIsWaitedForToo) {
  stable("m1", "p1", 2, "A0:0@2");
  stable("m2", "p1", 2, "");
  EXPECT_EQ(beat("m2", 3, "A0:0"), "3<-2 UNRELEASED []");
  EXPECT_EQ(beat("m1", 3, "", "A0:0"), "2<-2 UNREVOKED [] revokes [A0:0@2]");
  EXPECT_EQ(beat("m2", 3, "A0:0"), "3<-3 UNRELEASED []");
  EXPECT_EQ(beat("m1", 3, "", ""), "3<-2 STABLE []");
  EXPECT_EQ(beat("m2", 3, "A0:0"), "3<-3 STABLE [A0:0@3]");
}

TEST_F(StreamsReconciliation, AStandbyOfTheOwnProcessBlocksAnActiveTaskOfAnotherMember) {
  stable("m1", "p1", 2, "S0:0");
  stable("m2", "p1", 2, "");
  EXPECT_EQ(beat("m2", 3, "A0:0"), "3<-2 UNRELEASED []");
  EXPECT_EQ(beat("m1", 3, "", ""), "3<-2 STABLE []");
  EXPECT_EQ(beat("m2", 3, "A0:0"), "3<-3 STABLE [A0:0@3]");
}

TEST_F(StreamsReconciliation, AWarmUpOfTheOwnProcessBlocksAnActiveTaskOfAnotherMember) {
  stable("m1", "p1", 2, "W0:0");
  stable("m2", "p1", 2, "");
  EXPECT_EQ(beat("m2", 3, "A0:0"), "3<-2 UNRELEASED []");
}

TEST_F(StreamsReconciliation, StandbysAndWarmUpsOfOtherProcessesBlockNothing) {
  stable("m1", "p1", 2, "S0:0 W0:1 S0:2 W0:3 A0:4@2 A0:5@2");
  stable("m2", "p2", 2, "");
  EXPECT_EQ(beat("m2", 3, "A0:0 A0:1 S0:2 S0:3 S0:4 W0:5"),
            "3<-2 STABLE [A0:0@3 A0:1@3 S0:2 S0:3 S0:4 W0:5]");
}

TEST_F(StreamsReconciliation, AnythingOfAnotherMemberOfTheProcessBlocksAStandby) {
  stable("m1", "p1", 2, "A0:0@2 S0:1 W0:2");
  stable("m2", "p1", 2, "");
  EXPECT_EQ(beat("m2", 3, "S0:0"), "3<-2 UNRELEASED []");
  EXPECT_EQ(beat("m2", 3, "S0:1"), "3<-3 UNRELEASED []");
  EXPECT_EQ(beat("m2", 3, "S0:2"), "3<-3 UNRELEASED []");
}

TEST_F(StreamsReconciliation, AnythingOfAnotherMemberOfTheProcessBlocksAWarmUp) {
  stable("m1", "p1", 2, "A0:0@2 S0:1 W0:2");
  stable("m2", "p1", 2, "");
  EXPECT_EQ(beat("m2", 3, "W0:0"), "3<-2 UNRELEASED []");
  EXPECT_EQ(beat("m2", 3, "W0:1"), "3<-3 UNRELEASED []");
  EXPECT_EQ(beat("m2", 3, "W0:2"), "3<-3 UNRELEASED []");
}

TEST_F(StreamsReconciliation, TasksStillToBeRevokedCountAsTheirProcesss) {
  put("m1", "p1", {2, 2, MemberState::unrevoked_tasks, {}, held("A0:0@2 S0:1 W0:2")});
  stable("m2", "p1", 2, "");
  EXPECT_EQ(beat("m2", 3, "A0:0 S0:1 W0:2"), "3<-2 UNRELEASED []");
}

TEST_F(StreamsReconciliation, AStandbyIsPromotedInOneStepWhereNothingIsRevoked) {
  stable("m1", "p1", 2, "S0:0 A1:0@2");
  EXPECT_EQ(beat("m1", 3, "A0:0 A1:0", "S0:0 A1:0"), "3<-2 STABLE [A0:0@3 A1:0@2]");
}

TEST_F(StreamsReconciliation, AWarmUpIsPromotedInOneStepToo) {
  stable("m1", "p1", 2, "W0:0");
  EXPECT_EQ(beat("m1", 3, "A0:0", "W0:0"), "3<-2 STABLE [A0:0@3]");
}

TEST_F(StreamsReconciliation, APromotedStandbyIsKeptWhileSomethingElseIsRevoked) {
  stable("m1", "p1", 2, "S0:0 A1:0@2");
  EXPECT_EQ(beat("m1", 3, "A0:0", "S0:0 A1:0"), "2<-2 UNREVOKED [S0:0] revokes [A1:0@2]");
  EXPECT_EQ(beat("m1", 3, "A0:0", "S0:0"), "3<-2 STABLE [A0:0@3]");
}

TEST_F(StreamsReconciliation, APromotedStandbyIsKeptUntilTheOtherProcessLetsGo) {
  stable("m1", "p1", 2, "A0:0@2");
  stable("m2", "p2", 2, "S0:0");
  EXPECT_EQ(beat("m2", 3, "A0:0", "S0:0"), "3<-2 UNRELEASED [S0:0]");
  EXPECT_EQ(beat("m1", 3, "", ""), "3<-2 STABLE []");
  EXPECT_EQ(beat("m2", 3, "A0:0", "S0:0"), "3<-3 STABLE [A0:0@3]");
}

TEST_F(StreamsReconciliation, APromotedWarmUpIsKeptUntilTheOtherProcessLetsGo) {
  stable("m1", "p1", 2, "A0:0@2");
  stable("m2", "p2", 2, "W0:0");
  EXPECT_EQ(beat("m2", 3, "A0:0", "W0:0"), "3<-2 UNRELEASED [W0:0]");
  EXPECT_EQ(beat("m1", 3, "", ""), "3<-2 STABLE []");
  EXPECT_EQ(beat("m2", 3, "A0:0", "W0:0"), "3<-3 STABLE [A0:0@3]");
}

TEST_F(StreamsReconciliation, ADemotedTaskStandsByWhileItIsStillRevokedAsActive) {
  stable("m1", "p1", 2, "A0:0@2 A1:0@2");
  EXPECT_EQ(beat("m1", 3, "S0:0 A1:0", "A0:0 A1:0"),
            "2<-2 UNREVOKED [A1:0@2 S0:0] revokes [A0:0@2]");
  EXPECT_EQ(beat("m1", 3, "S0:0 A1:0", "A1:0 S0:0"), "3<-2 STABLE [A1:0@2 S0:0]");
}

TEST_F(StreamsReconciliation, ATaskIsNotDemotedToAWarmUpInPlace) {
  stable("m1", "p1", 2, "A0:0@2");
  EXPECT_EQ(beat("m1", 3, "W0:0", "A0:0"), "2<-2 UNREVOKED [] revokes [A0:0@2]");
  EXPECT_EQ(beat("m1", 3, "W0:0", ""), "3<-2 UNRELEASED []");
  EXPECT_EQ(beat("m1", 3, "W0:0", ""), "3<-3 STABLE [W0:0]");
}

TEST_F(StreamsReconciliation, StandbyAndWarmUpTurnIntoEachOtherInPlace) {
  stable("m1", "p1", 2, "S0:0 W1:0");
  EXPECT_EQ(beat("m1", 3, "W0:0 S1:0", "S0:0 W1:0"), "3<-2 STABLE [S1:0 W0:0]");
}

TEST_F(StreamsReconciliation, ConversionsGoOnWhileSomethingElseIsRevoked) {
  stable("m1", "p1", 2, "A2:0@2 S0:0 W1:0");
  EXPECT_EQ(beat("m1", 3, "W0:0 S1:0", "A2:0 S0:0 W1:0"),
            "2<-2 UNREVOKED [S1:0 W0:0] revokes [A2:0@2]");
}

TEST_F(StreamsReconciliation, AMemberInAnUnknownStateGoesOnOnlyWithoutTasks) {
  put("m1", "p1", {5, 4, MemberState::unknown, held("A0:0@3"), {}});
  EXPECT_EQ(beat("m1", 6, "A0:0"), "fenced");
  EXPECT_EQ(beat("m1", 6, "A0:0", "A0:0"), "fenced");
  EXPECT_EQ(beat("m1", 6, "A0:0 A0:1", ""), "6<-5 STABLE [A0:0@3 A0:1@6]");
}

TEST_F(StreamsReconciliation, AMemberInAnUnknownStateThatOwnsNothingNeedsNoRevocation) {
  put("m1", "p1", {5, 4, MemberState::unknown, held("A0:0@3 A0:1@3"), {}});
  EXPECT_EQ(beat("m1", 7, "A0:1", ""), "7<-5 STABLE [A0:1@3]");
}

}  // namespace
}  // namespace muster::streams
