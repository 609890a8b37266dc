// Applications that change their topology, mostly without raising its epoch.
#include "application.hpp"

namespace muster::streams::topology_changes_test {

using ::testing::HasSubstr;

const Topology counting{0, {Shape("0").reads({"in"}).keeps("log")}};
const Topology renumbered{0, {Shape("0").reads({"other"}), Shape("1").reads({"in"}).keeps("log")}};
const Topology retaining{
    0, {Shape("0").reads({"in"}).keeps(TopicInfo{"log", 0, 0, {{"retention.ms", "9"}}})}};
const Topology renamed{0, {Shape("0").reads({"in"}).keeps("shifted")}};
const Topology two_stores{0, {Shape("0").reads({"in"}).keeps("log").keeps("more")}};
constexpr const char* switched = "a: -; b: A0:0 A0:1; c: A1:0 A1:1";

class StreamsRollout : public Application {
 protected:
  void SetUp() override {
    Application::SetUp();
    logs["log"] = {0, 0};
    configure();
    start(joins("a", counting).with_endpoint("a", 1));
  }
  virtual void configure() { rig.set("streams.topology.replace", "rolling", "g"); }
  void outnumber(const Topology& with = renumbered) {
    for (const char* id : {"b", "c"}) start(joins(id, with));
  }
  std::string refusal(const Topology& topology, int error = 130) {
    const Answer answer = start(joins("refused", topology));
    EXPECT_EQ(answer.error, error);
    return answer.message.value_or("");
  }
};
BOTH_DOORS(StreamsRollout);

class StreamsDefaultPolicy : public StreamsRollout {
  void configure() override {}
};
BOTH_DOORS(StreamsDefaultPolicy);

TEST_P(StreamsRollout, TheFingerprintIsTheSameInEveryRelease) {
  EXPECT_THAT(rig.report(), HasSubstr(R"("topology_fingerprint":"43963e2b78213c0f")"));
}

TEST_P(StreamsDefaultPolicy, OtherTopicConfigsJoinARunningGroup) {
  start(joins("b", retaining));
  EXPECT_EQ(run(), "a: A0:0; b: A0:1");
}

TEST_P(StreamsDefaultPolicy, ANewcomerOutlastsSilentMembersAndALoad) {
  instances.erase("a");
  start(joins("b", renumbered));
  EXPECT_EQ(run(20), "b: -");
  rig.reload();
  EXPECT_EQ(run(44), "b: -");
  EXPECT_EQ(run(), "b: A0:0 A0:1 A1:0 A1:1");
}

TEST_P(StreamsDefaultPolicy, AnAddedChangelogMayExistButMustBeEmpty) {
  stop("a");
  rig.topic("more", 2);
  start(joins("b", two_stores));
  EXPECT_EQ(run(15), "b: -") << "its offsets cannot be listed";
  logs["more"] = {0, 1};
  EXPECT_EQ(run(), "");
  EXPECT_THAT(refusal(two_stores), HasSubstr("more, which has records of an earlier topology"));
  logs["more"] = {0, 0};
  run(10);
  start(joins("b", two_stores));
  EXPECT_EQ(run(), "b: A0:0 A0:1");
}

TEST_P(StreamsDefaultPolicy, OnlyAnEmptyGroupTakesAnotherTopology) {
  refusal(renumbered, 14);
  beat("a");
  EXPECT_THAT(refusal(renumbered, 131), HasSubstr("streams.topology.replace=rolling"));
  start(joins("static", counting).with_instance("i"));
  run();
  stop("static");
  stop("a");
  start(joins("b", renumbered).with_instance("i"));
  EXPECT_EQ(run(), "b: A0:0 A0:1 A1:0 A1:1");
}

TEST_P(StreamsRollout, AMinorityWaitsAndCanDoNoHarm) {
  const Answer first = start(joins("b", renumbered).with_endpoint("b", 1).shutting_down());
  EXPECT_EQ(first.text(), "1 [] 0");
  EXPECT_EQ(first.endpoints, "a:1 in:0,1 / ; b:1  / ");
  start(joins("b2", renumbered).on("process-b"));
  EXPECT_EQ(run(60), "a: A0:0 A0:1; b: -; b2: -");
  EXPECT_EQ(beat("a").text(), "2");
  EXPECT_EQ(beat("b").text(), "1");
  EXPECT_EQ(rig.commit("b", 1, "in", 0), 25);
  EXPECT_THAT(rig.report(), HasSubstr(R"("waiting_instance_count":1,)"));
  stop("a");
  EXPECT_EQ(rig.remove_group(), 68);
}

TEST_P(StreamsRollout, AMajorityTakesOverAndCanBeRolledBack) {
  outnumber();
  EXPECT_EQ(run(10), switched);
  stop("b");
  EXPECT_EQ(run(), "a: -; c: A0:0 A0:1 A1:0 A1:1");
  start(joins("d", counting));
  EXPECT_EQ(run(12), "a: A0:0; c: -; d: A0:1");
}

TEST_P(StreamsRollout, ASwitchSurvivesALoadAtAnyMoment) {
  for (int seconds = 0; seconds < 8; ++seconds) {
    outnumber();
    run(seconds);
    rig.reload();
    EXPECT_EQ(run(20), switched) << seconds;
    stop("b");
    stop("c");
    EXPECT_EQ(run(), "a: A0:0 A0:1");
  }
}

TEST_P(StreamsRollout, MembersGetTheirTasksBackIfTheLeadIsLost) {
  for (const bool loads : {false, true}) {
    outnumber();
    EXPECT_EQ(run(1), "a: -; b: -; c: -");
    stop("b");
    stop("c");
    if (loads) rig.reload();
    EXPECT_EQ(run(), "a: A0:0 A0:1");
  }
}

TEST_P(StreamsRollout, ASwitchWaitsForAMemberThatHoldsItsTasks) {
  outnumber();
  instances.erase("a");
  EXPECT_EQ(run(40), "b: -; c: -");
  EXPECT_EQ(run(15), "b: A0:0 A0:1; c: A1:0 A1:1");
}

TEST_P(StreamsRollout, NoSwitchBeginsWhileAMemberIsSilent) {
  start(joins("dead", counting));
  run();
  instances.erase("dead");
  run(7);
  outnumber();
  start(joins("d", renumbered));
  EXPECT_EQ(run(30), "a: A0:0; b: -; c: -; d: -");
  EXPECT_THAT(run(20), HasSubstr("a: -; b: A"));
}

TEST_P(StreamsRollout, AStaticNewcomerOutlastsItsPredecessorAndALoad) {
  start(joins("dead", counting).with_instance("i"));
  run();
  instances.erase("dead");
  rig.reload();
  start(joins("b", counting).with_instance("i"));
  EXPECT_EQ(run(55), "a: A0:0; b: A0:1");
}

TEST_P(StreamsRollout, AnOldInstanceDoesNotTakeOverWithAStoreThatHasMissedRecords) {
  logs["log"] = {0, 5};
  outnumber({0, {Shape("0").reads({"in"})}});
  EXPECT_EQ(run(10), "a: -; b: A0:0; c: A0:1");
  stop("b");
  stop("c");
  EXPECT_EQ(run(), "");
}

TEST_P(StreamsRollout, AStoreKeepsItsOwnHistory) {
  EXPECT_THAT(
      refusal(
          {0, {Shape("0").reads({"other"}).keeps("log"), Shape("1").reads({"in"}).keeps("more")}}),
      HasSubstr("fills log from other topics"));
  EXPECT_THAT(refusal({0, {Shape("0").reads({"in"}).keeps("in")}}),
              HasSubstr("topology.optimization"));
  const TopicInfo windowed{"log", 0, 0, {{"cleanup.policy", "compact,delete"}}};
  EXPECT_THAT(refusal({0, {Shape("0").reads({"in"}).keeps(windowed)}}),
              HasSubstr("cleanup.policy"));
}

TEST_P(StreamsRollout, ACrashLoopDoesNotAddUp) {
  for (int life = 0; life < 10; ++life) {
    start(joins(std::to_string(life), renumbered));
    instances.erase(std::to_string(life));
    EXPECT_EQ(run(1), "a: A0:0 A0:1");
  }
  run(46);
  EXPECT_THAT(rig.report(), ::testing::Not(HasSubstr("waiting_instances")));
}

TEST_P(StreamsRollout, OtherTopicConfigsNeedNoSwitch) {
  start(joins("b", retaining));
  EXPECT_EQ(run(), "a: A0:0; b: A0:1");
  rig.set("streams.topology.replace", "never", "g");
  EXPECT_THAT(refusal(counting, 131), HasSubstr("changelog topics of subtopology 0 differ"));
}

TEST_P(StreamsRollout, WhatCannotRunFailsOnlyTheNewcomer) {
  rig.topic("wide", 3);
  EXPECT_THAT(refusal({0, {Shape("0").reads({"in", "otehr"})}}), HasSubstr("otehr are missing"));
  EXPECT_THAT(refusal({1, {Shape("0").reads({"in", "wide"}).keeps("log")}}),
              HasSubstr("expected 3, found 2"));
  outnumber(two_stores);
  EXPECT_EQ(run(), "a: A0:0 A0:1; b: -; c: -");
  while (!rig.calls.empty()) rig.fail_topics(38, "Too few brokers.");
  EXPECT_THAT(beat("b").message.value_or(""), HasSubstr("more cannot be created: Too few"));
  rig.deny(5, 4, "*");
  rig.deny(5, 2, "more");
  EXPECT_THAT(refusal(two_stores), HasSubstr("may not create the internal topic more"));
  EXPECT_EQ(run(), "a: A0:0 A0:1");
  EXPECT_EQ(instances["a"].epoch, 2);
}

TEST_P(StreamsRollout, AProbableLossNeedsApproval) {
  EXPECT_THAT(refusal({0, {Shape("0").reads({"other"})}}), HasSubstr("another application"));
  const std::string why = refusal(renamed);
  EXPECT_THAT(why, HasSubstr("drops the internal topics log and adds shifted"));
  rig.set("streams.topology.approved", why.substr(why.rfind('=') + 1), "g");
  rig.topic("shifted", 2);
  logs["shifted"] = {0, 0};
  outnumber(renamed);
  EXPECT_EQ(run(10), "a: -; b: A0:0; c: A0:1");
}

TEST_P(StreamsRollout, ATopologyThatNeverRanHasNothingToLose) {
  stop("a");
  rig.remove_topic("in");
  rig.remove_topic("log");
  EXPECT_EQ(start(joins("b", {0, {Shape("0").reads({"other"}).keeps("new")}})).error, 0);
}

TEST_P(StreamsRollout, TheNextEpochSwitchesIfTaskIdsChangeTheirMeaning) {
  rig.set("streams.topology.replace", "never", "g");
  outnumber({1, renumbered.subtopologies});
  EXPECT_EQ(run(10), switched);
  refusal(counting, 132);
}

TEST_P(StreamsRollout, InstancesStopWaitingWhenTheConfigForbidsIt) {
  start(joins("b", renumbered));
  rig.set("streams.topology.replace", "empty", "g");
  EXPECT_EQ(run(), "a: A0:0 A0:1");
}

}  // namespace muster::streams::topology_changes_test
