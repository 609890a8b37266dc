// What a streams group remembers besides its records, and when it forgets it, as Kafka 4.4.0 does.
#include <gmock/gmock.h>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace remembered_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

using Describe = protocol::StreamsGroupDescribeRequest;
using Described = protocol::StreamsGroupDescribeResponse;

const Topology stateful{0, {Shape("0").reads({"a"}).keeps("log")}};

class StreamsGroupMemory : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    rig.set("streams.topology.updates", "kafka");
    rig.open();
    rig.topic("a", 2);
    rig.topic("log", 2);
  }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }
  // How many partitions a description says the changelog has.
  std::int32_t described_partitions() {
    Describe request;
    request.group_ids = {"g"};
    const auto response = rig.answer_to<Described>(rig.spec_of_request(request, 1, "g"));
    const auto& topology = response.groups.at(0).topology;
    return topology->subtopologies->at(0).state_changelog_topics.at(0).partitions;
  }

  StreamsRig rig{GetParam(), false};
};
BOTH_DOORS(StreamsGroupMemory);

TEST_P(StreamsGroupMemory, ADescriptionShowsTheTopologyOnceASecondHeartbeatHasComeIn) {
  rig.beat(joins("m1", stateful));
  EXPECT_EQ(described_partitions(), 0);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(described_partitions(), 2);
}

TEST_P(StreamsGroupMemory, ADescriptionShowsTheTopologyAsTheLastHeartbeatFoundIt) {
  rig.beat(joins("m1", stateful));
  rig.beat(beats("m1", 2));
  rig.remove_topic("log");
  EXPECT_EQ(described_partitions(), 2);
  rig.beat(beats("m1", 2));
  EXPECT_EQ(described_partitions(), 0) << "not ready";
  rig.topic("log", 2);
  EXPECT_EQ(described_partitions(), 0);
  rig.beat(beats("m1", 2).owns(""));
  EXPECT_EQ(described_partitions(), 2);
}

TEST_P(StreamsGroupMemory, AHeartbeatThatIsRefusedForItsTasksHasConfiguredTheTopology) {
  rig.beat(joins("m1", stateful));
  EXPECT_EQ(beat(beats("m1", 2).owns("A0:7")), "error 42");
  EXPECT_EQ(rig.stored(), "");
  EXPECT_EQ(described_partitions(), 2);
}

TEST_P(StreamsGroupMemory, AReloadForgetsHowTheTopologyWasConfigured) {
  rig.beat(joins("m1", stateful));
  rig.beat(beats("m1", 2));
  rig.reload();
  EXPECT_EQ(described_partitions(), 0);
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(described_partitions(), 2);
}

TEST_P(StreamsGroupMemory, TheOnlyMembersHeirIsTheLastToHearOfAShutdown) {
  rig.beat(joins("m1", stateful).with_instance("i"));
  EXPECT_EQ(beat(beats("m1", 2).with_instance("i").shutting_down()), "2 4");
  rig.beat(beats("m1", -2).with_instance("i"));
  EXPECT_EQ(beat(joins("m2", stateful).with_instance("i").on("process-m1")), "2 [A0:0 A0:1] 4");
  EXPECT_EQ(beat(beats("m2", 2).with_instance("i")), "2");
}

TEST_P(StreamsGroupMemory, AnHeirThatWaitsForAnAssignorStillHearsOfAShutdown) {
  rig.beat(joins("m1", stateful).with_instance("i"));
  rig.beat(beats("m1", 2).with_instance("i").shutting_down());
  rig.beat(beats("m1", -2).with_instance("i"));
  EXPECT_EQ(beat(joins("m2", stateful).with_instance("i").on("another")), "3 [A0:0 A0:1] 4");
  EXPECT_EQ(beat(beats("m2", 3).with_instance("i")), "3");
}

TEST_P(StreamsGroupMemory, AShutdownOutlivesAnHeirAmongOthers) {
  rig.beat(joins("m1", stateful).with_instance("i"));
  rig.beat(joins("m2", stateful));
  rig.beat(beats("m1", 2).with_instance("i").shutting_down());
  rig.beat(beats("m1", -2).with_instance("i"));
  rig.beat(joins("m3", stateful).with_instance("i").on("process-m1"));
  EXPECT_THAT(rig.beat(beats("m2", 3)).statuses, ElementsAre(HasSubstr("member m1 ")));
}

TEST_P(StreamsGroupMemory, TheEndpointOfAMemberIsNotListedBesideItsHeirs) {
  rig.beat(joins("m1", stateful).with_instance("i").with_endpoint("host", 80));
  rig.beat(beats("m1", -2).with_instance("i"));
  const Answer answer = rig.beat(joins("m2", stateful)
                                     .with_instance("i")
                                     .with_endpoint("host", 80)
                                     .on("process-m1")
                                     .knowing_endpoints(-1));
  EXPECT_EQ(answer.endpoints, "host:80 a:0,1 / ");
}

}  // namespace remembered_test
}  // namespace muster::streams
