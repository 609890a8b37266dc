// Who may commit: the member's epoch, and older ones task by task.
#include "membership/commit_fence.hpp"

#include <gmock/gmock.h>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/testing/fake_decision.hpp>

#include "notation.hpp"
#include "shapes.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

struct Committing {
  std::string member = "m1";
  std::int32_t epoch = 5;
  std::vector<std::pair<std::string, std::int32_t>> partitions = {{"a", 0}};
  std::int16_t api_key = protocol::OffsetCommitRequest::api_key;
  std::int16_t version = 9;
  std::optional<std::string> instance = std::nullopt;
};

class StreamsCommitFence : public ::testing::Test {
 protected:
  // m1 at epoch 5, with task 0:0 since 3 and 0:1 since 5, about to give up 1:0, which it has had
  // since 4.
  StreamsCommitFence() {
    group.topology = std::make_shared<Topology>(Topology{
        0, {Shape("0").reads({"a", "b"}), Shape("1").reads_repartition("r").keeps("changelog")}});
    group.readers = index_by_source(*group.topology);
    group.put_metadata("m1", MemberMetadata{});
    group.put_current("m1", {5, 4, MemberState::unrevoked_tasks, held("A0:0@3 A0:1@5 S0:2 W0:3"),
                             held("A1:0@4 S1:1")});
  }
  Error commit(const Committing& by) {
    std::vector<muster_topic_partition> partitions;
    for (const auto& [topic, partition] : by.partitions) {
      partitions.push_back({{}, testing::to_str(topic), partition});
    }
    const muster_commit table{sizeof table,
                              by.api_key,
                              by.version,
                              testing::to_str("g"),
                              testing::to_str(by.member),
                              by.instance ? testing::to_str(*by.instance) : muster_str{nullptr, 0},
                              by.epoch,
                              partitions.data(),
                              static_cast<std::uint32_t>(partitions.size())};
    return check_commit(group, sdk::Commit(&table));
  }
  Error transaction(Committing by, std::int16_t version) {
    by.api_key = protocol::TxnOffsetCommitRequest::api_key;
    by.version = version;
    return commit(by);
  }

  Group group;
};

TEST_F(StreamsCommitFence, TheMembersEpochCommitsAnything) {
  EXPECT_EQ(commit({.partitions = {{"a", 0}, {"elsewhere", 7}}}), Error::none);
}

TEST_F(StreamsCommitFence, ANewerEpochIsStaleToo) {
  EXPECT_EQ(commit({.epoch = 6}), Error::stale_member_epoch);
}

TEST_F(StreamsCommitFence, AnOlderEpochCommitsWhatTheMemberHasRunSince) {
  EXPECT_EQ(commit({.epoch = 3, .partitions = {{"a", 0}, {"b", 0}}}), Error::none);
  EXPECT_EQ(commit({.epoch = 2}), Error::stale_member_epoch);
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"a", 1}}}), Error::stale_member_epoch);
}

TEST_F(StreamsCommitFence, ATaskThatIsBeingRevokedMayStillCommit) {
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"r", 0}}}), Error::none);
  EXPECT_EQ(commit({.epoch = 3, .partitions = {{"r", 0}}}), Error::stale_member_epoch);
}

TEST_F(StreamsCommitFence, AtAnOlderEpochOtherTasksAreStale) {
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"a", 5}}}), Error::stale_member_epoch);
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"a", 2}}}), Error::stale_member_epoch);
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"elsewhere", 0}}}), Error::stale_member_epoch);
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"changelog", 0}}}), Error::stale_member_epoch);
}

TEST_F(StreamsCommitFence, OneStalePartitionSpoilsTheCommit) {
  EXPECT_EQ(commit({.epoch = 4, .partitions = {{"a", 0}, {"a", 1}}}), Error::stale_member_epoch);
}

TEST_F(StreamsCommitFence, WithoutATopologyAnOlderEpochIsStale) {
  group.topology.reset();
  EXPECT_EQ(commit({.epoch = 4}), Error::stale_member_epoch);
  EXPECT_EQ(commit({.epoch = 5}), Error::none);
}

TEST_F(StreamsCommitFence, WhoIsNoMemberCommitsToAnEmptyGroupOnly) {
  EXPECT_EQ(commit({.member = "", .epoch = -1}), Error::unknown_member_id);
  EXPECT_EQ(commit({.member = "m2"}), Error::unknown_member_id);
  group.drop_member("m1");
  EXPECT_EQ(commit({.member = "", .epoch = -1}), Error::none);
  EXPECT_EQ(commit({.member = "", .epoch = 0}), Error::unknown_member_id);
}

TEST_F(StreamsCommitFence, AMemberCommitsWithAVersionThatHasMemberEpochs) {
  EXPECT_EQ(commit({.version = 8}), Error::unsupported_version);
  EXPECT_EQ(commit({.epoch = 6, .version = 8}), Error::unsupported_version);
}

TEST_F(StreamsCommitFence, ATransactionMayNameNobody) {
  EXPECT_EQ(transaction({.member = "", .epoch = -1}, 5), Error::none);
  EXPECT_EQ(transaction({.member = "", .epoch = -1, .instance = "i"}, 5), Error::unknown_member_id);
  EXPECT_EQ(transaction({}, 3), Error::none);
}

TEST_F(StreamsCommitFence, AnOlderProducerIsToldOfAnIllegalGeneration) {
  EXPECT_EQ(transaction({.epoch = 2}, 5), Error::illegal_generation);
  EXPECT_EQ(transaction({.epoch = 2}, 6), Error::stale_member_epoch);
}

TEST_F(StreamsCommitFence, OffsetsAreFetchedAtTheMembersEpochOrByNobody) {
  EXPECT_EQ(check_fetch(group, {"g", std::nullopt, -1}), Error::none);
  EXPECT_EQ(check_fetch(group, {"g", "m1", 5}), Error::none);
  EXPECT_EQ(check_fetch(group, {"g", "m1", 4}), Error::stale_member_epoch);
  EXPECT_EQ(check_fetch(group, {"g", "m1", 6}), Error::stale_member_epoch);
  EXPECT_EQ(check_fetch(group, {"g", "m2", 5}), Error::unknown_member_id);
  EXPECT_EQ(check_fetch(group, {"g", "", -1}), Error::unknown_member_id);
}

}  // namespace
}  // namespace muster::streams
