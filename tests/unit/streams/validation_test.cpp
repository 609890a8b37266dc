// Heartbeats that are refused before any group is looked at: which check comes first, and in what
// words.
#include "membership/validate.hpp"

#include <gmock/gmock.h>
#include <muster/testing/rig_host.hpp>
#include <muster/testing/rig_sinks.hpp>

#include "declared_options.hpp"
#include "shapes.hpp"

namespace muster::streams {
namespace {

using protocol::Error;
using TaskIds = std::vector<HeartbeatRequest::TaskIds>;

Refusal invalid(std::string message) { return {Error::invalid_request, std::move(message)}; }

class StreamsGroupValidation : public ::testing::Test {
 protected:
  StreamsGroupValidation() {
    join.group_id = "g";
    join.member_id = "m1";
    join.rebalance_timeout_ms = 300000;
    join.topology = as_sent(topology);
    join.active_tasks = join.standby_tasks = join.warmup_tasks = TaskIds{};
    beat.group_id = "g";
    beat.member_id = "m1";
    beat.member_epoch = 3;
  }

  const Topology topology{
      0, {Shape("0").reads({"a"}).writes("r"), Shape("1").reads_repartition("r").keeps("c")}};
  HeartbeatRequest join;
  HeartbeatRequest beat;
};

TEST_F(StreamsGroupValidation, GoodHeartbeatsPass) {
  EXPECT_EQ(check_request(join), std::nullopt);
  EXPECT_EQ(check_request(beat), std::nullopt);
  beat.active_tasks = beat.standby_tasks = beat.warmup_tasks = TaskIds{{"0", {1, 2}}};
  EXPECT_EQ(check_request(beat), std::nullopt);
}

TEST_F(StreamsGroupValidation, ARegularExpressionIsRefusedBeforeAnythingElse) {
  join.member_id = "";
  join.topology->subtopologies[1].source_topic_regex = {".*"};
  EXPECT_EQ(check_request(join),
            invalid("Regular expressions for source topics are not supported yet."));
}

TEST_F(StreamsGroupValidation, EmptyIdsAreRefusedInKafkasOrder) {
  join.member_id = " ";
  join.group_id = "";
  join.instance_id = "";
  join.rack_id = "\t";
  EXPECT_EQ(check_request(join), invalid("MemberId can't be empty."));
  join.member_id = "m1";
  EXPECT_EQ(check_request(join), invalid("GroupId can't be empty."));
  join.group_id = "g";
  EXPECT_EQ(check_request(join), invalid("InstanceId can't be empty."));
  join.instance_id = "i";
  EXPECT_EQ(check_request(join), invalid("RackId can't be empty."));
  join.rack_id = std::nullopt;
  EXPECT_EQ(check_request(join), std::nullopt);
}

TEST_F(StreamsGroupValidation, AJoinNeedsARebalanceTimeout) {
  join.rebalance_timeout_ms = -1;
  join.active_tasks = std::nullopt;
  EXPECT_EQ(check_request(join), invalid("RebalanceTimeoutMs must be provided in first request."));
  join.active_tasks = TaskIds{};
  join.rebalance_timeout_ms = -2;
  EXPECT_EQ(check_request(join), std::nullopt);
}

TEST_F(StreamsGroupValidation, AJoinNeedsEmptyTaskLists) {
  join.active_tasks = std::nullopt;
  join.standby_tasks = std::nullopt;
  join.warmup_tasks = TaskIds{{"0", {}}};
  join.topology = std::nullopt;
  EXPECT_EQ(check_request(join), invalid("ActiveTasks must be empty when (re-)joining."));
  join.active_tasks = TaskIds{};
  EXPECT_EQ(check_request(join), invalid("StandbyTasks must be empty when (re-)joining."));
  join.standby_tasks = TaskIds{};
  EXPECT_EQ(check_request(join), invalid("WarmupTasks must be empty when (re-)joining."));
  join.warmup_tasks = TaskIds{};
  EXPECT_EQ(check_request(join), invalid("Topology must be non-null when (re-)joining."));
}

TEST_F(StreamsGroupValidation, AChangelogTopicOfItsOwnWidthIsRefused) {
  join.topology->subtopologies[1].state_changelog_topics[0].partitions = 3;
  EXPECT_EQ(check_request(join),
            (Refusal{Error::streams_invalid_topology,
                     "Changelog topic c must have an undefined partition count, but it is set to "
                     "3."}));
}

TEST_F(StreamsGroupValidation, OnlyAnInstanceLeavesForAWhile) {
  beat.member_epoch = -2;
  EXPECT_EQ(check_request(beat), invalid("InstanceId can't be null."));
  beat.instance_id = "i";
  EXPECT_EQ(check_request(beat), std::nullopt);
}

TEST_F(StreamsGroupValidation, AnEpochBelowThoseOfLeavingIsRefused) {
  beat.member_epoch = -3;
  EXPECT_EQ(check_request(beat),
            invalid("MemberEpoch is -3, but must be greater than or equal to -2."));
  beat.member_epoch = -1;
  EXPECT_EQ(check_request(beat), std::nullopt);
}

TEST_F(StreamsGroupValidation, OwnedTasksAreGivenInAllRolesOrNone) {
  const Refusal refusal = invalid("If one task-type is non-null, all must be non-null.");
  beat.active_tasks = TaskIds{};
  EXPECT_EQ(check_request(beat), refusal);
  beat.standby_tasks = TaskIds{};
  EXPECT_EQ(check_request(beat), refusal);
  beat.active_tasks = std::nullopt;
  beat.warmup_tasks = TaskIds{};
  beat.topology = as_sent(topology);
  EXPECT_EQ(check_request(beat), refusal);
}

TEST_F(StreamsGroupValidation, OnlyAJoinBringsATopology) {
  for (const std::int32_t epoch : {3, -1, -2}) {
    beat.member_epoch = epoch;
    beat.instance_id = "i";
    beat.topology = as_sent(topology);
    EXPECT_EQ(check_request(beat), invalid("Topology can only be provided when (re-)joining."));
  }
}

class StreamsGroupPermission : public StreamsGroupValidation {
 protected:
  std::optional<Refusal> verdict(const HeartbeatRequest& heartbeat) {
    const muster_export declared{
        nullptr, "streams", nullptr, declared_options, std::size(declared_options), nullptr, 0};
    testing::RigOptions options(declared);
    options.set("group.coordinator.rebalance.protocols", protocols);
    options.set("streams.version", feature_level);
    const Settings settings{sdk::Host(host.table()), sdk::Options(options.table())};
    const testing::RequestSpec spec;
    const testing::RequestTable request(spec);
    return check_permission(heartbeat, sdk::Request(request.table()), sdk::Host(host.table()),
                            settings);
  }
  void deny(sdk::Operation operation, sdk::Resource resource, std::string name) {
    host.denied.push_back({static_cast<std::int32_t>(operation),
                           static_cast<std::int32_t>(resource), std::move(name)});
  }

  std::string protocols = "classic,Streams";
  std::string feature_level = "1";
  testing::FakeMetadata metadata;
  testing::RigHost host{&metadata};
};

TEST_F(StreamsGroupPermission, IsThereByDefault) {
  EXPECT_EQ(verdict(join), std::nullopt);
  EXPECT_EQ(verdict(beat), std::nullopt);
}

TEST_F(StreamsGroupPermission, TheProtocolMustBeOn) {
  const Refusal off{Error::unsupported_version, std::nullopt};
  deny(sdk::Operation::read, sdk::Resource::group, "g");
  protocols = "classic,consumer";
  EXPECT_EQ(verdict(join), off);
  protocols = "streams";
  feature_level = "0";
  EXPECT_EQ(verdict(join), off);
}

TEST_F(StreamsGroupPermission, TheGroupMustBeReadable) {
  deny(sdk::Operation::read, sdk::Resource::group, "g");
  join.topology->subtopologies[0].source_topics = {"__consumer_offsets"};
  EXPECT_EQ(verdict(join), (Refusal{Error::group_authorization_failed, std::nullopt}));
}

TEST_F(StreamsGroupPermission, KafkasOwnTopicsAreProhibited) {
  join.topology->subtopologies[0].source_topics = {"__consumer_offsets", "a b"};
  join.topology->subtopologies[1].state_changelog_topics[0].name = "__transaction_state";
  join.topology->subtopologies[0].repartition_sink_topics = {"__share_group_state"};
  EXPECT_EQ(verdict(join),
            (Refusal{Error::streams_invalid_topology,
                     "Use of Kafka internal topics "
                     "__consumer_offsets,__share_group_state,__transaction_state in a Kafka "
                     "Streams topology is prohibited."}));
}

TEST_F(StreamsGroupPermission, TopicNamesMustBeLegal) {
  deny(sdk::Operation::describe, sdk::Resource::topic, "*");
  const std::string longest(249, 'x');
  const std::string too_long(250, 'x');
  join.topology->subtopologies[0].source_topics = {"a b", ".", "..", longest, "", "ok_-.9Z"};
  EXPECT_EQ(verdict(join), (Refusal{Error::streams_invalid_topology,
                                    "Topic names a b,.,.., are not valid topic names."}));
  join.topology->subtopologies[0].source_topics = {too_long};
  EXPECT_EQ(verdict(join)->error, Error::streams_invalid_topology);
}

TEST_F(StreamsGroupPermission, EveryTopicMustBeDescribable) {
  for (const char* topic : {"a", "r", "c"}) {
    host.denied.clear();
    deny(sdk::Operation::describe, sdk::Resource::topic, topic);
    EXPECT_EQ(verdict(join), (Refusal{Error::topic_authorization_failed, std::nullopt})) << topic;
    EXPECT_EQ(verdict(beat), std::nullopt);
  }
}

}  // namespace
}  // namespace muster::streams
