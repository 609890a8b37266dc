// A topology against the topics that there are.
#include "topology/configured_topology.hpp"

#include <gmock/gmock.h>

#include "shapes.hpp"

namespace muster::streams {
namespace {

using protocol::Error;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Existing = std::map<std::string, std::int32_t, std::less<>>;

class StreamsConfiguredTopology : public ::testing::Test {
 protected:
  std::expected<ConfiguredTopology, Refusal> try_configure(
      const std::vector<Subtopology>& subtopologies,
      TopologyUpdates updates = TopologyUpdates::kip) {
    const auto count = [this](std::string_view topic) -> std::optional<std::int32_t> {
      const auto found = existing.find(topic);
      if (found == existing.end()) return std::nullopt;
      return found->second;
    };
    return configure({3, subtopologies}, count, updates);
  }
  ConfiguredTopology configured(const std::vector<Subtopology>& subtopologies) {
    auto out = try_configure(subtopologies);
    if (!out) throw std::logic_error("refused: " + out.error().message.value_or("?"));
    return std::move(*out);
  }
  void expect_problem(const std::vector<Subtopology>& subtopologies, StatusCode code,
                      std::string_view detail) {
    const ConfiguredTopology topology = configured(subtopologies);
    ASSERT_TRUE(topology.problem);
    EXPECT_EQ(topology.problem->code, code);
    EXPECT_EQ(topology.problem->detail, detail);
    EXPECT_FALSE(topology.is_ready());
    if (code == StatusCode::missing_internal_topics) return;
    EXPECT_THAT(topology.subtopologies, IsEmpty());
    EXPECT_THAT(topology.topics_to_create, IsEmpty());
  }
  void expect_refused(const std::vector<Subtopology>& subtopologies, std::string_view message) {
    const auto verdict = try_configure(subtopologies);
    ASSERT_FALSE(verdict);
    EXPECT_EQ(verdict.error(), (Refusal{Error::streams_invalid_topology, std::string(message)}));
  }
  // "name:partitions" of each.
  static std::vector<std::string> text_of(const std::vector<InternalTopic>& topics) {
    std::vector<std::string> out;
    for (const InternalTopic& topic : topics) {
      out.push_back(topic.name + ":" + std::to_string(topic.partitions));
    }
    return out;
  }

  Existing existing;
};

TEST_F(StreamsConfiguredTopology, WithoutSubtopologiesIsReady) {
  const ConfiguredTopology topology = configured({});
  EXPECT_TRUE(topology.is_ready());
  EXPECT_EQ(topology.epoch, 3);
  EXPECT_THAT(topology.subtopologies, IsEmpty());
}

TEST_F(StreamsConfiguredTopology, HasAsManyTasksAsItsWidestSourceHasPartitions) {
  existing = {{"a", 3}, {"b", 2}};
  const ConfiguredTopology topology = configured({Shape("0").reads({"a", "b"})});
  EXPECT_TRUE(topology.is_ready());
  ASSERT_NE(topology.find("0"), nullptr);
  EXPECT_EQ(topology.find("0")->number_of_tasks, 3);
  EXPECT_EQ(topology.find("1"), nullptr);
}

TEST_F(StreamsConfiguredTopology, ListsSubtopologiesByIdAndTopicsByName) {
  existing = {{"a", 1}, {"b", 1}, {"c1", 1}, {"c2", 1}};
  const ConfiguredTopology topology = configured(
      {Shape("2").reads({"b"}), Shape("10").reads({"b", "a", "b"}).keeps("c2").keeps("c1")});
  ASSERT_EQ(topology.subtopologies.size(), 2U);
  EXPECT_EQ(topology.subtopologies[0].id, "10");
  EXPECT_THAT(topology.subtopologies[0].source_topics, ElementsAre("a", "b"));
  EXPECT_THAT(text_of(topology.subtopologies[0].state_changelog_topics),
              ElementsAre("c1:1", "c2:1"));
  EXPECT_TRUE(topology.subtopologies[0].is_stateful());
  EXPECT_FALSE(topology.subtopologies[1].is_stateful());
}

TEST_F(StreamsConfiguredTopology, MissingSourceTopicsAreListedInOrder) {
  existing = {{"b", 1}};
  expect_problem({Shape("0").reads({"c", "b"}), Shape("1").reads({"a", "c"})},
                 StatusCode::missing_source_topics, "Source topics a, c are missing.");
}

TEST_F(StreamsConfiguredTopology, OfManyMissingSourceTopicsThreeAreListed) {
  expect_problem({Shape("0").reads({"e", "d", "c", "b", "a"})}, StatusCode::missing_source_topics,
                 "Source topics a, b, c and 2 additional topics are missing.");
}

TEST_F(StreamsConfiguredTopology, ARepartitionTopicIsAsWideAsTheWidestSourceOfItsWriter) {
  existing = {{"a", 3}, {"b", 5}};
  const ConfiguredTopology topology = configured(
      {Shape("0").reads({"a", "b"}).writes("r"), Shape("1").reads_repartition("r").keeps("c")});
  EXPECT_THAT(text_of(topology.topics_to_create), ElementsAre("c:5", "r:5"));
  EXPECT_EQ(topology.find("1")->number_of_tasks, 5);
}

TEST_F(StreamsConfiguredTopology, AChainOfRepartitionTopicsIsDecidedFromItsStart) {
  existing = {{"a", 4}};
  const ConfiguredTopology topology = configured({Shape("0").reads_repartition("r2"),
                                                  Shape("1").reads_repartition("r1").writes("r2"),
                                                  Shape("2").reads({"a"}).writes("r1")});
  EXPECT_THAT(text_of(topology.topics_to_create), ElementsAre("r1:4", "r2:4"));
}

TEST_F(StreamsConfiguredTopology, WhatIsNotDecidedYetIsNotWaitedFor) {
  existing = {{"a", 2}, {"b", 7}};
  const Shape joins = Shape("1").reads({"a"}).reads_repartition("wide").writes("out");
  const Shape widens = Shape("2").reads({"b"}).writes("wide");
  const Shape last = Shape("3").reads_repartition("out");
  // Sub-topology 1 comes before 2, and knows of two partitions only.
  EXPECT_THAT(text_of(configured({joins, widens, last}).topics_to_create),
              ElementsAre("out:2", "wide:7"));
  // Whatever order they are sent in.
  EXPECT_THAT(text_of(configured({last, widens, joins}).topics_to_create),
              ElementsAre("out:2", "wide:7"));
}

TEST_F(StreamsConfiguredTopology, AFixedRepartitionTopicDecidesForThoseBehindIt) {
  existing = {{"a", 2}};
  const ConfiguredTopology topology = configured(
      {Shape("0").reads({"a"}).writes("r1"), Shape("1").reads_repartition("r1", 6).writes("r2"),
       Shape("2").reads_repartition("r2").keeps("c")});
  EXPECT_THAT(text_of(topology.topics_to_create), ElementsAre("c:6", "r1:6", "r2:6"));
}

TEST_F(StreamsConfiguredTopology, ALoopOfRepartitionTopicsIsRefused) {
  expect_refused(
      {Shape("0").reads_repartition("r1").writes("r2"),
       Shape("1").reads_repartition("r2").writes("r1")},
      "Failed to compute number of partitions for all repartition topics. There may be loops in "
      "the topology that cannot be resolved.");
}

TEST_F(StreamsConfiguredTopology, ARepartitionTopicThatNobodyWritesIsRefused) {
  existing = {{"a", 1}};
  expect_refused({Shape("0").reads({"a"}).reads_repartition("r")},
                 "Failed to compute number of partitions for all repartition topics, because a "
                 "repartition source topic is never used as a sink topic.");
}

TEST_F(StreamsConfiguredTopology, ASubtopologyWithoutAnySourceIsRefusedEvenIfItKeepsNothing) {
  expect_refused({Shape("7").keeps("c")}, "No source topics found for subtopology 7");
  expect_refused({Shape("7")}, "No source topics found for subtopology 7");
}

TEST_F(StreamsConfiguredTopology, ANegativePartitionCountIsRefused) {
  existing = {{"a", 1}};
  const std::vector<Subtopology> negative{Shape("0").reads({"a"}).reads_repartition("r", -2)};
  expect_refused(negative, "Repartition topic r must have a positive partition count.");
  EXPECT_EQ(try_configure(negative, TopologyUpdates::kafka).error().error,
            Error::unknown_server_error);
}

TEST_F(StreamsConfiguredTopology, ACopartitionGroupOutsideItsSubtopologyIsRefused) {
  const std::vector<Subtopology> outside{Shape("0").reads({"a"}).joins({0, 1}, {})};
  expect_refused(outside,
                 "A copartition group of subtopology 0 refers to source topic 1, but the number of "
                 "such topics is 1.");
  expect_refused({Shape("0").reads({"a"}).joins({}, {-1})},
                 "A copartition group of subtopology 0 refers to repartition source topic -1, but "
                 "the number of such topics is 0.");
  EXPECT_EQ(try_configure(outside, TopologyUpdates::kafka).error(),
            (Refusal{Error::unknown_server_error, std::nullopt}));
}

TEST_F(StreamsConfiguredTopology, JoinedSourcesMustBeEquallyWide) {
  existing = {{"a", 3}, {"b", 4}};
  expect_problem({Shape("0").reads({"b", "a"}).joins({0, 1}, {})},
                 StatusCode::incorrectly_partitioned_topics,
                 "Following topics do not have the same number of partitions: [{a=3, b=4}]");
  existing = {{"a", 3}, {"b", 3}};
  EXPECT_TRUE(configured({Shape("0").reads({"b", "a"}).joins({0, 1}, {})}).is_ready());
}

TEST_F(StreamsConfiguredTopology, AFlexibleRepartitionTopicTakesTheWidthOfTheSourceItIsJoinedWith) {
  existing = {{"a", 3}, {"wide", 9}};
  const ConfiguredTopology topology =
      configured({Shape("0").reads({"wide"}).writes("r"),
                  Shape("1").reads({"a"}).reads_repartition("r").joins({0}, {0}).keeps("c")});
  EXPECT_THAT(text_of(topology.topics_to_create), ElementsAre("c:3", "r:3"));
}

TEST_F(StreamsConfiguredTopology, AFixedRepartitionTopicMustFitTheSourceItIsJoinedWith) {
  existing = {{"a", 3}};
  expect_problem({Shape("0").reads({"a"}).writes("r"),
                  Shape("1").reads({"a"}).reads_repartition("r", 5).joins({0}, {0})},
                 StatusCode::incorrectly_partitioned_topics,
                 "Number of partitions [5] of repartition topic [r] doesn't match number of "
                 "partitions [3] of the source topic.");
}

TEST_F(StreamsConfiguredTopology, FlexibleRepartitionTopicsThatAreJoinedAreAsWideAsTheWidest) {
  existing = {{"a", 3}, {"b", 8}};
  const ConfiguredTopology topology =
      configured({Shape("0").reads({"a"}).writes("r1"), Shape("1").reads({"b"}).writes("r2"),
                  Shape("2").reads_repartition("r1").reads_repartition("r2").joins({}, {0, 1})});
  EXPECT_THAT(text_of(topology.topics_to_create), ElementsAre("r1:8", "r2:8"));
}

TEST_F(StreamsConfiguredTopology, AFixedRepartitionTopicDecidesForThoseItIsJoinedWith) {
  existing = {{"a", 3}, {"b", 8}};
  const ConfiguredTopology topology =
      configured({Shape("0").reads({"a"}).writes("r1"), Shape("1").reads({"b"}).writes("r2"),
                  Shape("2").reads_repartition("r1", 4).reads_repartition("r2").joins({}, {0, 1})});
  EXPECT_THAT(text_of(topology.topics_to_create), ElementsAre("r1:4", "r2:4"));
}

TEST_F(StreamsConfiguredTopology, FixedRepartitionTopicsMustAgreeAcrossTheWholeTopology) {
  existing = {{"a", 3}};
  // r3 is in no group, and disturbs the others all the same.
  expect_problem({Shape("0").reads({"a"}).writes("r1").writes("r2").writes("r3"),
                  Shape("1").reads_repartition("r1", 4).reads_repartition("r2").joins({}, {0, 1}),
                  Shape("2").reads_repartition("r3", 5)},
                 StatusCode::incorrectly_partitioned_topics,
                 "Following topics do not have the same number of partitions: [{r1=4, r2=3}]");
}

TEST_F(StreamsConfiguredTopology, AnEmptyCopartitionGroupIsIgnored) {
  existing = {{"a", 3}};
  EXPECT_TRUE(configured({Shape("0").reads({"a"}).joins({}, {})}).is_ready());
}

TEST_F(StreamsConfiguredTopology, InternalTopicsThatAreThereAndRightMakeItReady) {
  existing = {{"a", 3}, {"r", 3}, {"c", 3}};
  const ConfiguredTopology topology = configured(
      {Shape("0").reads({"a"}).writes("r"), Shape("1").reads_repartition("r").keeps("c")});
  EXPECT_TRUE(topology.is_ready());
  EXPECT_THAT(topology.topics_to_create, IsEmpty());
  EXPECT_THAT(text_of(topology.find("1")->repartition_source_topics), ElementsAre("r:3"));
}

TEST_F(StreamsConfiguredTopology, AnInternalTopicThatIsThereAndWrongIsReportedAndNoneIsCreated) {
  existing = {{"a", 3}, {"c", 2}};
  expect_problem({Shape("0").reads({"a"}).keeps("c").keeps("d")},
                 StatusCode::incorrectly_partitioned_topics,
                 "Existing topic c has different number of partitions: expected 3, found 2");
}

TEST_F(StreamsConfiguredTopology, ASourceThatGrowsMakesItsChangelogWrong) {
  const std::vector<Subtopology> topology{Shape("0").reads({"a"}).keeps("c")};
  existing = {{"a", 3}, {"c", 3}};
  EXPECT_TRUE(configured(topology).is_ready());
  existing["a"] = 4;
  expect_problem(topology, StatusCode::incorrectly_partitioned_topics,
                 "Existing topic c has different number of partitions: expected 4, found 3");
}

TEST_F(StreamsConfiguredTopology, AnExistingRepartitionTopicDecidesTheTasksOfItsReaders) {
  existing = {{"a", 3}, {"r", 6}};
  // The writer wants three, which is then reported.
  expect_problem({Shape("0").reads({"a"}).writes("r"), Shape("1").reads_repartition("r")},
                 StatusCode::incorrectly_partitioned_topics,
                 "Existing topic r has different number of partitions: expected 3, found 6");
}

TEST_F(StreamsConfiguredTopology, MissingInternalTopicsAreToBeCreatedAsTheApplicationWantsThem) {
  existing = {{"a", 3}};
  const TopicInfo changelog{"c", 0, 2, {{"cleanup.policy", "compact"}, {"retention.ms", "-1"}}};
  const ConfiguredTopology topology = configured({Shape("0").reads({"a"}).keeps(changelog)});
  EXPECT_EQ(topology.problem,
            (Status{StatusCode::missing_internal_topics, "Internal topics are missing: c"}));
  ASSERT_EQ(topology.topics_to_create.size(), 1U);
  EXPECT_EQ(topology.topics_to_create[0],
            (InternalTopic{"c", 3, 2, {{"cleanup.policy", "compact"}, {"retention.ms", "-1"}}}));
  // Known already, but not to be worked on.
  EXPECT_EQ(topology.find("0")->number_of_tasks, 3);
}

TEST_F(StreamsConfiguredTopology, OfManyMissingInternalTopicsKafkasFirstThreeAreListed) {
  existing = {{"a", 1}};
  expect_problem(
      {Shape("0").reads({"a"}).keeps("c1").keeps("c2").keeps("c3").writes("r1").writes("r2"),
       Shape("1").reads_repartition("r1").reads_repartition("r2")},
      StatusCode::missing_internal_topics,
      "Internal topics are missing: c3, r2, c1 and 2 additional topics");
}

}  // namespace
}  // namespace muster::streams
