// Where stateful tasks run and when they move, given what Kafka Streams really reports.
#include "application.hpp"

namespace muster::streams::state_placement_test {

using ::testing::HasSubstr;

const Topology counting{0, {Shape("0").reads({"in"}).keeps("log")}};
constexpr std::int64_t unknown = INT64_MAX;

class StreamsState : public Application {
 protected:
  void scale_out(const Topology& topology = counting) {
    start(joins("a", topology));
    start(joins("b", topology));
    ASSERT_EQ(run(), "a: A0:0 A0:1; b: W0:1");
  }
  void with_standbys() {
    rig.set("streams.num.standby.replicas", "1", "g");
    const Offsets all{{"0:0", 1'000'000}, {"0:1", 1'000'000}};
    start(joins("a", counting), all);
    start(joins("b", counting), all);
    ASSERT_EQ(run(), "a: A0:0 S0:1; b: A0:1 S0:0");
  }
};
BOTH_DOORS(StreamsState);

TEST_P(StreamsState, AllTasksWithNothingToRestoreMoveInOneStep) {
  rig.topic("in", 8);
  rig.topic("log", 8);
  logs["log"] = {5'000'000, 5'000'010};
  start(joins("a", counting));
  start(joins("b", counting));
  EXPECT_EQ(beat("a").tasks, "A0:0 A0:1 A0:2 A0:3");
}

TEST_P(StreamsState, AnEmptyOrExpiredChangelogDoesNotHoldAWarmupUp) {
  rig.topic("empty", 2);
  rig.topic("expired", 2);
  logs["empty"] = {0, 0};
  logs["expired"] = {700'000, 700'000};
  scale_out({0, {Shape("0").reads({"in"}).keeps("empty").keeps("expired").keeps("log")}});
  EXPECT_EQ(instances["b"].last.task_offset_interval_ms, 1000);
  report("b", {{"0:1", 989'999}}, {{"0:1", unknown}});
  EXPECT_THAT(rig.report(), HasSubstr(R"("state":"restoring","waited_ms":6000,"lag":10001})"));
  report("b", {{"0:1", 990'000}}, {{"0:1", unknown}});
  EXPECT_EQ(run(), "a: A0:0; b: A0:1");
  EXPECT_EQ(instances["b"].last.task_offset_interval_ms, 60'000);
}

TEST_P(StreamsState, AWarmupNeedNotPassTheLastRecordAndItsMarker) {
  rig.set("streams.acceptable.recovery.lag", "0", "g");
  scale_out();
  report("b", {{"0:1", 999'997}}, {{"0:1", unknown}});
  EXPECT_EQ(run(), "a: A0:0 A0:1; b: W0:1");
  report("b", {{"0:1", 999'998}}, {{"0:1", unknown}});
  EXPECT_EQ(run(), "a: A0:0; b: A0:1");
}

TEST_P(StreamsState, NewWarmupRulesReassignAStableGroup) {
  with_standbys();
  for (const char* config : {"streams.acceptable.recovery.lag", "streams.num.warmup.replicas"}) {
    const std::int32_t before = instances["a"].epoch;
    rig.set(config, "5", "g");
    run(2);
    EXPECT_EQ(instances["a"].epoch, before + 1) << config;
  }
}

TEST_P(StreamsState, PatienceLastsAsLongAsTheLagFalls) {
  scale_out();
  for (std::int64_t i = 1; i <= 3; ++i) {
    report("b", {{"0:1", i * 1000}}, {{"0:1", 1'000'000}});
    EXPECT_EQ(run(170), "a: A0:0 A0:1; b: W0:1");
  }
  report("b", {{"0:1", 503'000}}, {{"0:1", 1'500'000}});
  EXPECT_EQ(run(15), "a: A0:0; b: A0:1");
}

// A client can restore one changelog after another, so that a task waits at position 0.
TEST_P(StreamsState, ATaskWaitsWhileItsMemberRestoresAnother) {
  rig.topic("in", 4);
  rig.topic("log", 4);
  start(joins("a", counting));
  start(joins("b", counting));
  ASSERT_EQ(run(), "a: A0:0 A0:1 A0:2 A0:3; b: W0:2 W0:3");
  const Offsets ends{{"0:2", 1'000'000}, {"0:3", unknown}};
  report("b", {{"0:2", 1000}, {"0:3", 0}}, ends);
  EXPECT_EQ(run(120), "a: A0:0 A0:1 A0:2 A0:3; b: W0:2 W0:3");
  report("b", {{"0:2", 2000}, {"0:3", 0}}, ends);
  EXPECT_EQ(run(120), "a: A0:0 A0:1 A0:2 A0:3; b: W0:2 W0:3");
  EXPECT_EQ(run(120), "a: A0:0 A0:1; b: A0:2 A0:3");
}

TEST_P(StreamsState, ATaskWaitsWhileItsMemberRestoresStandbys) {
  rig.topic("in", 3);
  rig.topic("log", 3);
  rig.set("streams.num.standby.replicas", "1", "g");
  start(joins("a", counting));
  start(joins("b", counting));
  const std::string waiting = "a: A0:0 A0:1 A0:2; b: S0:0 S0:1 W0:2";
  ASSERT_EQ(run(), waiting);
  const auto restored = [&](std::int64_t first, std::int64_t second) {
    report("b", {{"0:0", first}, {"0:1", second}, {"0:2", 0}},
           {{"0:0", 1'000'000}, {"0:1", second > 0 ? 1'000'000 : unknown}, {"0:2", unknown}});
    return run(120);
  };
  EXPECT_EQ(restored(1000, 0), waiting);
  EXPECT_EQ(restored(999'000, 0), waiting);
  EXPECT_EQ(restored(999'000, 1000), waiting);
  EXPECT_EQ(restored(999'000, 995'000), waiting);
  // Standbys that have caught up are no reason to wait.
  EXPECT_EQ(restored(999'500, 999'500), "a: A0:0 A0:1 S0:2; b: A0:2 S0:0 S0:1");
}

TEST_P(StreamsState, AWarmupEndsAlthoughNobodyKnowsItsLag) {
  logs.clear();
  scale_out();
  EXPECT_EQ(run(180), "a: A0:0; b: A0:1");
}

TEST_P(StreamsState, AQueuedTaskKeepsItsPatience) {
  rig.topic("in", 4);
  rig.topic("log", 4);
  rig.set("streams.num.warmup.replicas", "1", "g");
  start(joins("a", counting));
  start(joins("b", counting));
  EXPECT_THAT(rig.report(), HasSubstr(R"("state":"queued")"));
  EXPECT_EQ(run(300), "a: A0:0 A0:1 A0:3; b: A0:2 W0:3");
}

TEST_P(StreamsState, AQuietMemberWarmsUpAlsoAfterALoad) {
  rig.topic("in", 1);
  rig.topic("log", 1);
  start(joins("a", counting));
  start(joins("b", counting));
  EXPECT_EQ(run(200), "a: A0:0; b: -");
  rig.reload();
  rig.send(beats("a", instances["a"].epoch).with_timeout(9000));
  rig.finish(dealt({{"b", "A0:0"}}));
  EXPECT_EQ(run(), "a: A0:0; b: W0:0");
}

TEST_P(StreamsState, AfterALoadAMemberRepeatsItsOffsets) {
  scale_out();
  report("b", {{"0:1", 980'000}}, {{"0:1", unknown}});
  rig.reload();
  run();
  EXPECT_THAT(rig.report(), HasSubstr(R"("lag":20000)"));
}

TEST_P(StreamsState, AnOldClientDoesNotWaitAfterALoad) {
  start(joins("a", counting).with_version(0));
  rig.send(joins("b", counting).with_version(0));
  rig.runs.clear();
  rig.reload();
  instances["b"].join = joins("b", counting).with_version(0);
  EXPECT_EQ(run(), "a: A0:0; b: A0:1");
}

TEST_P(StreamsState, ALeaversTaskRunsOnItsStandbyUntilTheTargetIsWarm) {
  with_standbys();
  start(joins("c", counting));
  stop("b");
  EXPECT_EQ(run(), "a: A0:0 A0:1; c: S0:0 W0:1");
  report("c", {{"0:1", 1'000'000}});
  EXPECT_EQ(run(), "a: A0:0 S0:1; c: A0:1 S0:0");
}

TEST_P(StreamsState, ATaskKeepsItsStandbyWhileItWaits) {
  with_standbys();
  Beat join = joins("c", counting);
  join.offsets.emplace();
  rig.send(join);
  EXPECT_EQ(rig.finish(dealt({{"a", "S0:0 S0:1"}, {"b", "A0:1"}, {"c", "A0:0"}})).at(0).tasks,
            "W0:0");
  EXPECT_EQ(run(), "a: A0:0 S0:1; b: A0:1 S0:0");
}

TEST_P(StreamsState, AfterADowntimeTasksStartWhereTheirStateIsOnDisk) {
  rig.set("streams.initial.rebalance.delay.ms", "500", "g");
  start(joins("a", counting));
  start(joins("b", counting), {{"0:0", 1'000'000}, {"0:1", 1'000'000}});
  rig.pass(500);
  rig.finish(dealt({{"a", "A0:0"}, {"b", "A0:1"}}));
  EXPECT_EQ(run(), "a: W0:0; b: A0:0 A0:1");
}

}  // namespace muster::streams::state_placement_test
