// Kafka's metadata hash over the topics that a topology requires.
#include "topology/metadata_hash.hpp"

#include <gmock/gmock.h>
#include <muster/testing/fake_metadata.hpp>

#include "shapes.hpp"

namespace muster::streams {
namespace {

class StreamsMetadataHash : public ::testing::Test {
 protected:
  std::uint64_t hash() { return metadata_hash(topology, sdk::Metadata(metadata.view())); }

  Topology topology{0,
                    {Shape("0").reads({"c"}).writes("a"),
                     Shape("1").reads_repartition("a").keeps("b").writes("elsewhere")}};
  testing::FakeMetadata metadata;
};

TEST_F(StreamsMetadataHash, OfNoTopicsIsZero) {
  EXPECT_EQ(hash(), 0U);
  metadata.put("elsewhere");
  EXPECT_EQ(hash(), 0U);
}

// Both as Kafka 4.4's computeGroupHash has them.
TEST_F(StreamsMetadataHash, IsKafkasOfTheTopicsThatThereAre) {
  metadata.put("a", {.hash = 3});
  EXPECT_EQ(hash(), 0x4d922029c1f42e7dU);
  metadata.put("c", {.hash = 0xffffffffffffffffU});
  metadata.put("b", {.hash = 7});
  EXPECT_EQ(hash(), 0xa8a0f398d4259a48U);
}

TEST_F(StreamsMetadataHash, DoesNotDependOnTheOrderOfTheTopology) {
  for (const char* topic : {"a", "b", "c"}) metadata.put(topic);
  const std::uint64_t before = hash();
  std::swap(topology.subtopologies[0], topology.subtopologies[1]);
  EXPECT_EQ(hash(), before);
}

TEST_F(StreamsMetadataHash, FollowsTheChangesOfRequiredTopicsAlone) {
  for (const char* topic : {"a", "b", "c"}) metadata.put(topic);
  const std::uint64_t before = hash();
  metadata.put("elsewhere", {.partitions = 9});
  EXPECT_EQ(hash(), before);
  metadata.put("b", {.partitions = 2});
  const std::uint64_t grown = hash();
  EXPECT_NE(grown, before);
  metadata.remove("b");
  EXPECT_NE(hash(), grown);
}

}  // namespace
}  // namespace muster::streams
