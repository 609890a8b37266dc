// Bytes that make no sense: refused or answered, never a crash, and never a changed shard.
#include <gtest/gtest.h>

#include <random>

#include "share_rig.hpp"
#include "support/garbage.hpp"

namespace muster::share {
namespace {

class ShareGroupGarbage : public ::testing::TestWithParam<Door> {
 protected:
  testing::Buffer bytes(std::size_t most) {
    testing::Buffer out(random() % (most + 1));
    for (std::uint8_t& byte : out) byte = static_cast<std::uint8_t>(random());
    return out;
  }
  testing::Buffer changed(testing::Buffer body) {
    for (std::size_t i = 0; i <= random() % 3 && !body.empty(); ++i) {
      body[random() % body.size()] = static_cast<std::uint8_t>(random());
    }
    if (random() % 4 == 0) body.resize(random() % (body.size() + 1));
    return body;
  }
  // Routed, refused and decided, as far as the host would take it.
  void feed(const testing::RequestSpec& spec) {
    tally.feed(rig, spec, static_cast<std::int16_t>(random() % 130));
  }

  testing::GarbageTally tally;
  std::mt19937 random{20260101};
  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareGroupGarbage);

TEST_P(ShareGroupGarbage, RandomBodiesAreRefused) {
  for (int i = 0; i < 4000; ++i) {
    testing::RequestSpec spec;
    spec.api_key = static_cast<std::int16_t>(76 + random() % 2);
    spec.version = 1;
    spec.body = bytes(60);
    spec.id = random();
    feed(spec);
  }
  EXPECT_EQ(tally.routed, 0);
  EXPECT_TRUE(rig.shard.stored.empty());
}

TEST_P(ShareGroupGarbage, SlightlyWrongHeartbeatsAreAnsweredOrRefused) {
  rig.topic("a", 3);
  rig.beat(joins("m1", {"a"}));
  const Beat good[] = {joins("m2", {"a", "b"}).in_rack("r"), beats("m1", 2), leaves("m1"),
                       beats("m1", 2).on({"a"})};
  for (int i = 0; i < 3000; ++i) {
    testing::RequestSpec spec = rig.spec_of(good[random() % std::size(good)]);
    spec.body = changed(spec.body);
    feed(spec);
  }
  rig.reload();
  tally.expect_both_paths();
}

TEST_P(ShareGroupGarbage, RecordsThatAreWrongAreCorruptOrRead) {
  rig.topic("a", 3);
  rig.beat(joins("m1", {"a"}));
  std::vector<testing::Write> good;
  rig.send(beats("m1", 2));
  for (const testing::Write& write : rig.last.records()) good.push_back(write);
  ASSERT_FALSE(good.empty());
  for (int i = 0; i < 5000; ++i) {
    testing::Write write = good[random() % good.size()];
    (random() % 2 == 0 ? write.key : *write.value) =
        changed(random() % 2 == 0 ? write.key : *write.value);
    const muster_code code = rig.replay(random() % 4 == 0, write.key, write.value);
    EXPECT_TRUE(code == MUSTER_OK || code == MUSTER_CORRUPT) << code;
  }
}

}  // namespace
}  // namespace muster::share
