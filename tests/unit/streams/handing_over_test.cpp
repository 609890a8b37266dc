// Tasks on their way from one member or role to another: who waits for whom. Through the shard.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace handing_over_test {

const Topology stateful{0, {Shape("0").reads({"a"}).keeps("log")}};

class StreamsGroupHandingOver : public ::testing::TestWithParam<Door> {
 protected:
  using Deal = std::map<std::string, std::string>;

  void SetUp() override {
    rig.topic("a", 3);
    rig.topic("log", 3);
  }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }
  // A heartbeat that asks for an assignment, which is this one.
  std::string beat(const Beat& beat, const Deal& deal) {
    if (rig.send(beat)) return "it asked for no assignment";
    return rig.finish(dealt(deal)).back().text();
  }
  static Beat joins_on(std::string_view member, std::string_view process) {
    return joins(member, stateful).on(process);
  }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupHandingOver);

TEST_P(StreamsGroupHandingOver, ANewEpochWithTheSameTasksStoresTheEpochAlone) {
  beat(joins("m1", stateful));
  ASSERT_FALSE(rig.send(beats("m1", 2).with_timeout(9000)));
  EXPECT_EQ(rig.stored(), "19 17");
  EXPECT_EQ(rig.finish().at(0).text(), "3");
  EXPECT_EQ(rig.stored(), "20 22");
}

TEST_P(StreamsGroupHandingOver, TasksToBeRevokedStayTheSameWhileTargetsChange) {
  beat(joins("m1", stateful));
  beat(joins("m2", stateful), {{"m1", "A0:0 A0:1"}, {"m2", "A0:2"}});
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
  beat(joins("m3", stateful), {{"m1", "A0:0 A0:2"}, {"m3", "A0:1"}});
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A0:2")), "2 [A0:0 A0:1]");
  EXPECT_EQ(rig.stored(), "");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3 [A0:0]") << "now for the latest target";
  EXPECT_EQ(beat(beats("m1", 3).owns("A0:0")), "4 [A0:0 A0:2]");
  EXPECT_EQ(beat(beats("m3", 4)), "4 [A0:1]");
}

TEST_P(StreamsGroupHandingOver, AFreedTaskIsGrantedToItsWaitingMemberOnceThatIsHeardOf) {
  beat(joins("m1", stateful));
  EXPECT_EQ(beat(joins("m2", stateful), {{"m1", "A0:0 A0:1"}, {"m2", "A0:2"}}), "3 []");
  beat(beats("m1", 2));
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  beat(beats("m1", 2).owns("A0:0 A0:1"));
  EXPECT_EQ(rig.stored(), "22") << "its own; nothing is granted yet";
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
  EXPECT_EQ(rig.stored(), "22");
}

TEST_P(StreamsGroupHandingOver, ATaskThatMovesWithinAProcessIsWaitedForToo) {
  beat(joins_on("m1", "p"));
  EXPECT_EQ(beat(joins_on("m2", "p"), {{"m1", "A0:0 A0:1"}, {"m2", "A0:2"}}), "3 []");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  beat(beats("m1", 2).owns("A0:0 A0:1"));
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
}

TEST_P(StreamsGroupHandingOver, AStandbyOnTheOwnProcessIsWaitedForAndOneOnAnotherIsNot) {
  const Deal with_standby{{"m1", "A0:0 A0:1 A0:2"}, {"m2", "S0:0"}};
  const Deal with_both{{"m1", "A0:0 A0:1 A0:2"}, {"m2", "S0:0"}, {"m4", "S0:0"}};
  beat(joins_on("m1", "p1"));
  EXPECT_EQ(beat(joins_on("m2", "p2"), with_standby), "3 [S0:0]");
  EXPECT_EQ(beat(joins_on("m4", "p4"), with_both), "4 [S0:0]");
  const Deal moved{{"m1", "A0:1 A0:2"}, {"m3", "A0:0"}, {"m4", "S0:0"}};
  EXPECT_EQ(beat(joins_on("m3", "p2"), moved), "5 []");
  beat(beats("m1", 2));
  beat(beats("m1", 2).owns("A0:1 A0:2"));
  EXPECT_EQ(beat(beats("m3", 5)), "5") << "m2 stands by in the same process";
  EXPECT_EQ(beat(beats("m2", 3)), "3 []");
  EXPECT_EQ(beat(beats("m3", 5)), "5") << "m2 has not said that it is gone";
  EXPECT_EQ(beat(beats("m2", 3).owns("")), "5");
  EXPECT_EQ(beat(beats("m3", 5)), "5 [A0:0]");
  EXPECT_EQ(beat(beats("m4", 4)), "5");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupHandingOver, AStandbyIsPromotedInOneStepWhereNothingIsRevoked) {
  beat(joins("m1", stateful));
  beat(joins("m2", stateful), {{"m1", "A0:0 A0:1 A0:2"}, {"m2", "S0:0 S0:1"}});
  beat(leaves("m1"));
  EXPECT_EQ(beat(beats("m2", 3), {{"m2", "A0:0 A0:1 A0:2"}}), "4 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupHandingOver, APromotedStandbyIsKeptWhileSomethingElseIsRevoked) {
  beat(joins("m1", stateful));
  beat(joins("m2", stateful), {{"m1", "A0:0 A0:1 A0:2"}, {"m2", "S0:0 S0:1"}});
  beat(beats("m1", 2));
  beat(leaves("m1"));
  EXPECT_EQ(beat(beats("m2", 3), {{"m2", "A0:0 A0:2"}}), "3 [S0:0]");
  EXPECT_EQ(beat(beats("m2", 3).owns("S0:0 S0:1")), "3 [S0:0]");
  EXPECT_EQ(beat(beats("m2", 3).owns("S0:0")), "4 [A0:0 A0:2]");
}

TEST_P(StreamsGroupHandingOver, ADemotedTaskStandsByWhileItIsRevokedAsActive) {
  beat(joins("m1", stateful));
  EXPECT_EQ(beat(joins("m2", stateful), {{"m1", "A0:1 A0:2 S0:0"}, {"m2", "A0:0"}}), "3 []");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:1 A0:2 S0:0]");
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A0:2")), "2 [A0:1 A0:2 S0:0]");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:1 A0:2 S0:0")), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:0]");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupHandingOver, AKeptTaskCountsFromWhenItWasHandedOutOverThreeRebalances) {
  const Deal before{{"m1", "A0:0 A0:1 A0:2"}};
  const Deal after{{"m1", "A0:0 A0:1"}, {"m2", "A0:2"}};
  const Deal back{{"m1", "A0:0 A0:2"}, {"m2", "A0:1"}};
  beat(joins("m1", stateful), before);
  beat(joins("m2", stateful), after);
  beat(beats("m1", 2));
  beat(beats("m1", 2).owns("A0:0 A0:1"));
  ASSERT_EQ(beat(beats("m2", 3)), "3 [A0:2]");
  ASSERT_EQ(beat(beats("m1", 3).with_timeout(9000), back), "3 [A0:0]");
  ASSERT_EQ(beat(beats("m1", 3).owns("A0:0")), "4");
  ASSERT_EQ(beat(beats("m2", 3).owns("A0:2")), "3 []");
  ASSERT_EQ(beat(beats("m2", 3).owns("")), "4 [A0:1]");
  ASSERT_EQ(beat(beats("m1", 4)), "4 [A0:0 A0:2]");
  ASSERT_EQ(beat(beats("m1", 4).with_timeout(9001), back), "5");
  EXPECT_EQ(rig.commit("m1", 2, "a", 0), 0) << "its own since epoch 2";
  EXPECT_EQ(rig.commit("m1", 1, "a", 0), 113);
  EXPECT_EQ(rig.commit("m1", 3, "a", 2), 113) << "handed out anew at epoch 4";
  EXPECT_EQ(rig.commit("m1", 4, "a", 2), 0);
}

TEST_P(StreamsGroupHandingOver, TasksGoWithTheProcessThatTheirMemberMovesTo) {
  const Deal with_standby{{"m1", "A0:0 A0:1 A0:2"}, {"m2", "S0:0"}};
  beat(joins_on("m1", "p1"));
  beat(joins_on("m2", "p2"), with_standby);
  EXPECT_EQ(beat(beats("m2", 3).on("p3"), with_standby), "4");
  const Deal on_two{{"m1", "A0:1"}, {"m3", "A0:2"}, {"m4", "A0:0"}};
  EXPECT_EQ(beat(joins_on("m3", "p2"), with_standby), "5 []");
  EXPECT_EQ(beat(joins_on("m4", "p3"), on_two), "6 []");
  beat(beats("m1", 2));
  beat(beats("m1", 2).owns("A0:1"));
  EXPECT_EQ(beat(beats("m3", 5)), "6 [A0:2]");
  EXPECT_EQ(beat(beats("m4", 6)), "6") << "what m2 stands by for is on p3 now";
  beat(beats("m2", 4).owns("S0:0"));
  beat(beats("m2", 4).owns(""));
  EXPECT_EQ(beat(beats("m4", 6)), "6 [A0:0]");
}

// A compacted log may still have a record of the time before a task moved, and the one in which its
// member gave it up may come after that of the member that has it now.
TEST_P(StreamsGroupHandingOver, RecordsOfAFormerOwnerThatComeLateTakeNothingFromTheNewOne) {
  const auto current_of = [&](std::string_view member) {
    for (const auto& [key, kept] : rig.shard.stored) {
      const std::string text(key.begin(), key.end());
      if (testing::type_of(key) == 22 && text.ends_with(member)) return std::pair{key, kept.second};
    }
    throw std::logic_error("no record");
  };
  beat(joins("m1", stateful));
  const auto former = current_of("m1");
  beat(joins("m2", stateful), {{"m2", "A0:0 A0:1 A0:2"}});
  beat(beats("m1", 2));
  EXPECT_EQ(beat(beats("m1", 2).owns("")), "3");
  const auto given_up = current_of("m1");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:0 A0:1 A0:2]");
  const auto taken = current_of("m2");

  for (const auto& [key, value] : {former, taken, given_up}) {
    ASSERT_EQ(rig.replay(false, key, value), MUSTER_OK);
  }
  EXPECT_EQ(beat(joins("m3", stateful), {{"m3", "A0:0 A0:1 A0:2"}}), "4 []");
  EXPECT_EQ(beat(beats("m3", 4)), "4") << "m2 has them still";
  EXPECT_EQ(beat(beats("m1", 3)), "4");
  beat(beats("m2", 3));
  beat(beats("m2", 3).owns(""));
  EXPECT_EQ(beat(beats("m3", 4)), "4 [A0:0 A0:1 A0:2]");
}

}  // namespace handing_over_test
}  // namespace muster::streams
