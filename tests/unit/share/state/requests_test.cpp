// The share coordinator's requests through the plugin's slots.
#include <muster/protocol/messages/read_share_group_state_request.hpp>
#include <muster/protocol/messages/read_share_group_state_response.hpp>
#include <muster/protocol/messages/write_share_group_state_request.hpp>
#include <muster/protocol/messages/write_share_group_state_response.hpp>

#include "requests_rig.hpp"
#include "state_rig.hpp"

namespace muster::share {
namespace {

class ShareStateRequests : public ::testing::TestWithParam<Door> {
 protected:
  protocol::ReadShareGroupStateRequest read_request(std::string_view group, std::int32_t epoch) {
    protocol::ReadShareGroupStateRequest request;
    request.group_id = group;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = at(1, 0).topic_id;
    topic.partitions.push_back({0, epoch});
    return request;
  }

  RequestsRig rig{GetParam()};
};
BOTH_DOORS(ShareStateRequests);

TEST_P(ShareStateRequests, AStateIsInitializedWrittenReadAndDeleted) {
  EXPECT_EQ(rig.initialize(0, 2, 5), 0);
  EXPECT_EQ(rig.write(0, 6, 2, "7:ack/1 9:avl/2"), 0);
  const auto response = rig.ask<protocol::ReadShareGroupStateResponse>(read_request("g", 1));
  const auto& state = response.results.at(0).partitions.at(0);
  EXPECT_EQ(state.error_code, 0);
  EXPECT_EQ(state.state_epoch, 2);
  EXPECT_EQ(state.start_offset, 6);
  ASSERT_EQ(state.state_batches.size(), 2U);
  EXPECT_EQ(state.state_batches[1].first_offset, 9);
  EXPECT_EQ(state.state_batches[1].delivery_count, 2);
  EXPECT_EQ(rig.summary(0), "state epoch 2, leader epoch 1, from 6 (2 done)");
}

TEST_P(ShareStateRequests, StateOutlivesAReloadAndHasNoNeedOfAGroup) {
  rig.initialize(0, 2, 5);
  rig.write(0, 6, 2, "7:ack/1");
  rig.reload();
  EXPECT_EQ(rig.summary(0), "state epoch 2, leader epoch 0, from 6 (2 done)");
  EXPECT_EQ(rig.owner_of("g"), "");
}

TEST_P(ShareStateRequests, ASummaryOfWhatIsNotThereHasDefaults) {
  EXPECT_EQ(rig.summary(0), "state epoch 0, leader epoch 0, from -1 (-1 done)");
  EXPECT_EQ(rig.summary(3), "3");
}

TEST_P(ShareStateRequests, EachPartitionIsAnsweredAlone) {
  rig.initialize(0, 0, 0);
  auto request = read_request("g", 0);
  request.topics[0].partitions.push_back({1, 0});
  request.topics.push_back({at(9, 0).topic_id, {{0, 0}}});
  const auto response = rig.ask<protocol::ReadShareGroupStateResponse>(request);
  ASSERT_EQ(response.results.size(), 2U);
  EXPECT_EQ(response.results[0].partitions.at(0).error_code, 0);
  EXPECT_EQ(response.results[0].partitions.at(1).error_code, 42);
  EXPECT_EQ(response.results[1].partitions.at(0).error_code, 42);
}

TEST_P(ShareStateRequests, WithoutGroupOrPartitionsTheAnswerIsEmpty) {
  rig.initialize(0, 0, 0);
  EXPECT_TRUE(rig.ask<protocol::ReadShareGroupStateResponse>(read_request("", 0)).results.empty());
  auto request = read_request("g", 0);
  request.topics.push_back({at(2, 0).topic_id, {}});
  EXPECT_TRUE(rig.ask<protocol::ReadShareGroupStateResponse>(request).results.empty());
  request.topics.clear();
  EXPECT_TRUE(rig.ask<protocol::ReadShareGroupStateResponse>(request).results.empty());
}

TEST_P(ShareStateRequests, OnlyBrokersMay) {
  rig.deny(9, cluster_resource, "kafka-cluster");
  EXPECT_EQ(rig.initialize(0, 0, 0), 31);
  EXPECT_EQ(rig.write(0, 0, 0, ""), 31);
  EXPECT_EQ(rig.summary(0), "31");
  const auto loading = rig.refuse(rig.spec(read_request("g", 0)), 14);
  EXPECT_EQ(rig.read<protocol::ReadShareGroupStateResponse>(loading)
                .results.at(0)
                .partitions.at(0)
                .error_code,
            31);
}

TEST_P(ShareStateRequests, ARefusalSaysSoForEachPartition) {
  const auto refused = rig.refuse(rig.spec(read_request("g", 0)), 14);
  EXPECT_EQ(rig.read<protocol::ReadShareGroupStateResponse>(refused)
                .results.at(0)
                .partitions.at(0)
                .error_code,
            14);
}

TEST_P(ShareStateRequests, WritesOfTheFirstVersionCountNothing) {
  rig.initialize(0, 0, 5);
  protocol::WriteShareGroupStateRequest request;
  request.group_id = "g";
  auto& topic = request.topics.emplace_back();
  topic.topic_id = at(1, 0).topic_id;
  auto& partition = topic.partitions.emplace_back();
  partition.start_offset = 7;
  const auto response = rig.ask<protocol::WriteShareGroupStateResponse>(request, 0);
  EXPECT_EQ(response.results.at(0).partitions.at(0).error_code, 0);
  EXPECT_EQ(rig.summary(0), "state epoch 0, leader epoch 0, from 7 (-1 done)");
}

TEST_P(ShareStateRequests, ADeletedTopicTakesItsStateAlong) {
  rig.initialize(0, 0, 5);
  rig.initialize(1, 0, 5, "h");
  rig.metadata.remove("a");
  rig.on_metadata();
  rig.metadata.put("a", {.partitions = 3, .id = 1});
  EXPECT_EQ(rig.summary(0), "state epoch 0, leader epoch 0, from -1 (-1 done)");
  EXPECT_EQ(rig.summary(1, "h"), "state epoch 0, leader epoch 0, from -1 (-1 done)");
  EXPECT_TRUE(rig.shard.stored.empty());
}

TEST_P(ShareStateRequests, AMembersPartitionsGetTheirState) {
  rig.beat("m", 0);
  rig.advance(1);
  EXPECT_EQ(rig.summary(2), "state epoch 2, leader epoch 0, from -1 (-1 done)");
}

TEST_P(ShareStateRequests, MorePartitionsOfAKnownTopicStartAtTheirFirstRecord) {
  rig.beat("m", 0);
  rig.advance(1);
  rig.metadata.put("a", {.partitions = 4, .id = 1});
  rig.on_metadata();
  rig.beat("m2", 0);
  rig.advance(1);
  EXPECT_NE(rig.summary(3).find("from 0 (0 done)"), std::string::npos) << rig.summary(3);
  EXPECT_NE(rig.summary(2).find("from -1 (-1 done)"), std::string::npos) << rig.summary(2);
}

TEST_P(ShareStateRequests, ADeletedGroupTakesItsStateAlong) {
  rig.alter("a", "0:5 1:7");
  EXPECT_EQ(rig.delete_group(), 0);
  EXPECT_TRUE(rig.shard.stored.empty());
}

TEST_P(ShareStateRequests, AGroupWithMembersKeepsItsState) {
  rig.beat("m", 0);
  rig.advance(1);
  EXPECT_EQ(rig.delete_group(), 68);
  EXPECT_EQ(rig.summary(0), "state epoch 2, leader epoch 0, from -1 (-1 done)");
}

}  // namespace
}  // namespace muster::share
