// Snapshots and updates: when which is written, and that a load brings back what was there.
#include <gmock/gmock.h>

#include <muster/testing/rig_sinks.hpp>

#include <random>

#include "state_rig.hpp"

namespace muster::share {
namespace snapshots_test {

const TopicPartition place = at(1, 0);

class ShareSnapshots : public ::testing::Test {
 protected:
  void acknowledge(int from, int to) {
    for (int offset = from; offset < to; ++offset) {
      rig.write(place, {0, 0, 0, offset + 1, std::to_string(offset) + ":ack/1"});
    }
  }
  testing::Buffer digest() {
    groups::Digest digest;
    rig.states.add_to(digest);
    testing::ByteCollector out;
    sdk::BytesSink sink(out.table());
    digest.write(sink);
    return out.bytes;
  }

  StateRig rig;
};

TEST_F(ShareSnapshots, After500UpdatesTheNextWriteIsASnapshotOfTheNextEpoch) {
  rig.initialize(place, 0, 0);
  acknowledge(0, 500);
  EXPECT_EQ(rig.emitted(), "update 0.500");
  EXPECT_EQ(rig.stored(), 501U);
  rig.rules.now_ms = 77;
  rig.write(place, {0, 0, 3, 498, "600:avl/1"});
  EXPECT_EQ(rig.stored(), 1U);
  EXPECT_EQ(rig.last.size(), 501U);
  EXPECT_EQ(rig.state(place),
            "state epoch 0, leader epoch 0, from 3 (498 done): 3-499:ack/1 600:avl/1");
  const StoredState* state = rig.states.find("g", place);
  EXPECT_EQ(state->snapshot_epoch, 1);
  EXPECT_EQ(state->create_timestamp_ms, 77);
  EXPECT_EQ(state->write_timestamp_ms, 77);
  rig.write(place, {0, 0, 3, 498, "601:avl/1"});
  EXPECT_EQ(rig.emitted(), "update 1.1");
}

TEST_F(ShareSnapshots, WithoutUpdatesEveryWriteIsASnapshot) {
  rig.rules.updates_per_snapshot = 0;
  rig.initialize(place, 0, 0);
  acknowledge(0, 1);
  EXPECT_EQ(rig.emitted(), "snapshot 1");
  rig.read(place, 3);
  EXPECT_EQ(rig.emitted(), "snapshot 2");
  EXPECT_EQ(rig.state(place), "state epoch 0, leader epoch 3, from 0 (1 done): 0:ack/1");
}

TEST_F(ShareSnapshots, ALoweredLimitTakesEffectWithTheNextWrite) {
  rig.initialize(place, 0, 0);
  acknowledge(0, 5);
  rig.rules.updates_per_snapshot = 2;
  acknowledge(5, 6);
  EXPECT_EQ(rig.emitted(), "-update 1 -update 2 -update 3 -update 4 -update 5 snapshot 1");
}

TEST_F(ShareSnapshots, AnUpdateHoldsOnlyWhatIsNew) {
  rig.initialize(place, 0, 0);
  acknowledge(0, 2);
  const std::size_t first = rig.last.front().value->size();
  acknowledge(2, 300);
  EXPECT_EQ(rig.last.front().value->size(), first);
}

TEST_F(ShareSnapshots, ASnapshotInTheSameDecisionHoldsTheUpdatesBeforeIt) {
  rig.rules.updates_per_snapshot = 2;
  rig.initialize(place, 0, 0);
  acknowledge(0, 1);
  StateWrites writes = rig.writes();
  const std::vector<StateBatch> second = batches("4:ack/1 2:avl/1");
  const std::vector<StateBatch> third = batches("3:ack/1");
  writes.update(place, {0, 2, second});
  writes.update(place, {0, 3, third});
  rig.commit(writes);
  EXPECT_EQ(rig.emitted(), "update 0.2 -update 1 -update 2 snapshot 1");
  EXPECT_EQ(rig.state(place),
            "state epoch 0, leader epoch 0, from 0 (3 done): 0:ack/1 2:avl/1 3-4:ack/1");
}

TEST_F(ShareSnapshots, ALoadBringsBackWhatWasThere) {
  rig.initialize(place, 2, 0);
  rig.write(place, {2, 0, 0, 2, "1-2:ack/1 5:avl/1"});
  rig.read(place, 4);
  rig.write(place, {2, 4, 2, 1, "3:arc/2"});
  const std::string before = rig.state(place);
  const testing::Buffer digest_before = digest();
  rig.reload();
  EXPECT_EQ(rig.state(place), before);
  EXPECT_EQ(digest(), digest_before);
  rig.write(place, {2, 4, 2, 1, ""});
  EXPECT_EQ(rig.emitted(), "update 0.4");
}

TEST_F(ShareSnapshots, TheDigestTellsUpdatesAndStatesApart) {
  rig.initialize(place, 0, 0);
  const testing::Buffer empty = digest();
  rig.write(place, {0, 0, 0, 0, ""});
  const testing::Buffer updated = digest();
  EXPECT_NE(updated, empty);
  rig.write(place, {0, 0, 0, 0, "1:ack/1"});
  EXPECT_NE(digest(), updated);
}

// Any requests, with snapshots often; now and then a load, in any order of what is stored.
TEST_F(ShareSnapshots, LiveRecordsInAnyOrderBringTheSameState) {
  std::mt19937 random(7);
  const auto up_to = [&](int most) { return std::uniform_int_distribution<int>(0, most)(random); };
  const TopicPartition places[] = {place, at(1, 1), at(2, 0)};
  std::int64_t start = 0;
  for (std::uint32_t step = 1; step < 4000; ++step) {
    rig.rules.updates_per_snapshot = up_to(6);
    const TopicPartition& where = places[up_to(2)];
    switch (up_to(19)) {
      case 0: rig.remove(where); break;
      case 1: rig.initialize(where, up_to(3), up_to(1) == 0 ? -1 : up_to(50)); break;
      case 2: rig.read(where, up_to(5)); break;
      default: {
        if (up_to(9) == 0) start += up_to(10);
        const std::int64_t first = start + up_to(30);
        const StateBatch one{first, first + up_to(5), static_cast<DeliveryState>(2 * up_to(2)),
                             static_cast<std::int16_t>(1 + up_to(2))};
        rig.write(where, {3, 5, start - up_to(2) + 1, up_to(4), to_text({&one, 1})});
      }
    }
    if (step % 10 != 0) continue;
    std::vector<std::string> before;
    for (const TopicPartition& at : places) before.push_back(rig.state(at));
    const testing::Buffer digest_before = digest();
    rig.reload(step);
    for (std::size_t i = 0; i < before.size(); ++i) ASSERT_EQ(rig.state(places[i]), before[i]);
    ASSERT_EQ(digest(), digest_before) << "step " << step;
  }
}

}  // namespace snapshots_test
}  // namespace muster::share
