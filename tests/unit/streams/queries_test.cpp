// What instances learn of each other: endpoints for interactive queries, and requests to shut down.
#include "application.hpp"

namespace muster::streams::queries_test {

using ::testing::HasSubstr;

const Topology plain{0, {Shape("0").reads({"in"})}};

Beat serves(const std::string& id) { return joins(id, plain).with_endpoint(id, 1); }

class StreamsPeers : public Application {};
BOTH_DOORS(StreamsPeers);

TEST_P(StreamsPeers, ATaskOnItsWayIsListedAsUnavailable) {
  start(serves("a"));
  start(serves("b"));
  EXPECT_EQ(beat("a").endpoints, "a:1 in:0 / ; b:1  / ; unavailable:0 in:1 / ");
  run();
  EXPECT_EQ(instances["a"].endpoints, "a:1 in:0 / ; b:1 in:1 / ");
}

TEST_P(StreamsPeers, TasksOfAMemberWithoutAnEndpointStillCount) {
  start(serves("a"));
  start(joins("b", plain));
  run();
  EXPECT_EQ(instances["a"].endpoints, "a:1 in:0 / ; unavailable:0 in:1 / ");
}

TEST_P(StreamsPeers, ThreadsShareOneEntry) {
  start(serves("a"));
  start(joins("b", plain).on("process-a").with_endpoint("a", 1));
  run();
  EXPECT_EQ(instances["b"].endpoints, "a:1 in:0,1 / ");
}

TEST_P(StreamsPeers, AMemberThatHasLeftIsGoneFromTheNextResponse) {
  start(serves("a"));
  start(serves("b").with_instance("i"));
  run();
  start(serves("c"));
  run();
  stop("c");
  EXPECT_EQ(beat("a").endpoints, "a:1 in:0 / ; b:1 in:1 / ");
  run();
  stop("b");
  EXPECT_EQ(beat("a").endpoints, "a:1 in:0 / ; unavailable:0 in:1 / ");
  start(joins("d", plain).on("process-b").with_instance("i").with_endpoint("b", 1));
  EXPECT_EQ(beat("a").endpoints, "a:1 in:0 / ; b:1 in:1 / ");
}

TEST_P(StreamsPeers, ALoadDoesNotRepeatAnEndpointEpoch) {
  start(serves("a"));
  run();
  rig.reload();
  for (int epoch = 0; epoch < 5; ++epoch) {
    EXPECT_TRUE(rig.beat(beats("a", 2).knowing_endpoints(epoch)).endpoints);
  }
}

TEST_P(StreamsPeers, TwoLoadsAtTheSameTimeHaveDifferentEndpointEpochs) {
  start(serves("a"));
  run();
  rig.reload();
  const std::int32_t first = rig.beat(beats("a", 2)).endpoint_epoch;
  rig.reload();
  EXPECT_TRUE(rig.beat(beats("a", 2).knowing_endpoints(first)).endpoints);
}

TEST_P(StreamsPeers, AShutdownSparesInstancesThatStartLater) {
  for (const char* id : {"a", "b", "crashed"}) start(joins(id, plain));
  run();
  instances.erase("crashed");
  instances["a"].join.shutdown = true;
  beat("a");
  EXPECT_TRUE(start(joins("new", plain)).statuses.empty());
  for (const char* id : {"a", "b"}) {
    EXPECT_THAT(beat(id).statuses.at(0), HasSubstr("member a encountered"));
    stop(id);
  }
  EXPECT_TRUE(beat("new").statuses.empty());
  EXPECT_EQ(run(50), "new: A0:0 A0:1");
  EXPECT_THAT(rig.report(), HasSubstr(R"("status":[])"));
}

TEST_P(StreamsPeers, AShutdownEndsWhenStaticMembersHaveLeft) {
  start(joins("a", plain).with_instance("i"));
  start(joins("b", plain).with_instance("j").shutting_down());
  stop("a");
  stop("b");
  EXPECT_THAT(rig.report(), HasSubstr(R"("status":[])"));
  EXPECT_TRUE(start(joins("c", plain).with_instance("i")).statuses.empty());
}

}  // namespace muster::streams::queries_test
