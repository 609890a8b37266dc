// Streams groups among the other kinds, in a running host with all its plugins: who may have an id
// after whom, what the APIs of others say to it, and the feature that switches it off.
#include "served.hpp"
#include "streams_member.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_topology_description_update_request.hpp>
#include <muster/protocol/messages/streams_group_topology_description_update_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/protocol/messages/update_features_request.hpp>
#include <muster/protocol/messages/update_features_response.hpp>

namespace muster::sockets {
namespace {

class StreamsGroups : public ::testing::Test {
 protected:
  StreamsGroups() {
    create_topic(client, "t", 2);
    find_loaded_coordinator(client, "g");
  }

  std::int16_t commit(std::int64_t offset, std::int32_t epoch = -1, std::string_view by = {}) {
    protocol::OffsetCommitRequest commit;
    commit.group_id = "g";
    commit.member_id = by;
    commit.generation_id_or_member_epoch = epoch;
    auto& topic = commit.topics.emplace_back();
    topic.name = "t";
    topic.partitions.emplace_back().committed_offset = offset;
    const auto done = client.ask<protocol::OffsetCommitResponse>(commit, 9);
    return done.message.topics.at(0).partitions.at(0).error_code;
  }
  std::int64_t committed() {
    protocol::OffsetFetchRequest fetch;
    auto& group = fetch.groups.emplace_back();
    group.group_id = "g";
    group.topics->push_back({"t", {}, {0}});
    const auto done = client.ask<protocol::OffsetFetchResponse>(fetch, 9);
    return done.message.groups.at(0).topics.at(0).partitions.at(0).committed_offset;
  }
  std::string type() {
    const auto all = client.ask<protocol::ListGroupsResponse>(protocol::ListGroupsRequest{}, 5);
    for (const auto& group : all.message.groups) {
      if (group.group_id == "g") return std::string(group.group_type);
    }
    return "none";
  }
  std::int16_t delete_group() {
    protocol::DeleteGroupsRequest remove;
    remove.groups_names = {"g"};
    const auto done = client.ask<protocol::DeleteGroupsResponse>(remove, 3);
    EXPECT_EQ(done.message.results.at(0).error_message, std::nullopt);
    return done.message.results.at(0).error_code;
  }
  std::int16_t describe() {
    protocol::StreamsGroupDescribeRequest describe;
    describe.group_ids = {"g"};
    const auto done = client.ask<protocol::StreamsGroupDescribeResponse>(describe, 1);
    return done.message.groups.at(0).error_code;
  }

  // JoinGroup of a consumer: its error, and in `classic_id` the member id.
  std::int16_t classic_join() {
    protocol::JoinGroupRequest join;
    join.group_id = "g";
    join.session_timeout_ms = 10000;
    join.rebalance_timeout_ms = 10000;
    join.protocol_type = "consumer";
    join.protocols.emplace_back().name = "range";
    join.member_id = classic_id;
    const auto done = client.ask<protocol::JoinGroupResponse>(join, 9);
    classic_id = std::string(done.message.member_id);
    return done.message.error_code;
  }
  std::int16_t classic_leave() {
    protocol::LeaveGroupRequest leave;
    leave.group_id = "g";
    leave.members.emplace_back().member_id = classic_id;
    const auto done = client.ask<protocol::LeaveGroupResponse>(leave, 5);
    if (done.message.error_code != 0) return done.message.error_code;
    return done.message.members.at(0).error_code;
  }
  std::int16_t classic_beat() {
    protocol::HeartbeatRequest beat;
    beat.group_id = "g";
    beat.member_id = "somebody";
    return client.ask<protocol::HeartbeatResponse>(beat, 4).message.error_code;
  }
  std::int16_t classic_sync() {
    protocol::SyncGroupRequest sync;
    sync.group_id = "g";
    sync.member_id = "somebody";
    sync.protocol_type = "consumer";
    sync.protocol_name = "range";
    return client.ask<protocol::SyncGroupResponse>(sync, 5).message.error_code;
  }

  Served host{{"group.initial.rebalance.delay.ms=0", "group.streams.initial.rebalance.delay.ms=0",
               "assignor.wait.ms=60000", "group.streams.assignment.interval.ms=0"}};
  Client client{host.port()};
  StreamsMember member{client, "g"};
  std::string classic_id;
};

TEST_F(StreamsGroups, TakeOverAnIdThatHoldsOnlyOffsets) {
  ASSERT_EQ(commit(7), 0);
  EXPECT_EQ(member.join().message.error_code, 0);
  EXPECT_EQ(type(), "streams");
  EXPECT_EQ(committed(), 7);
  EXPECT_EQ(commit(8), 25) << "it has a member now";
  EXPECT_EQ(commit(8, 2, "streams-member"), 0);
  EXPECT_EQ(committed(), 8);
  EXPECT_EQ(member.leave().message.error_code, 0);
  EXPECT_EQ(commit(9), 0);
}

TEST_F(StreamsGroups, TakeOverAnEmptyClassicGroupAndAreTakenOverByOne) {
  ASSERT_EQ(commit(7), 0);
  ASSERT_EQ(classic_join(), 79) << "now with a member id";
  ASSERT_EQ(classic_join(), 0);
  EXPECT_EQ(member.join().message.error_code, 69);
  EXPECT_EQ(type(), "classic");
  ASSERT_EQ(classic_leave(), 0);
  EXPECT_EQ(member.join().message.error_code, 0);
  EXPECT_EQ(type(), "streams");
  EXPECT_EQ(committed(), 7);

  classic_id = "";
  EXPECT_EQ(classic_join(), 23);
  EXPECT_EQ(member.beat().message.error_code, 0);
  EXPECT_EQ(member.leave().message.error_code, 0);
  EXPECT_EQ(classic_join(), 79);
  EXPECT_EQ(classic_join(), 0);
  EXPECT_EQ(type(), "classic");
  EXPECT_EQ(committed(), 7);
  EXPECT_EQ(member.join().message.error_code, 69);
  EXPECT_EQ(describe(), 69);
}

TEST_F(StreamsGroups, AreNoGroupsOfAnotherType) {
  ASSERT_EQ(member.join().message.error_code, 0);
  EXPECT_EQ(classic_beat(), 25);
  EXPECT_EQ(classic_sync(), 25);
  classic_id = "somebody";
  EXPECT_EQ(classic_leave(), 25);

  protocol::ConsumerGroupHeartbeatRequest join;
  join.group_id = "g";
  join.member_id = "consumer";
  join.rebalance_timeout_ms = 60000;
  join.subscribed_topic_names.emplace().push_back("t");
  join.topic_partitions.emplace();
  EXPECT_EQ(client.ask<protocol::ConsumerGroupHeartbeatResponse>(join, 1).message.error_code, 69);
  protocol::ConsumerGroupDescribeRequest describe;
  describe.group_ids = {"g"};
  const auto described = client.ask<protocol::ConsumerGroupDescribeResponse>(describe, 1);
  EXPECT_EQ(described.message.groups.at(0).error_code, 69);

  join.group_id = "of-consumers";
  ASSERT_EQ(client.ask<protocol::ConsumerGroupHeartbeatResponse>(join, 1).message.error_code, 0);
  StreamsMember stray(client, "of-consumers");
  EXPECT_EQ(stray.join().message.error_code, 69);
}

TEST_F(StreamsGroups, KeepWhatTheyReadAndAreDeletedOnceTheyAreEmpty) {
  ASSERT_EQ(member.join().message.error_code, 0);
  ASSERT_EQ(commit(7, 2, "streams-member"), 0);
  protocol::OffsetDeleteRequest forget;
  forget.group_id = "g";
  auto& topic = forget.topics.emplace_back();
  topic.name = "t";
  topic.partitions.emplace_back();
  const auto kept = client.ask<protocol::OffsetDeleteResponse>(forget, 0);
  EXPECT_EQ(kept.message.topics.at(0).partitions.at(0).error_code, 86);
  EXPECT_EQ(delete_group(), 68);
  EXPECT_EQ(describe(), 0);
  ASSERT_EQ(member.leave().message.error_code, 0);
  EXPECT_EQ(delete_group(), 0);
  EXPECT_EQ(delete_group(), 69);
  EXPECT_EQ(describe(), 69);
  EXPECT_EQ(committed(), -1);
}

TEST_F(StreamsGroups, AreNotServedWhileTheirFeatureIsOff) {
  const auto set_level = [&](std::int16_t level, std::int8_t how) {
    protocol::UpdateFeaturesRequest update;
    update.feature_updates.push_back(
        {.feature = "streams.version", .max_version_level = level, .upgrade_type = how});
    return client.ask<protocol::UpdateFeaturesResponse>(update, 2).message.error_code;
  };
  const auto update_description = [&] {
    protocol::StreamsGroupTopologyDescriptionUpdateRequest update;
    update.group_id = "g";
    update.member_id = "streams-member";
    using Response = protocol::StreamsGroupTopologyDescriptionUpdateResponse;
    return client.ask<Response>(update, 0).message.error_code;
  };
  ASSERT_EQ(member.join().message.error_code, 0);
  ASSERT_EQ(set_level(0, 2), 0);
  EXPECT_EQ(member.join().message.error_code, 35);
  EXPECT_EQ(member.beat().message.error_code, 35);
  EXPECT_EQ(describe(), 35);
  EXPECT_EQ(update_description(), 35);
  ASSERT_EQ(set_level(1, 1), 0);
  EXPECT_EQ(describe(), 0);
  EXPECT_EQ(update_description(), 0);
}

}  // namespace
}  // namespace muster::sockets
