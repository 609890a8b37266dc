// Topologies at and just beyond each size limit.
#include "topology/topology_limits.hpp"

#include <muster/protocol/messages/create_partitions_request.hpp>

#include <gtest/gtest.h>

#include <limits>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams::topology_limits_test {

// Topic "t" is the only one that exists.
auto configure_with(const std::vector<Subtopology>& subtopologies, std::int32_t partitions) {
  const auto counts = [&](std::string_view topic) {
    return topic == "t" ? std::optional(partitions) : std::nullopt;
  };
  return configure({0, subtopologies}, counts, TopologyUpdates::kip);
}

auto too_large(const std::string& size, const std::string& limit) {
  return std::unexpected(Refusal{protocol::Error::streams_invalid_topology,
                                 "The topology has " + size + ", but the limit is " + limit + "."});
}

TEST(StreamsLimits, TasksAreSummedWithoutOverflow) {
  const std::vector<Subtopology> two{Shape("0").reads({"t"}), Shape("1").reads({"t"})};
  EXPECT_TRUE(configure_with(two, 125'000));
  EXPECT_EQ(configure_with(two, 125'001), too_large("250002 tasks", "250000"));
  constexpr auto most = std::numeric_limits<std::int32_t>::max();
  EXPECT_EQ(configure_with({two[0], Shape("1").reads_repartition("r", most)}, 1),
            too_large("2147483648 tasks", "250000"));
}

TEST(StreamsLimits, ManyInternalPartitionsAreCreatedInSeveralRequests) {
  StreamsRig rig(Door::built);
  rig.topic("t", 4000);
  const Topology topology{0, {Shape("0").reads({"t"}).keeps("a").keeps("b").keeps("c")}};
  rig.beat(joins("m", topology));
  EXPECT_EQ(rig.wanted_topics(), "a=4000 b=4000");
  rig.create_topics();
  rig.beat(joins("m", topology));
  EXPECT_EQ(rig.wanted_topics(), "c=4000");
}

TEST(StreamsLimits, ALargeInternalTopicGrowsInStepsEvenAfterALoad) {
  StreamsRig rig(Door::built);
  rig.topic("t", 20'000);
  const Topology topology{0, {Shape("0").reads({"t"}).keeps("a")}};
  rig.beat(joins("m", topology));
  EXPECT_EQ(rig.wanted_topics(), "a=9949");

  for (const auto& [has, asks] : {std::pair{9949U, 19'898}, {19'898U, 20'000}}) {
    StreamsRig next(Door::built);
    next.topic("t", 20'000);
    next.topic("a", has);
    next.beat(joins("m", topology));
    ASSERT_EQ(next.lookups.size(), 1U);
    const auto& call = next.lookups.front();
    const auto request =
        protocol::decode<protocol::CreatePartitionsRequest>(call.body, call.version);
    ASSERT_TRUE(request);
    EXPECT_EQ(request->topics.at(0).count, asks);
  }
}

TEST(StreamsLimits, AnUnfinishedRepartitionTopicDecidesNoCount) {
  const Topology topology{
      0, {Shape("0").reads({"t"}).writes("r"), Shape("1").reads_repartition("r").keeps("a")}};
  const auto with = [&](std::int32_t created) {
    const auto counts = [&](std::string_view topic) -> std::optional<std::int32_t> {
      if (topic == "a") return std::nullopt;
      return topic == "t" ? 12'000 : created;
    };
    return configure(topology, counts, TopologyUpdates::kip).value();
  };
  const ConfiguredTopology unfinished = with(creation_step);
  EXPECT_EQ(unfinished.problem->code, StatusCode::missing_internal_topics);
  EXPECT_EQ(unfinished.topics_to_create.at(0).partitions, 12'000);
  EXPECT_EQ(unfinished.topics_to_create.at(1).created, creation_step);
  EXPECT_EQ(with(10'000).problem->code, StatusCode::incorrectly_partitioned_topics);
}

TEST(StreamsLimits, EachInternalTopicCountsOnce) {
  const std::vector<Subtopology> two{Shape("0").reads({"t"}).keeps("a").keeps("b").keeps("c"),
                                     Shape("1").reads({"t"}).keeps("c").keeps("d")};
  EXPECT_TRUE(configure_with(two, 62'500));
  EXPECT_EQ(configure_with(two, 62'501),
            too_large("250004 partitions in internal topics", "250000"));
}

TEST(StreamsLimits, SubtopologiesAndTheirIdsAreLimited) {
  const std::string id(65, 'x');
  HeartbeatRequest heartbeat;
  auto& subtopologies = heartbeat.topology.emplace().subtopologies;
  subtopologies.resize(20'000);
  subtopologies[0].subtopology_id = std::string_view(id).substr(1);
  EXPECT_FALSE(check_limits(heartbeat));
  subtopologies.emplace_back();
  EXPECT_EQ(check_limits(heartbeat), too_large("20001 subtopologies", "20000").error());
  subtopologies.resize(1);
  subtopologies[0].subtopology_id = id;
  EXPECT_EQ(check_limits(heartbeat), too_large("65 bytes in a subtopology id", "64").error());
}

TEST(StreamsLimits, ReportedTasksAreLimited) {
  HeartbeatRequest heartbeat;
  auto& partitions = heartbeat.standby_tasks.emplace().emplace_back().partitions;
  partitions.resize(250'000);
  EXPECT_FALSE(check_limits(heartbeat));
  partitions.push_back(0);
  EXPECT_EQ(check_limits(heartbeat),
            (Refusal{protocol::Error::invalid_request,
                     "The member reports 250001 tasks, but the limit is 250000."}));
}

TEST(StreamsLimits, APartitionCountReachesTheEndOfALongChain) {
  std::vector<Subtopology> chain{Shape("first").reads({"t"}).writes("2000")};
  for (int i = 1; i <= 2000; ++i) {
    const std::string id = std::to_string(i);
    chain.push_back(Shape(id).reads_repartition(id).writes(std::to_string(i - 1)));
  }
  const auto configured = configure_with(chain, 3);
  ASSERT_TRUE(configured);
  ASSERT_EQ(configured->topics_to_create.size(), 2000U);
  for (const InternalTopic& topic : configured->topics_to_create) ASSERT_EQ(topic.partitions, 3);
}

}  // namespace muster::streams::topology_limits_test
