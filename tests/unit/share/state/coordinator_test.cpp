// The share coordinator's five requests: their checks in Kafka's order, and what they leave.
#include <gmock/gmock.h>

#include "state_rig.hpp"

namespace muster::share {
namespace coordinator_test {

constexpr int invalid_request = 42;
constexpr int unknown_topic_or_partition = 3;
constexpr int fenced_leader_epoch = 74;
constexpr int fenced_state_epoch = 124;

const TopicPartition place = at(1, 0);

class ShareCoordinator : public ::testing::Test {
 protected:
  StateRig rig;
};

TEST_F(ShareCoordinator, InitializingWithoutAnOffsetLeavesTheStartToTheResetPolicy) {
  EXPECT_EQ(rig.initialize(place, 3, -1), 0);
  EXPECT_EQ(rig.state(place), "state epoch 3, leader epoch 0, from -1 (-1 done): ");
  EXPECT_EQ(rig.emitted(), "snapshot 0");
}

TEST_F(ShareCoordinator, InitializingWithAnOffsetCountsNothingAsDone) {
  EXPECT_EQ(rig.initialize(place, 1, 7), 0);
  EXPECT_EQ(rig.state(place), "state epoch 1, leader epoch 0, from 7 (0 done): ");
}

TEST_F(ShareCoordinator, InitializingAgainStartsAfreshUnderTheNextSnapshotEpoch) {
  rig.initialize(place, 1, 0);
  rig.read(place, 4);
  rig.write(place, {1, 4, 0, 1, "1:ack/1"});
  EXPECT_EQ(rig.initialize(place, 1, 0), 0);
  EXPECT_EQ(rig.state(place), "state epoch 1, leader epoch 0, from 0 (0 done): ");
  EXPECT_EQ(rig.emitted(), "-update 1 -update 2 snapshot 1");
}

TEST_F(ShareCoordinator, InitializingChecksPartitionThenStateEpochThenTopic) {
  rig.initialize(place, 5, 0);
  EXPECT_EQ(rig.initialize(at(9, -1), 5, 0), invalid_request);
  EXPECT_EQ(rig.initialize(at(9, 0), -1, 0), invalid_request);
  EXPECT_EQ(rig.initialize(place, 4, 0), fenced_state_epoch);
  EXPECT_EQ(rig.initialize(at(9, 0), 5, 0), unknown_topic_or_partition);
  EXPECT_EQ(rig.initialize(at(1, 3), 5, 0), unknown_topic_or_partition);
  EXPECT_EQ(rig.initialize(at(0, 0), 5, 0), unknown_topic_or_partition);
  EXPECT_EQ(rig.emitted(), "");
  EXPECT_EQ(rig.initialize(place, 5, 0), 0);
}

TEST_F(ShareCoordinator, AnOlderStateEpochIsFencedEvenIfTheTopicIsGone) {
  rig.initialize(place, 5, 0);
  rig.metadata.remove("a");
  EXPECT_EQ(rig.initialize(place, 4, 0), fenced_state_epoch);
  EXPECT_EQ(rig.initialize(place, 5, 0), unknown_topic_or_partition);
}

TEST_F(ShareCoordinator, ReadingWhatWasNeverInitializedIsRefused) {
  EXPECT_EQ(rig.read(place, 0), invalid_request);
  EXPECT_EQ(rig.read(at(9, 0), 0), invalid_request);
}

TEST_F(ShareCoordinator, ReadingChecksLeaderEpochThenTopic) {
  rig.initialize(place, 0, 0);
  rig.read(place, 5);
  EXPECT_EQ(rig.read(at(1, -1), 5), invalid_request);
  EXPECT_EQ(rig.read(place, -1), invalid_request);
  EXPECT_EQ(rig.read(place, 4), fenced_leader_epoch);
  rig.metadata.remove("a");
  EXPECT_EQ(rig.read(place, 4), fenced_leader_epoch);
  EXPECT_EQ(rig.read(place, 5), unknown_topic_or_partition);
}

TEST_F(ShareCoordinator, ReadingWithANewLeaderEpochWritesItDownAndWithTheSameDoesNot) {
  rig.initialize(place, 1, 4);
  rig.write(place, {1, 0, 4, 1, "5:ack/1"});
  EXPECT_EQ(rig.read(place, 2), 0);
  EXPECT_EQ(rig.emitted(), "update 0.2");
  EXPECT_EQ(rig.state(place), "state epoch 1, leader epoch 2, from 4 (1 done): 5:ack/1");
  EXPECT_EQ(rig.read(place, 2), 0);
  EXPECT_EQ(rig.emitted(), "");
}

TEST_F(ShareCoordinator, ReadingBringsTheState) {
  rig.initialize(place, 1, 4);
  rig.write(place, {1, 0, 4, 1, "5:ack/1"});
  StateWrites writes = rig.writes();
  const auto state = writes.read(place, 0, rig.view());
  ASSERT_TRUE(state.has_value());
  EXPECT_EQ((*state)->start_offset, 4);
  EXPECT_EQ((*state)->state_epoch, 1);
  EXPECT_EQ(to_text((*state)->batches), "5:ack/1");
}

TEST_F(ShareCoordinator, WritingBeforeInitializingIsRefused) {
  EXPECT_EQ(rig.write(place, {}), invalid_request);
  EXPECT_EQ(rig.write(at(9, 0), {}), invalid_request);
}

TEST_F(ShareCoordinator, WritingChecksLeaderEpochThenStateEpochThenTopic) {
  rig.initialize(place, 3, 0);
  rig.read(place, 5);
  EXPECT_EQ(rig.write(at(1, -1), {3, 5, 0, 0, ""}), invalid_request);
  EXPECT_EQ(rig.write(place, {-1, 5, 0, 0, ""}), invalid_request);
  EXPECT_EQ(rig.write(place, {3, -1, 0, 0, ""}), invalid_request);
  EXPECT_EQ(rig.write(place, {2, 4, 0, 0, ""}), fenced_leader_epoch);
  EXPECT_EQ(rig.write(place, {2, 5, 0, 0, ""}), fenced_state_epoch);
  EXPECT_EQ(rig.write(place, {3, 5, 0, 0, ""}), 0);
  rig.metadata.remove("a");
  EXPECT_EQ(rig.write(place, {2, 5, 0, 0, ""}), fenced_state_epoch);
  EXPECT_EQ(rig.write(place, {3, 5, 0, 0, ""}), unknown_topic_or_partition);
  EXPECT_EQ(rig.emitted(), "");
}

TEST_F(ShareCoordinator, WritingWithNewerEpochsIsAllowedAndTakesNoneOver) {
  rig.initialize(place, 3, 0);
  EXPECT_EQ(rig.write(place, {9, 9, 2, 0, ""}), 0);
  EXPECT_EQ(rig.state(place), "state epoch 3, leader epoch 0, from 2 (0 done): ");
}

TEST_F(ShareCoordinator, WritingMovesTheStartAndCutsBatches) {
  rig.initialize(place, 0, 0);
  rig.write(place, {0, 0, 0, 3, "1-3:ack/1 5-6:avl/1"});
  rig.write(place, {0, 0, 6, 0, "8:ack/1"});
  EXPECT_EQ(rig.state(place), "state epoch 0, leader epoch 0, from 6 (0 done): 6:avl/1 8:ack/1");
}

TEST_F(ShareCoordinator, ALowerStartOffsetDoesNotMoveTheStartBack) {
  rig.initialize(place, 0, 0);
  rig.write(place, {0, 0, 6, 2, "7-8:ack/1"});
  EXPECT_EQ(rig.write(place, {0, 0, 3, 9, "4:ack/1 9:ack/1"}), 0);
  EXPECT_EQ(rig.state(place), "state epoch 0, leader epoch 0, from 6 (2 done): 7-9:ack/1");
}

TEST_F(ShareCoordinator, OfOneStartOffsetTheHigherCountOfDoneRecordsStays) {
  rig.initialize(place, 0, 0);
  rig.write(place, {0, 0, 0, 5, ""});
  rig.write(place, {0, 0, 0, 3, ""});
  EXPECT_EQ(rig.state(place), "state epoch 0, leader epoch 0, from 0 (5 done): ");
  rig.write(place, {0, 0, 4, 1, ""});
  EXPECT_EQ(rig.state(place), "state epoch 0, leader epoch 0, from 4 (1 done): ");
}

TEST_F(ShareCoordinator, WithoutAStartOffsetItStaysAsItWas) {
  rig.initialize(place, 0, 5);
  rig.write(place, {0, 0, -1, -1, "6:ack/1"});
  EXPECT_EQ(rig.state(place), "state epoch 0, leader epoch 0, from 5 (0 done): 6:ack/1");
}

TEST_F(ShareCoordinator, ASummaryOfWhatWasNeverInitializedIsNoError) {
  const auto summary = rig.writes().summary(place, rig.view());
  ASSERT_TRUE(summary.has_value());
  EXPECT_EQ(*summary, nullptr);
}

TEST_F(ShareCoordinator, ASummaryChecksPartitionThenTopic) {
  rig.initialize(place, 0, 0);
  EXPECT_EQ(static_cast<int>(rig.writes().summary(at(9, -1), rig.view()).error()), invalid_request);
  EXPECT_EQ(static_cast<int>(rig.writes().summary(at(1, 3), rig.view()).error()),
            unknown_topic_or_partition);
  rig.metadata.remove("a");
  EXPECT_EQ(static_cast<int>(rig.writes().summary(place, rig.view()).error()),
            unknown_topic_or_partition);
}

TEST_F(ShareCoordinator, DeletingRemovesSnapshotAndUpdates) {
  rig.initialize(place, 0, 0);
  rig.write(place, {0, 0, 1, 0, ""});
  rig.write(place, {0, 0, 2, 0, ""});
  EXPECT_EQ(rig.remove(place), 0);
  EXPECT_EQ(rig.emitted(), "-snapshot -update 1 -update 2");
  EXPECT_EQ(rig.state(place), "none");
  EXPECT_EQ(rig.stored(), 0U);
  EXPECT_EQ(rig.read(place, 0), invalid_request);
}

TEST_F(ShareCoordinator, DeletingWhatIsNotThereIsNoError) {
  EXPECT_EQ(rig.remove(place), 0);
  EXPECT_EQ(rig.emitted(), "");
}

TEST_F(ShareCoordinator, DeletingChecksPartitionThenTopic) {
  EXPECT_EQ(rig.remove(at(9, -1)), invalid_request);
  EXPECT_EQ(rig.remove(at(9, 0)), unknown_topic_or_partition);
}

TEST_F(ShareCoordinator, AfterADeletionTheFirstSnapshotEpochIsZeroAgain) {
  rig.initialize(place, 0, 0);
  rig.initialize(place, 0, 0);
  rig.remove(place);
  rig.initialize(place, 0, 0);
  EXPECT_EQ(rig.emitted(), "snapshot 0");
}

TEST_F(ShareCoordinator, GroupsAndPartitionsAreIndependent) {
  rig.initialize(place, 0, 0);
  rig.initialize(at(1, 1), 0, 4);
  rig.write(place, {0, 0, 2, 0, ""});
  EXPECT_EQ(rig.state(at(1, 1)), "state epoch 0, leader epoch 0, from 4 (0 done): ");
  EXPECT_EQ(rig.state(place, "h"), "none");
}

TEST_F(ShareCoordinator, OneDecisionSeesItsOwnWrites) {
  StateWrites writes = rig.writes();
  EXPECT_EQ(writes.initialize(place, {2, 0}, rig.view()), protocol::Error::none);
  EXPECT_EQ(writes.write(place, {1, 0}, {}, rig.view()), protocol::Error::fenced_state_epoch);
  const std::vector<StateBatch> first = batches("1:ack/1");
  const std::vector<StateBatch> second = batches("2:ack/1");
  EXPECT_EQ(writes.write(place, {2, 0}, {0, 1, first}, rig.view()), protocol::Error::none);
  EXPECT_EQ(writes.write(place, {2, 0}, {0, 2, second}, rig.view()), protocol::Error::none);
  ASSERT_NE(writes.header(place), nullptr);
  EXPECT_EQ(writes.header(place)->delivery_complete_count, 2);
  rig.commit(writes);
  EXPECT_EQ(rig.emitted(), "snapshot 0 update 0.1 update 0.2");
  EXPECT_EQ(rig.state(place), "state epoch 2, leader epoch 0, from 0 (2 done): 1-2:ack/1");
}

TEST_F(ShareCoordinator, OneDecisionMayDeleteAndInitialize) {
  rig.initialize(place, 7, 0);
  StateWrites writes = rig.writes();
  writes.remove(place);
  EXPECT_EQ(writes.header(place), nullptr);
  EXPECT_EQ(writes.initialize(place, {1, 3}, rig.view()), protocol::Error::none);
  rig.commit(writes);
  EXPECT_EQ(rig.state(place), "state epoch 1, leader epoch 0, from 3 (0 done): ");
}

TEST_F(ShareCoordinator, AllPartitionsOfAGroupGoTogether) {
  rig.initialize(place, 0, 0);
  rig.initialize(at(1, 2), 0, 0);
  rig.initialize(at(2, 0), 0, 0);
  rig.write(at(2, 0), {0, 0, 1, 0, ""});
  StateWrites other = rig.writes("h");
  other.initialize(place, {0, 0});
  rig.commit(other);
  StateWrites writes = rig.writes();
  writes.remove_all();
  rig.commit(writes);
  EXPECT_TRUE(rig.states.of("g").empty());
  EXPECT_EQ(rig.states.of("h").size(), 1U);
  EXPECT_EQ(rig.stored(), 1U);
}

}  // namespace coordinator_test
}  // namespace muster::share
