// Topologies at and just beyond each size limit.
#include "topology/topology_limits.hpp"

#include <gtest/gtest.h>

#include <limits>

#include "shapes.hpp"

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
