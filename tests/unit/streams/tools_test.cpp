// What tools and other protocols see of a streams group: descriptions, commits, deletion.
#include <gmock/gmock.h>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_topology_description_update_request.hpp>
#include <muster/protocol/messages/streams_group_topology_description_update_response.hpp>

#include "notation.hpp"
#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {
namespace tools_test {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

using Describe = protocol::StreamsGroupDescribeRequest;
using Described = protocol::StreamsGroupDescribeResponse;
using Update = protocol::StreamsGroupTopologyDescriptionUpdateRequest;
using Updated = protocol::StreamsGroupTopologyDescriptionUpdateResponse;

constexpr std::int32_t describe_operation = 8;
constexpr std::int32_t of_topics = 2;

const Topology stateful{0, {Shape("1").reads({"a"}).keeps("log"), Shape("0").reads({"a"})}};

class StreamsGroupTools : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    rig.topic("a", 2);
    rig.topic("log", 2);
  }
  std::string beat(const Beat& beat) { return rig.beat(beat).text(); }
  void keep_descriptions() {
    rig.close();
    rig.set("streams.topology.descriptions", "keep");
    rig.open();
  }
  // The response views the rig's bytes.
  Described describe(const std::vector<std::string_view>& ids, bool with_description = false,
                     std::int16_t version = 1) {
    Describe request;
    request.group_ids.assign(ids.begin(), ids.end());
    request.include_topology_description = with_description;
    request.include_authorized_operations = true;
    return rig.answer_to<Described>(rig.spec_of_request(request, version, "g"));
  }
  std::string update(std::string_view member, std::int32_t epoch, std::string_view group = "g") {
    Update request;
    request.group_id = group;
    request.member_id = member;
    request.topology_epoch = epoch;
    auto& of = request.topology_description.subtopologies.emplace_back();
    of.subtopology_id = "0";
    auto& node = of.nodes.emplace_back();
    node.name = "source";
    node.node_type = 1;
    node.source_topics = {"a"};
    const auto response = rig.answer_to<Updated>(rig.spec_of_request(request, 0, group));
    return std::to_string(response.error_code);
  }
  bool subscribes(std::string_view topic) {
    return rig.table()->facet->subscribes(rig.shard_object(), testing::to_str("g"),
                                          testing::to_str(topic)) != 0;
  }

  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupTools);

TEST_P(StreamsGroupTools, ADescriptionHasGroupTopologyAndMembers) {
  rig.beat(joins("m1", stateful).with_endpoint("host", 80).with_tags({{"zone", "z"}}));
  rig.beat(beats("m1", 2));
  const Described response = describe({"g"});
  ASSERT_THAT(response.groups, SizeIs(1));
  const auto& group = response.groups[0];
  EXPECT_EQ(group.error_code, 0);
  EXPECT_EQ(group.group_state, "Stable");
  EXPECT_EQ(group.group_epoch, 2);
  EXPECT_EQ(group.assignment_epoch, 2);
  EXPECT_EQ(group.assignor_name, "sticky");
  EXPECT_EQ(group.topology_description_status, 0);
  EXPECT_NE(group.authorized_operations, std::numeric_limits<std::int32_t>::min());
  ASSERT_TRUE(group.topology && group.topology->subtopologies);
  ASSERT_THAT(*group.topology->subtopologies, SizeIs(2));
  const auto& second = (*group.topology->subtopologies)[1];
  EXPECT_EQ(second.subtopology_id, "1");
  EXPECT_EQ(second.state_changelog_topics[0].name, "log");
  EXPECT_EQ(second.state_changelog_topics[0].partitions, 2);
  ASSERT_THAT(group.members, SizeIs(1));
  const auto& member = group.members[0];
  EXPECT_EQ(member.member_id, "m1");
  EXPECT_EQ(member.member_epoch, 2);
  EXPECT_EQ(member.process_id, "process-m1");
  EXPECT_EQ(member.user_endpoint->host, "host");
  EXPECT_EQ(member.client_tags[0].key, "zone");
  EXPECT_FALSE(member.is_classic);
  ASSERT_THAT(member.assignment.active_tasks, SizeIs(2));
  EXPECT_THAT(member.assignment.active_tasks[0].partitions, ElementsAre(0, 1));
  EXPECT_EQ(to_text(TasksByRole{to_tasks(member.target_assignment.active_tasks), {}, {}}),
            "A0:0 A0:1 A1:0 A1:1");
}

TEST_P(StreamsGroupTools, ATopologyThatIsNotReadyIsShownAsItWasSent) {
  rig.remove_topic("log");
  rig.beat(joins("m1", stateful));
  const Described response = describe({"g"});
  EXPECT_EQ(response.groups[0].group_state, "NotReady");
  const auto& second = (*response.groups[0].topology->subtopologies)[1];
  EXPECT_EQ(second.state_changelog_topics[0].partitions, 0);
}

TEST_P(StreamsGroupTools, GroupsThatCannotBeDescribedSayWhy) {
  rig.beat(joins("m1", stateful));
  const Described response = describe({"", "h"});
  EXPECT_EQ(response.groups[0].error_code, 24);
  EXPECT_EQ(response.groups[1].error_code, 69);
  EXPECT_EQ(response.groups[1].error_message, "Group h not found.");
  rig.deny(describe_operation, of_topics, "log");
  const Described hidden = describe({"g"});
  EXPECT_EQ(hidden.groups[0].error_code, 29);
  EXPECT_THAT(hidden.groups[0].members, IsEmpty());
  EXPECT_FALSE(hidden.groups[0].topology);
  EXPECT_EQ(hidden.groups[0].group_state, "");
  EXPECT_EQ(hidden.groups[0].group_epoch, 0);
  EXPECT_EQ(describe({"g"}, true).groups[0].topology_description_status, 0);
}

TEST_P(StreamsGroupTools, OnlyVersionOneTellsOfDescriptionAndAssignor) {
  rig.beat(joins("m1", stateful));
  const Described old = describe({"g"}, false, 0);
  EXPECT_EQ(old.groups[0].group_state, "Stable");
  EXPECT_EQ(old.groups[0].assignor_name, std::nullopt);
  const Described unasked = describe({"g"});
  EXPECT_EQ(unasked.groups[0].topology_description_status, 0);
  const Described asked = describe({"g"}, true);
  EXPECT_EQ(asked.groups[0].topology_description_status, 1) << "none is kept";
  EXPECT_FALSE(asked.groups[0].topology_description);
}

TEST_P(StreamsGroupTools, NothingIsServedWhileTheFeatureIsOff) {
  keep_descriptions();
  rig.beat(joins("m1", stateful));
  rig.set("streams.version", "0");
  EXPECT_EQ(beat(beats("m1", 2)), "error 35");
  EXPECT_EQ(beat(joins("m2", stateful).in("h")), "error 35");
  EXPECT_EQ(describe({"g"}).groups[0].error_code, 35);
  EXPECT_EQ(update("m1", 0), "35");
  rig.set("streams.version", "1");
  EXPECT_EQ(beat(beats("m1", 2)), "2");
  EXPECT_EQ(update("m1", 0), "0");
}

TEST_P(StreamsGroupTools, OffsetsThatMembersReportedAreShown) {
  rig.beat(joins("m1", stateful));
  Beat report = beats("m1", 2);
  report.offsets = {{"1:1", 7}};
  report.end_offsets = {{"1:1", 9}};
  rig.beat(report);
  const Described response = describe({"g"});
  const auto& member = response.groups[0].members[0];
  ASSERT_THAT(member.task_offsets, SizeIs(1));
  EXPECT_EQ(member.task_offsets[0].subtopology_id, "1");
  EXPECT_EQ(member.task_offsets[0].partition, 1);
  EXPECT_EQ(member.task_offsets[0].offset, 7);
  EXPECT_EQ(member.task_end_offsets[0].offset, 9);
}

TEST_P(StreamsGroupTools, OneMemberIsAskedToDescribeTheTopologyAndItIsShown) {
  keep_descriptions();
  EXPECT_FALSE(rig.beat(joins("m1", stateful).with_version(0)).wants_description);
  EXPECT_TRUE(rig.beat(beats("m1", 2)).wants_description);
  EXPECT_FALSE(rig.beat(beats("m1", 2)).wants_description);
  EXPECT_EQ(describe({"g"}, true).groups[0].topology_description_status, 1);
  EXPECT_EQ(update("m1", 0), "0");
  EXPECT_EQ(rig.stored(), "12320 17");
  const Described response = describe({"g"}, true);
  EXPECT_EQ(response.groups[0].topology_description_status, 3);
  ASSERT_TRUE(response.groups[0].topology_description);
  EXPECT_EQ(response.groups[0].topology_description->subtopologies[0].nodes[0].name, "source");
  rig.reload();
  EXPECT_FALSE(rig.beat(beats("m1", 2)).wants_description);
  EXPECT_EQ(describe({"g"}, true).groups[0].topology_description_status, 3);
}

TEST_P(StreamsGroupTools, WhoDoesNotDescribeItIsAskedAgainLater) {
  keep_descriptions();
  EXPECT_TRUE(rig.beat(joins("m1", stateful)).wants_description);
  rig.pass(20'000);
  EXPECT_FALSE(rig.beat(beats("m1", 2)).wants_description);
  rig.pass(20'000);
  EXPECT_TRUE(rig.beat(beats("m1", 2)).wants_description);
  rig.pass(40'000);
  EXPECT_FALSE(rig.beat(beats("m1", 2)).wants_description);
}

TEST_P(StreamsGroupTools, DescriptionsOfOthersAreRefused) {
  EXPECT_EQ(update("m1", 0), "35");
  keep_descriptions();
  EXPECT_EQ(update("m1", 0), "69");
  rig.beat(joins("m1", stateful));
  EXPECT_EQ(update("m2", 0), "25");
  EXPECT_EQ(update("m1", 1), "42");
  EXPECT_EQ(update("", 0), "42");
}

TEST_P(StreamsGroupTools, ADescriptionGoesWithItsGroup) {
  keep_descriptions();
  rig.beat(joins("m1", stateful));
  update("m1", 0);
  rig.beat(leaves("m1"));
  EXPECT_EQ(rig.remove_group(), 0);
  EXPECT_THAT(rig.shard.stored, IsEmpty());
  EXPECT_EQ(rig.state(), "none");
}

TEST_P(StreamsGroupTools, CommitsOfOlderEpochsAreTakenForTasksHeldSince) {
  const Topology plain{0, {Shape("0").reads({"a"})}};
  rig.beat(joins("m1", plain));
  rig.beat(joins("m2", plain));
  EXPECT_EQ(rig.commit("m1", 2, "a", 1), 0);
  rig.beat(beats("m1", 2));
  EXPECT_EQ(rig.commit("m1", 2, "a", 1), 0) << "it is being revoked, and still the member's";
  rig.beat(beats("m1", 2).owns("A0:0"));
  rig.beat(beats("m2", 3));
  EXPECT_EQ(rig.commit("m1", 2, "a", 0), 0);
  EXPECT_EQ(rig.commit("m1", 2, "a", 1), 113);
  EXPECT_EQ(rig.commit("m1", 1, "a", 0), 113);
  EXPECT_EQ(rig.commit("m2", 2, "a", 1), 113);
  EXPECT_EQ(rig.commit("m2", 3, "a", 1), 0);
  EXPECT_EQ(rig.commit("m2", 4, "a", 1), 113);
  EXPECT_EQ(rig.commit("m1", 2, "log", 0), 113);
  EXPECT_EQ(rig.commit("", -1, "a", 0), 25);
}

TEST_P(StreamsGroupTools, AGroupSubscribesToWhatItReadsWhileItHasMembers) {
  rig.beat(joins("m1", stateful));
  EXPECT_TRUE(subscribes("a"));
  EXPECT_FALSE(subscribes("log"));
  rig.beat(leaves("m1"));
  EXPECT_FALSE(subscribes("a"));
}

TEST_P(StreamsGroupTools, InKafkasWayEndpointsAreToldWhenTheirEpochIsNotKnown) {
  rig.close();
  rig.set("streams.topology.updates", "kafka");
  rig.open();
  rig.topic("b", 3);
  const Topology both{0, {Shape("0").reads({"a", "b"}).keeps("big")}};
  rig.topic("big", 3);
  const Answer made = rig.beat(joins("m1", both).with_endpoint("h", 1));
  EXPECT_EQ(made.endpoint_epoch, 0) << "what a group's first heartbeat counts is lost";
  EXPECT_EQ(made.endpoints, "h:1 a:0,1 b:0,1,2 / ");
  EXPECT_EQ(rig.beat(beats("m1", 2)).endpoints, std::nullopt);
  const Answer second = rig.beat(joins("m2", both).with_endpoint("h", 1));
  EXPECT_EQ(second.endpoint_epoch, 1);
  EXPECT_EQ(second.endpoints, "h:1 a:0,1 b:0,1,2 / ; h:1  / ");
  EXPECT_EQ(rig.beat(beats("m1", 2).knowing_endpoints(1)).endpoint_epoch, 2);
  EXPECT_EQ(rig.beat(joins("m2", both).knowing_endpoints(2)).endpoints, "h:1 a:0,1 b:0,1 / ");
}

}  // namespace tools_test
}  // namespace muster::streams
