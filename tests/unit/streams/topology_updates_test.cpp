// Topologies of running groups: which ones members may bring, what becomes of them with the topics
// that there are, internal topics. Through the shard.
#include <gmock/gmock.h>
#include <muster/protocol/errors.hpp>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace topology_updates_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr std::int32_t create = 5;
constexpr std::int32_t of_topics = 2;
constexpr std::int32_t of_cluster = 4;

Topology of_epoch(std::int32_t epoch, std::vector<Subtopology> subtopologies) {
  return {epoch, std::move(subtopologies)};
}

const Topology first{0, {Shape("0").reads({"a"})}};
const Topology stateful{0, {Shape("0").reads({"a"}).keeps("log")}};

class StreamsGroupTopology : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    rig.topic("a", 2);
    rig.topic("b", 2);
  }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }
  std::string refusal(const Beat& beat) {
    const Answer answer = rig.beat(beat);
    return answer.text() + ": " + answer.message.value_or("");
  }
  void as_kafka() {
    rig.close();
    rig.set("streams.topology.updates", "kafka");
    rig.open();
  }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupTopology);

TEST_P(StreamsGroupTopology, TheSameOneAtTheSameEpochIsJoined) {
  rig.beat(joins("m1", first));
  EXPECT_EQ(beat(joins("m2", first)), "3 []");
}

TEST_P(StreamsGroupTopology, AnotherOneAtTheSameEpochCanBeRefusedEvenIfTheGroupIsEmpty) {
  rig.set("streams.topology.replace", "never", "g");
  rig.beat(joins("m1", first));
  const Beat other = joins("m2", of_epoch(0, {Shape("0").reads({"b"})}));
  EXPECT_EQ(refusal(other),
            "error 131: The topology differs from the group's topology with the same epoch 0: the "
            "source topics of subtopology 0 differ. To allow that, set the group config "
            "streams.topology.replace to empty or rolling.");
  rig.beat(leaves("m1"));
  EXPECT_EQ(beat(other), "error 131");
  rig.remove_group();
  EXPECT_EQ(beat(other), "2 [A0:0 A0:1]");
}

TEST_P(StreamsGroupTopology, AnOlderOneIsFencedAndOneTooFarAheadIsRefused) {
  rig.beat(joins("m1", of_epoch(1, first.subtopologies)));
  EXPECT_EQ(beat(joins("m2", first)), "error 132");
  EXPECT_EQ(beat(joins("m2", of_epoch(3, first.subtopologies))), "error 131");
}

TEST_P(StreamsGroupTopology, TheNextOneReplacesItWhileOthersWorkOn) {
  rig.beat(joins("m1", of_epoch(0, {Shape("0").reads({"a"}), Shape("1").reads({"b"})})));
  rig.topic("c", 2);
  const Topology next{1, {Shape("0").reads({"a"}), Shape("2").reads({"c"})}};
  EXPECT_EQ(beat(joins("m2", next)), "3 [A2:0 A2:1]");
  EXPECT_EQ(rig.stored(), "21 21 20 22");
  const Answer stale = rig.beat(beats("m1", 2));
  EXPECT_EQ(stale.text(), "2 [A0:0 A0:1] 0");
  EXPECT_THAT(stale.statuses, ElementsAre(HasSubstr("topology epoch 0 is behind")));
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1 A1:0 A1:1")), "2 [A0:0 A0:1] 0");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:0 A0:1")), "3 0");
  EXPECT_EQ(beat(beats("m1", 3)), "3 0");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupTopology, TheNextOneIsValidatedAndItsTopicsAreCreated) {
  rig.beat(joins("m1", first));
  const Topology reads_missing{1, {Shape("0").reads({"a"}).keeps("log"), Shape("1").reads({"x"})}};
  EXPECT_EQ(beat(joins("m2", reads_missing)), "error 130");
  EXPECT_EQ(rig.state(), "Stable");
  rig.topic("x", 1);
  EXPECT_EQ(beat(joins("m2", reads_missing)), "3 [] 3");
  EXPECT_EQ(rig.wanted_topics(), "log=2");
  rig.create_topics();
  EXPECT_EQ(beat(leaves("m1")), "-1");
  EXPECT_EQ(beat(beats("m2", 3)), "5 [A0:0 A0:1 A1:0]");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupTopology, AMemberOfAnOlderOneGetsNoTasksItDoesNotKnow) {
  rig.beat(joins("m1", first));
  const Topology next{1, {Shape("0").reads({"a"}), Shape("1").reads({"b"})}};
  rig.send(joins("m2", next));
  const muster_task_assignor_view& view = rig.runs.front().view();
  ASSERT_EQ(view.topology_count, 2U);
  const std::uint8_t* runs = view.topology_runs + 2 * view.member_topology[0];
  EXPECT_EQ(runs[0], 1);
  EXPECT_EQ(runs[1], 0);
  rig.finish();
  rig.beat(leaves("m2"));
  EXPECT_EQ(beat(beats("m1", 2)), "4 0");
}

TEST_P(StreamsGroupTopology, AfterAReloadAMemberOfAnOlderOneKeepsWhatItHas) {
  rig.beat(joins("m1", first));
  rig.beat(joins("m2", of_epoch(1, {Shape("0").reads({"a"}), Shape("1").reads({"b"})})));
  rig.reload();
  rig.beat(joins("m3", of_epoch(1, {Shape("0").reads({"a"}), Shape("1").reads({"b"})})));
  EXPECT_EQ(beat(beats("m1", 2)), "4 0");
}

TEST_P(StreamsGroupTopology, InKafkasWayAStaleOneIsTakenAndNewOnesAreRefused) {
  as_kafka();
  rig.beat(joins("m1", of_epoch(1, first.subtopologies)));
  const Topology other{0, {Shape("9").reads({"b"})}};
  EXPECT_EQ(beat(joins("m2", other)), "3 [] 0");
  EXPECT_EQ(beat(beats("m2", 3)), "3 0");
  EXPECT_EQ(refusal(joins("m3", of_epoch(2, first.subtopologies))),
            "error 42: Topology updates are not supported yet.");
  EXPECT_EQ(beat(joins("m3", of_epoch(1, other.subtopologies))), "error 42");
  rig.beat(leaves("m1"));
  rig.beat(leaves("m2"));
  EXPECT_EQ(beat(joins("m3", of_epoch(1, other.subtopologies))), "error 42");
}

TEST_P(StreamsGroupTopology, ImpossibleOnesHaveAReasonWhereKafkaHasNone) {
  EXPECT_EQ(refusal(joins("m1", of_epoch(-1, first.subtopologies))),
            "error 130: Topology epoch must be non-negative, but it is -1.");
  as_kafka();
  EXPECT_EQ(refusal(joins("m1", of_epoch(-1, first.subtopologies))), "error -1: ");
}

TEST_P(StreamsGroupTopology, AMissingSourceTopicIsToldAndNothingIsGivenOut) {
  const Topology reads_missing{0, {Shape("0").reads({"a", "x"})}};
  const Answer joined = rig.beat(joins("m1", reads_missing).with_endpoint("h", 1));
  EXPECT_EQ(joined.text(), "2 [] 1");
  EXPECT_THAT(joined.statuses, ElementsAre("1 Source topics x are missing."));
  EXPECT_EQ(rig.state(), "NotReady");
  EXPECT_EQ(beat(beats("m1", 2)), "2 1");
  rig.topic("x", 3);
  EXPECT_EQ(beat(beats("m1", 2)), "3 [A0:0 A0:1 A0:2]");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupTopology, OfManyMissingTopicsThreeAreNamed) {
  const Topology reads_missing{0, {Shape("0").reads({"z", "y", "x", "w", "v"})}};
  EXPECT_THAT(rig.beat(joins("m1", reads_missing)).statuses,
              ElementsAre("1 Source topics v, w, x and 2 additional topics are missing."));
}

TEST_P(StreamsGroupTopology, TasksAreGivenUpWhenASourceTopicGoes) {
  rig.beat(joins("m1", first));
  rig.remove_topic("a");
  EXPECT_EQ(beat(beats("m1", 2)), "2 [] 1");
  EXPECT_EQ(beat(beats("m1", 2).owns("")), "3 1");
  rig.topic("a", 2);
  EXPECT_EQ(beat(beats("m1", 3)), "4 [A0:0 A0:1]");
}

TEST_P(StreamsGroupTopology, MissingInternalTopicsAreCreatedOnce) {
  const Answer joined = rig.beat(joins("m1", stateful));
  EXPECT_EQ(joined.text(), "2 [] 3");
  EXPECT_THAT(joined.statuses, ElementsAre("3 Internal topics are missing: log"));
  ASSERT_EQ(rig.calls.size(), 1U);
  EXPECT_TRUE(rig.calls.front().as_host);
  EXPECT_EQ(rig.calls.front().client_id, Beat{}.client_id);
  EXPECT_EQ(rig.wanted_topics(), "log=2");
  EXPECT_EQ(beat(beats("m1", 2)), "2 3");
  EXPECT_EQ(rig.calls.size(), 1U);
  rig.create_topics();
  EXPECT_EQ(beat(beats("m1", 2)), "3 [A0:0 A0:1]");
  EXPECT_EQ(rig.state(), "Stable");
}

TEST_P(StreamsGroupTopology, AReloadForgetsACreationThatIsUnderWayAndTriesAgainIfItIsMissed) {
  rig.beat(joins("m1", stateful));
  rig.calls.clear();
  rig.reload();
  EXPECT_EQ(beat(beats("m1", 2)), "2 3");
  EXPECT_EQ(rig.wanted_topics(), "log=2");
  rig.calls.clear();
  rig.reload();
  rig.topic("log", 2);
  EXPECT_EQ(beat(beats("m1", 2)), "3 [A0:0 A0:1]");
  EXPECT_THAT(rig.calls, IsEmpty());
  rig.reload();
  EXPECT_EQ(beat(beats("m1", 3)), "3") << "epoch and tasks stay";
}

TEST_P(StreamsGroupTopology, AnInternalTopicThatGoesIsCreatedAgain) {
  rig.beat(joins("m1", stateful));
  rig.create_topics();
  rig.beat(beats("m1", 2));
  rig.remove_topic("log");
  EXPECT_EQ(beat(beats("m1", 3)), "3 [] 3");
  EXPECT_EQ(rig.wanted_topics(), "log=2");
}

TEST_P(StreamsGroupTopology, AFailedCreationIsToldAndTriedAgainLater) {
  rig.beat(joins("m1", stateful));
  rig.fail_topics(38, "Replication factor too large.");
  EXPECT_THAT(rig.beat(beats("m1", 2)).statuses,
              ElementsAre("3 Internal topics are missing: log; Creation failed: log (Replication "
                          "factor too large.)."));
  rig.pass(9'999);
  rig.beat(beats("m1", 2));
  EXPECT_THAT(rig.calls, IsEmpty());
  rig.pass(1);
  EXPECT_THAT(rig.beat(beats("m1", 2)).statuses, ElementsAre("3 Internal topics are missing: log"));
  EXPECT_EQ(rig.wanted_topics(), "log=2");
  rig.lose_call(7);
  EXPECT_THAT(rig.beat(beats("m1", 2)).statuses, ElementsAre(HasSubstr("log (REQUEST_TIMED_OUT)")));
}

TEST_P(StreamsGroupTopology, WhoMayNotCreateAllTopicsCreatesNone) {
  const Topology two_logs{0, {Shape("0").reads({"a"}).keeps("log").keeps("more")}};
  rig.deny(create, of_cluster, "*");
  rig.deny(create, of_topics, "more");
  EXPECT_THAT(rig.beat(joins("m1", two_logs)).statuses,
              ElementsAre("3 Internal topics are missing: log, more; Unauthorized to CREATE on "
                          "topics more."));
  EXPECT_THAT(rig.calls, IsEmpty());
}

TEST_P(StreamsGroupTopology, WhoMayCreateEachTopicNeedsNotTheCluster) {
  rig.deny(create, of_cluster, "*");
  rig.beat(joins("m1", stateful));
  EXPECT_EQ(rig.wanted_topics(), "log=2");
}

TEST_P(StreamsGroupTopology, AChangelogOfAnotherSizeIsWrongAndNothingIsCreated) {
  rig.topic("log", 5);
  EXPECT_THAT(
      rig.beat(joins("m1", stateful)).statuses,
      ElementsAre("2 Existing topic log has different number of partitions: expected 2, found 5"));
  EXPECT_THAT(rig.calls, IsEmpty());
  EXPECT_EQ(rig.state(), "NotReady");
}

TEST_P(StreamsGroupTopology, AChangelogOfTheRightSizeIsUsed) {
  rig.topic("log", 2);
  EXPECT_EQ(beat(joins("m1", stateful)), "2 [A0:0 A0:1]");
}

TEST_P(StreamsGroupTopology, ASourceTopicThatGrowsMakesMoreTasks) {
  rig.beat(joins("m1", first));
  rig.topic("a", 3);
  EXPECT_EQ(beat(beats("m1", 2)), "3 [A0:0 A0:1 A0:2]");
}

TEST_P(StreamsGroupTopology, ASourceTopicThatGrowsMakesItsChangelogWrong) {
  rig.topic("log", 2);
  rig.beat(joins("m1", stateful));
  rig.topic("a", 3);
  EXPECT_EQ(beat(beats("m1", 2)), "2 [] 2");
}

TEST_P(StreamsGroupTopology, ATopicThatNobodyReadsChangesNothing) {
  rig.beat(joins("m1", first));
  rig.topic("b", 7);
  EXPECT_EQ(rig.last.writes.size(), 0U);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
}

TEST_P(StreamsGroupTopology, OwnedTasksMustBeThereOnceTheTopologyIsReady) {
  rig.beat(joins("m1", stateful));
  EXPECT_EQ(beat(beats("m1", 2).owns("A7:0")), "2 [] 3");
  rig.create_topics();
  EXPECT_EQ(refusal(beats("m1", 2).owns("A7:0")),
            "error 42: Subtopology 7 does not exist in the topology.");
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:2")), "error 42");
  EXPECT_EQ(beat(beats("m1", 2).owns("W0:1")), "3 [A0:0 A0:1]");
}

TEST_P(StreamsGroupTopology, TaskOffsetsAreKeptUnlessATaskIsThereTwice) {
  rig.topic("log", 2);
  rig.beat(joins("m1", stateful));
  Beat report = beats("m1", 2);
  report.offsets = {{"0:1", 20}, {"0:0", 10}};
  EXPECT_EQ(beat(report), "2");
  report.offsets = {{"0:0", 11}, {"0:0", 12}};
  EXPECT_EQ(beat(report), "error 42");
  report.offsets.reset();
  report.end_offsets = {{"0:0", 99}};
  EXPECT_EQ(beat(report), "2");
  rig.send(joins("m2", stateful));
  const muster_task_assignor_view& view = rig.runs.front().view();
  ASSERT_EQ(view.task_offsets.first[1], 2U);
  EXPECT_EQ(view.task_offsets.offsets[0], 10);
  EXPECT_EQ(view.task_offsets.offsets[1], 20);
  ASSERT_EQ(view.task_end_offsets.first[1], 1U);
  EXPECT_EQ(view.task_end_offsets.offsets[0], 99);
}

TEST_P(StreamsGroupTopology, TopicsThatTheCallerMayNotSeeAreNotJoined) {
  rig.deny(8, of_topics, "a");
  const Answer answer = rig.beat(joins("m1", first));
  EXPECT_EQ(answer.error, static_cast<std::int16_t>(protocol::Error::topic_authorization_failed));
  EXPECT_EQ(answer.message, std::nullopt);
}

}  // namespace topology_updates_test
}  // namespace muster::streams
