// Tasks with state move to another process once it has come near their state. Through the shard.
#include <gmock/gmock.h>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace warmups_test {

using ::testing::IsEmpty;

using Offsets = std::vector<std::pair<std::string, std::int64_t>>;

const Topology stateful{0, {Shape("0").reads({"a"}).keeps("log")}};

// A client that tells what state it has, if only that it has none.
Beat reporting(Beat beat, Offsets offsets = {}, Offsets end = {}) {
  beat.offsets = std::move(offsets);
  beat.end_offsets = std::move(end);
  return beat;
}

class StreamsGroupWarmups : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    rig.topic("a", 4);
    rig.topic("log", 4);
  }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }
  // m1 runs four tasks, m2 has joined, and two of them are to be its own.
  void two_members() {
    ASSERT_EQ(beat(reporting(joins("m1", stateful))), "2 [A0:0 A0:1 A0:2 A0:3]");
    ASSERT_EQ(beat(reporting(joins("m2", stateful))), "3 [W0:2 W0:3]");
    ASSERT_EQ(beat(beats("m1", 2)), "3");
  }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupWarmups);

TEST_P(StreamsGroupWarmups, TheOwnerRunsATaskUntilTheOtherIsNear) {
  two_members();
  EXPECT_EQ(rig.state(), "Stable");
  EXPECT_EQ(beat(reporting(beats("m2", 3), {{"0:2", 10}, {"0:3", 10}},
                           {{"0:2", 10'011}, {"0:3", 10'011}})),
            "3");
  EXPECT_EQ(beat(reporting(beats("m2", 3), {{"0:2", 11}}, {{"0:2", 10'011}})), "4");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [A0:0 A0:1 A0:3]");
  EXPECT_EQ(beat(beats("m2", 4)), "4") << "it goes on warming up until the task is free";
  EXPECT_EQ(beat(beats("m1", 3).owns("A0:0 A0:1 A0:3")), "4");
  EXPECT_EQ(beat(beats("m2", 4)), "4 [A0:2 W0:3]");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupWarmups, AMemberThatReportsNothingGetsItsTasksAtOnce) {
  beat(reporting(joins("m1", stateful)));
  EXPECT_EQ(beat(joins("m2", stateful)), "3 []");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "3 [A0:2 A0:3]");
}

TEST_P(StreamsGroupWarmups, NoMoreTasksWarmUpThanTheGroupAllows) {
  rig.set("streams.num.warmup.replicas", "1", "g");
  beat(reporting(joins("m1", stateful)));
  EXPECT_EQ(beat(reporting(joins("m2", stateful))), "3 [W0:2]");
  beat(beats("m1", 2));
  EXPECT_EQ(beat(reporting(beats("m2", 3), {{"0:2", 9}}, {{"0:2", 9}})), "4 [W0:2 W0:3]");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [A0:0 A0:1 A0:3]");
}

TEST_P(StreamsGroupWarmups, WithoutWarmupsTasksMoveAtOnce) {
  rig.set("streams.num.warmup.replicas", "0", "g");
  beat(reporting(joins("m1", stateful)));
  EXPECT_EQ(beat(reporting(joins("m2", stateful))), "3 []");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
}

TEST_P(StreamsGroupWarmups, ATaskWithoutAnOwnerDoesNotWait) {
  beat(reporting(joins("m1", stateful)));
  rig.send(reporting(joins("m2", stateful)));
  beat(leaves("m1"));
  EXPECT_EQ(rig.finish().at(0).text(), "3 [A0:2 A0:3]");
  EXPECT_EQ(beat(beats("m2", 3)), "4 [A0:0 A0:1 A0:2 A0:3]");
}

TEST_P(StreamsGroupWarmups, TasksWithoutStateDoNotWait) {
  const Topology stateless{0, {Shape("0").reads({"a"})}};
  beat(reporting(joins("m1", stateless)));
  EXPECT_EQ(beat(reporting(joins("m2", stateless))), "3 []");
}

TEST_P(StreamsGroupWarmups, WithinAProcessTasksDoNotWait) {
  beat(reporting(joins("m1", stateful).on("p")));
  EXPECT_EQ(beat(reporting(joins("m2", stateful).on("p"))), "3 []");
}

TEST_P(StreamsGroupWarmups, ANearStandbyTakesATaskAtOnce) {
  beat(reporting(joins("m1", stateful)));
  const Offsets near{{"0:0", 5}, {"0:1", 5}, {"0:2", 5}, {"0:3", 5}};
  EXPECT_EQ(beat(reporting(joins("m2", stateful), near, near)), "3 []");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [A0:0 A0:1]");
}

TEST_P(StreamsGroupWarmups, WhoStopsReportingGetsItsTaskAfterAWhile) {
  rig.close();
  rig.set("group.streams.session.timeout.ms", "1000000");
  rig.set("group.streams.max.session.timeout.ms", "1000000");
  rig.open();
  two_members();
  rig.pass(180'000);
  EXPECT_EQ(beat(beats("m2", 3)), "3");
  rig.pass(1);
  EXPECT_EQ(beat(beats("m2", 3)), "4");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [A0:0 A0:1]");
}

TEST_P(StreamsGroupWarmups, ALargerLagThatIsAcceptedActsAtTheNextHeartbeatOfAnybody) {
  two_members();
  beat(reporting(beats("m2", 3), {{"0:2", 10}, {"0:3", 0}}, {{"0:2", 30'000}, {"0:3", 60'000}}));
  rig.set("streams.acceptable.recovery.lag", "50000", "g");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [A0:0 A0:1 A0:3]");
  EXPECT_EQ(beat(beats("m1", 3).owns("A0:0 A0:1 A0:3")), "4");
  EXPECT_EQ(beat(beats("m2", 3)), "4 [A0:2 W0:3]");
}

TEST_P(StreamsGroupWarmups, MoreOrFewerOfThemAreSeenAtTheNextHeartbeatOfAnybody) {
  rig.set("streams.num.warmup.replicas", "1", "g");
  beat(reporting(joins("m1", stateful)));
  EXPECT_EQ(beat(reporting(joins("m2", stateful))), "3 [W0:2]");
  beat(beats("m1", 2));
  rig.set("streams.num.warmup.replicas", "2", "g");
  EXPECT_EQ(beat(beats("m1", 3)), "4");
  EXPECT_EQ(beat(beats("m2", 3)), "4 [W0:2 W0:3]");
  rig.set("streams.num.warmup.replicas", "0", "g");
  EXPECT_EQ(beat(beats("m1", 4)), "4 [A0:0 A0:1]");
  rig.send(beats("m1", 4));
  EXPECT_THAT(rig.runs, IsEmpty()) << "once is enough";
}

TEST_P(StreamsGroupWarmups, AReloadNeitherForgetsAWarmupNorEndsIt) {
  two_members();
  rig.reload();
  EXPECT_EQ(beat(beats("m1", 3)), "3");
  EXPECT_EQ(beat(beats("m2", 3)), "error 14") << "which makes it repeat its offsets";
  EXPECT_EQ(beat(reporting(beats("m2", 3))), "3");
  EXPECT_THAT(rig.runs, IsEmpty());
  EXPECT_EQ(beat(reporting(beats("m2", 3), {{"0:2", 9}}, {{"0:2", 9}})), "4");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [A0:0 A0:1 A0:3]");
}

TEST_P(StreamsGroupWarmups, WhoTakesTheInstanceOfAMemberThatWarmsUpGetsItsTaskOnceItIsNear) {
  beat(reporting(joins("m1", stateful)));
  EXPECT_EQ(beat(reporting(joins("m2", stateful).on("p").with_instance("i"))), "3 [W0:2 W0:3]");
  beat(beats("m1", 2));
  beat(beats("m2", -2).with_instance("i"));
  EXPECT_EQ(beat(reporting(joins("m3", stateful).on("p").with_instance("i"))), "3 [W0:2 W0:3]");
  EXPECT_EQ(beat(reporting(beats("m3", 3), {{"0:2", 9}}, {{"0:2", 9}})), "4");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [A0:0 A0:1 A0:3]");
}

TEST_P(StreamsGroupWarmups, AnotherRebalanceGoesOnWithTheSameWarmups) {
  two_members();
  EXPECT_EQ(beat(beats("m1", 3).with_timeout(9000)), "4");
  EXPECT_EQ(beat(beats("m2", 3)), "4");
  EXPECT_EQ(rig.state(), "Stable");
}

}  // namespace warmups_test
}  // namespace muster::streams
