// What the admin API shows of a streams group.
#include <gmock/gmock.h>
#include <muster/protocol/errors.hpp>

#include "shapes.hpp"
#include "streams_rig.hpp"
#include "support/report_text.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {
namespace report_test {

using ::testing::HasSubstr;
using ::testing::StartsWith;

const Topology stateless{0, {Shape("0").reads({"a"})}};
const Topology stateful{0, {Shape("0").reads({"a"}).keeps("log")}};

Beat with_offset(Beat beat, const std::string& task, std::int64_t offset) {
  beat.offsets = beat.end_offsets = {{{task, offset}}};
  return beat;
}

class StreamsGroupReport : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override { rig.topic("a", 4); }
  void open_with(const std::string& option, const std::string& value) {
    rig.close();
    rig.set(option, value);
    rig.open();
  }
  std::string blockers() { return testing::reported_list(rig, "blockers"); }
  std::string status() { return testing::reported_list(rig, "status"); }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupReport);

TEST_P(StreamsGroupReport, NamesTheTasksThatAMemberHasYetToRevoke) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  rig.beat(beats("m1", 2));
  rig.pass(100);
  EXPECT_EQ(testing::report_text(rig),
            "{member_count:2,epoch:3,assignment_epoch:3,blocker_count:1,blockers:["
            "{member:m1,client_id:client,reason:revoking,hold_count:2,holds:{0:[2,3]},"
            "waiting_count:1,waiting:[m2],deadline_ms:1400,session_deadline_ms:44900}],topology_"
            "fingerprint:61469b57836bf2e4,topics:[{topic:a}],status:[]}");
  rig.beat(beats("m1", 2).owns("A0:0 A0:1"));
  rig.beat(beats("m2", 3));
  EXPECT_EQ(blockers(), "");
}

TEST_P(StreamsGroupReport, AMemberBlocksUntilItHasWarmedUp) {
  rig.topic("log", 4);
  rig.beat(joins("m1", stateful));
  ASSERT_EQ(rig.beat(with_offset(joins("m2", stateful), "0:0", 1)).text(), "3 [W0:2 W0:3]");
  rig.beat(beats("m1", 2));
  EXPECT_EQ(blockers(),
            "{member:m2,client_id:client,reason:warming-up,hold_count:2,holds:{0:[2,3]}}");
  rig.beat(with_offset(beats("m2", 3), "0:2", 5));
  rig.beat(beats("m1", 3));
  EXPECT_EQ(blockers(),
            "{member:m1,client_id:client,reason:revoking,hold_count:1,holds:{0:[2]},"
            "waiting_count:1,waiting:[m2],deadline_ms:1500,session_deadline_ms:45000},"
            "{member:m2,client_id:client,reason:warming-up,hold_count:1,holds:{0:[3]}}");
}

TEST_P(StreamsGroupReport, StatusNamesMissingSourceTopicsUntilTheyExist) {
  rig.beat(joins("m1", {0, {Shape("0").reads({"b"})}}));
  EXPECT_EQ(status(), "{code:MISSING_SOURCE_TOPICS,detail:Source topics b are missing.}");
  rig.topic("b", 1);
  EXPECT_EQ(status(), "");
}

TEST_P(StreamsGroupReport, StatusSaysWhyAnInternalTopicCannotBeCreated) {
  rig.beat(joins("m1", stateful));
  rig.fail_topics(38, "Too few brokers");
  EXPECT_EQ(status(),
            "{code:MISSING_INTERNAL_TOPICS,detail:Internal topics are missing: log; "
            "Creation failed: log (Too few brokers).}");
}

// Kafka's metadata shows new partitions long after it has accepted them.
TEST_P(StreamsGroupReport, StatusCallsNoTopicThatHasAlreadyGrownAFailure) {
  const Topology large{0, {Shape("0").reads({"large"}).keeps("log")}};
  rig.topic("large", 10'000);
  rig.topic("log", creation_step);
  rig.beat(joins("m1", large));
  rig.fail_growth("log", static_cast<std::int16_t>(protocol::Error::invalid_partitions));
  EXPECT_EQ(status(), "{code:MISSING_INTERNAL_TOPICS,detail:Internal topics are missing: log}");
  rig.beat(joins("m1", large));
  rig.fail_growth("log", static_cast<std::int16_t>(protocol::Error::policy_violation));
  EXPECT_THAT(status(), HasSubstr("Creation failed: log (POLICY_VIOLATION)"));
}

TEST_P(StreamsGroupReport, StatusIsStaleWhileAMemberRunsAnOlderTopology) {
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", {1, stateless.subtopologies}));
  EXPECT_EQ(status(),
            "{code:STALE_TOPOLOGY,detail:The member's topology epoch 0 is behind the group's "
            "topology epoch 1.}");
  rig.beat(leaves("m1"));
  EXPECT_EQ(status(), "");
}

TEST_P(StreamsGroupReport, StatusNamesTheTagsThatAnyMemberLacks) {
  rig.set("streams.rack.aware.assignment.tags", "zone,row", "g");
  rig.beat(joins("m1", stateless).with_tags({{"zone", "a"}, {"row", "1"}}));
  EXPECT_EQ(status(), "");
  rig.beat(joins("m2", stateless).with_tags({{"zone", "b"}}));
  EXPECT_THAT(status(), StartsWith("{code:MISSING_CLIENT_TAGS,"));
  EXPECT_THAT(status(), HasSubstr(": [row]."));
  rig.beat(leaves("m2"));
  EXPECT_EQ(status(), "");
}

TEST_P(StreamsGroupReport, StatusShowsTheInitialDelayAndARequestToShutDown) {
  open_with("group.streams.initial.rebalance.delay.ms", "3000");
  rig.beat(joins("m1", stateless).shutting_down());
  EXPECT_EQ(status(),
            "{code:ASSIGNMENT_DELAYED,detail:Assignment delayed due to the configured initial "
            "rebalance delay.},{code:SHUTDOWN_APPLICATION,detail:Streams group member m1 "
            "encountered a fatal error and requested a shutdown for the entire application.}");
  rig.beat(leaves("m1"));
  EXPECT_EQ(status(), "");
}

TEST_P(StreamsGroupReport, StatusShowsTheAssignmentIntervalWhileItLasts) {
  open_with("group.streams.assignment.interval.ms", "1000");
  rig.beat(joins("m1", stateless));
  rig.beat(joins("m2", stateless));
  EXPECT_THAT(status(), HasSubstr("due to the configured assignment interval"));
  rig.pass(1000);
  EXPECT_EQ(status(), "");
}

}  // namespace report_test
}  // namespace muster::streams
