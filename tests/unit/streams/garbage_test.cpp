// Bytes that make no sense: refused or answered, never a crash, and never a changed shard.
#include <gtest/gtest.h>

#include <random>

#include "shapes.hpp"
#include "streams_rig.hpp"
#include "support/garbage.hpp"

namespace muster::streams {
namespace {

class StreamsGroupGarbage : public ::testing::TestWithParam<Door> {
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
  StreamsRig rig{GetParam()};
};
BOTH_DOORS(StreamsGroupGarbage);

TEST_P(StreamsGroupGarbage, RandomBodiesAreRefused) {
  constexpr std::int16_t apis[] = {88, 89, 93};
  for (int i = 0; i < 6000; ++i) {
    testing::RequestSpec spec;
    spec.api_key = apis[random() % std::size(apis)];
    spec.version = static_cast<std::int16_t>(static_cast<int>(random() % 4) - 1);
    spec.body = bytes(60);
    spec.id = random();
    feed(spec);
  }
  EXPECT_EQ(tally.routed, 0);
  EXPECT_TRUE(rig.shard.stored.empty());
}

TEST_P(StreamsGroupGarbage, SlightlyWrongHeartbeatsAreAnsweredOrRefused) {
  rig.topic("a", 3);
  const Topology topology{
      0,
      {Shape("0").reads({"a"}).writes("r"),
       Shape("1").reads({"a"}).reads_repartition("r").keeps("c").joins({0}, {0})}};
  rig.beat(joins("m1", topology).with_instance("i1"));
  Beat reporting = beats("m1", 2).owns("A0:0 S1:1 W1:2");
  reporting.offsets = {{"0:1", 7}};
  const Beat good[] = {joins("m2", topology).with_endpoint("h", 9).with_tags({{"k", "v"}}),
                       reporting, leaves("m1"), beats("m1", -2).with_instance("i1")};
  for (int i = 0; i < 3000; ++i) {
    testing::RequestSpec spec = rig.spec_of(good[random() % std::size(good)]);
    spec.body = changed(spec.body);
    feed(spec);
  }
  rig.reload();
  tally.expect_both_paths();
}

}  // namespace
}  // namespace muster::streams
