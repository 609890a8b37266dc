// Partitions get their share-partition state.
#include <gtest/gtest.h>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/records/share_snapshot_value.hpp>
#include <muster/sdk/metadata.hpp>

#include "share_rig.hpp"

namespace muster::share {
namespace {

class ShareGroupInitialising : public ::testing::TestWithParam<Door> {
 protected:
  // Start offsets and state epochs of the snapshots that the newest slot stored: "-1@2 -1@2".
  [[nodiscard]] std::string snapshots() const {
    std::string out;
    for (const testing::Write& write : rig.last.records()) {
      if (testing::type_of(write.key) != 0x3030) continue;
      const auto value = protocol::decode_value<protocol::ShareSnapshotValue>(*write.value).value();
      out += (out.empty() ? "" : " ") + std::to_string(value.start_offset) + '@' +
             std::to_string(value.state_epoch);
    }
    return out;
  }
  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareGroupInitialising);

TEST_P(ShareGroupInitialising, PartitionsAreWrittenDownFirstAndGetStateInAStepOfItsOwn) {
  rig.topic("a", 2);
  rig.send(joins("m1", {"a"}));
  EXPECT_EQ(rig.state_partitions(), "initializing a:0,1");
  rig.finish();
  rig.pass(0);
  EXPECT_EQ(rig.state_partitions(), "initialized a:0,1");
}

TEST_P(ShareGroupInitialising, ANewTopicStartsWhereTheResetPolicySaysAndItsNewPartitionsAtZero) {
  rig.topic("a", 2);
  rig.send(joins("m1", {"a"}));
  rig.finish();
  rig.pass(0);
  EXPECT_EQ(snapshots(), "-1@2 -1@2");
  rig.beat(beats("m1", 2));
  rig.topic("a", 3);
  rig.send(beats("m1", 3));
  rig.finish();
  rig.pass(0);
  EXPECT_EQ(snapshots(), "0@4");
  EXPECT_EQ(rig.state_partitions(), "initialized a:0,1,2");
}

TEST_P(ShareGroupInitialising, ATopicThatIsGoneGivesNoneOfThemStateAndTheNextBeatAsksAgain) {
  rig.topic("a", 1);
  rig.topic("b", 1);
  rig.send(joins("m1", {"a", "b"}));
  rig.finish();
  rig.metadata.remove("b");
  rig.pass(0);
  EXPECT_EQ(snapshots(), "");
  EXPECT_EQ(rig.state_partitions(), "");
  rig.send(beats("m1", 2));
  EXPECT_EQ(rig.state_partitions(), "initializing a:0");
}

TEST_P(ShareGroupInitialising, ALoadedShardGoesOnWhereTheLastOneStopped) {
  rig.topic("a", 2);
  rig.send(joins("m1", {"a"}));
  rig.timers.clear();
  rig.reload();
  rig.pass(0);
  EXPECT_EQ(rig.state_partitions(), "initialized a:0,1");
}

TEST_P(ShareGroupInitialising, PartitionsThatAreBeingInitializedAreAskedForAgainAfterAWhile) {
  rig.topic("a", 2);
  rig.send(joins("m1", {"a"}));
  rig.finish();
  rig.timers.erase("initialize 1 g ");
  rig.pass(29'999);
  rig.send(beats("m1", 2));
  EXPECT_EQ(rig.stored(), "");
  rig.pass(1);
  rig.send(beats("m1", 2));
  EXPECT_EQ(rig.stored(), "15");
  EXPECT_EQ(rig.timers.count("initialize 1 g "), 1U);
}

TEST_P(ShareGroupInitialising, TopicsThatAreMissingAtALoadAreForgottenOnceTheyCountAsDeleted) {
  rig.topic("a", 1);
  rig.topic("b", 1);
  rig.beat(joins("m1", {"a", "b"}));
  rig.beat(beats("m1", 2));  // A partition without an owner would be looked up at the load too.
  protocol::MetadataResponse response;
  auto& unknown = response.topics.emplace_back();
  unknown.topic_id.bytes = sdk::Metadata(rig.metadata.view()).by_name("a")->id().bytes;
  unknown.error_code = 100;
  testing::Buffer body;
  protocol::encode(response, 12, body);
  const muster_bytes part = testing::to_bytes(body);
  muster_reply reply{};
  reply.struct_size = sizeof reply;
  reply.parts = &part;
  reply.part_count = 1;

  rig.metadata.remove("a");
  rig.reload();
  rig.take(rig.loaded);
  for (int seconds = 0; seconds <= 30; seconds += 5) {
    rig.pass(seconds == 0 ? 0 : 5'000);
    EXPECT_EQ(rig.state_partitions(), "initialized a:0 b:0");
    rig.take(rig.on_reply(rig.last.calls.at(0).token, reply));
  }
  EXPECT_EQ(rig.state_partitions(), "initialized b:0");
}

}  // namespace
}  // namespace muster::share
