// Topologies: to the record and back, what makes two the same, which of them a member may join
// with.
#include "topology/topology.hpp"

#include <gmock/gmock.h>

#include "shapes.hpp"
#include "topology/java_order.hpp"
#include "topology/topology_rules.hpp"

namespace muster::streams {
namespace {

using protocol::Error;
using ::testing::ElementsAre;

Topology word_count(std::int32_t epoch = 0) {
  return {epoch,
          {Shape("0").reads({"words"}).writes("counts-repartition"),
           Shape("1")
               .reads({"stop-words"})
               .reads_repartition("counts-repartition")
               .keeps({"counts-changelog", 0, 3, {{"cleanup.policy", "compact"}, {"a", "b"}}})
               .joins({0}, {0})}};
}

bool same(const Topology& a, const Topology& b) {
  return a.epoch == b.epoch && a.subtopologies == b.subtopologies;
}

TEST(StreamsTopology, IsKeptAsItWasSent) {
  const Topology topology = word_count(7);
  EXPECT_TRUE(same(to_topology(as_sent(topology)), topology));
  EXPECT_TRUE(same(to_topology(to_value(topology)), topology));
}

TEST(StreamsTopology, RequiresWhatItReadsAndWhatItKeepsButNotWhatItOnlyWrites) {
  Topology topology = word_count();
  topology.subtopologies[0].repartition_sink_topics.emplace_back("elsewhere");
  EXPECT_THAT(required_topics(topology),
              ::testing::UnorderedElementsAre("words", "stop-words", "counts-repartition",
                                              "counts-changelog"));
}

TEST(StreamsTopology, NamesEveryTopicOnceInTheOrderOfTheRequest) {
  const Topology topology = word_count();
  EXPECT_THAT(named_topics(as_sent(topology)),
              ElementsAre("words", "counts-repartition", "stop-words", "counts-changelog"));
}

TEST(StreamsTopology, ATopicsReaderIsTheSubtopologyThatHasItAsASource) {
  const Topology topology = word_count();
  const SubtopologyIndex readers = index_by_source(topology);
  EXPECT_EQ(readers.at("words"), &topology.subtopologies[0]);
  EXPECT_EQ(readers.at("counts-repartition"), &topology.subtopologies[1]);
  EXPECT_FALSE(readers.contains("counts-changelog"));
}

TEST(StreamsTopology, TheOrderOfSubtopologiesIsNoDifference) {
  Topology turned = word_count();
  std::swap(turned.subtopologies[0], turned.subtopologies[1]);
  EXPECT_EQ(first_difference(word_count(), turned), std::nullopt);
}

TEST(StreamsTopology, TheOrderOfTopicsAndConfigsIsADifference) {
  Topology other = word_count();
  std::swap(other.subtopologies[1].state_changelog_topics[0].configs[0],
            other.subtopologies[1].state_changelog_topics[0].configs[1]);
  EXPECT_EQ(first_difference(word_count(), other), "the changelog topics of subtopology 1 differ");
}

TEST(StreamsTopology, TheFirstDifferenceIsNamed) {
  const Topology stored = word_count();
  Topology other = stored;
  other.subtopologies[0].source_topics = {"letters"};
  EXPECT_EQ(first_difference(stored, other), "the source topics of subtopology 0 differ");
  other = stored;
  other.subtopologies[0].repartition_sink_topics.clear();
  EXPECT_EQ(first_difference(stored, other), "the repartition sink topics of subtopology 0 differ");
  other = stored;
  other.subtopologies[1].repartition_source_topics[0].partitions = 4;
  EXPECT_EQ(first_difference(stored, other),
            "the repartition source topics of subtopology 1 differ");
  other = stored;
  other.subtopologies[1].copartition_groups.clear();
  EXPECT_EQ(first_difference(stored, other), "the copartition groups of subtopology 1 differ");
  other = stored;
  other.subtopologies[1].id = "2";
  EXPECT_EQ(first_difference(stored, other), "subtopology 2 is new");
  other = stored;
  other.subtopologies.pop_back();
  EXPECT_EQ(first_difference(stored, other), "subtopology 1 is missing");
}

TEST(StreamsTopology, WithoutSubtopologiesIsFine) {
  EXPECT_EQ(check_topology({0, {}}, TopologyUpdates::kip), std::nullopt);
  EXPECT_EQ(check_topology({0, {}}, TopologyUpdates::kafka), std::nullopt);
}

TEST(StreamsTopology, ANegativeEpochIsRefused) {
  EXPECT_EQ(check_topology({-1, {}}, TopologyUpdates::kip),
            (Refusal{Error::streams_invalid_topology,
                     "Topology epoch must be non-negative, but it is -1."}));
  EXPECT_EQ(check_topology({-1, {}}, TopologyUpdates::kafka),
            (Refusal{Error::unknown_server_error, std::nullopt}));
}

TEST(StreamsTopology, ASubtopologyThatIsGivenTwiceIsRefused) {
  const Topology twice{0, {Shape("a").reads({"x"}), Shape("b"), Shape("a").reads({"y"})}};
  EXPECT_EQ(check_topology(twice, TopologyUpdates::kip),
            (Refusal{Error::streams_invalid_topology, "Subtopology a is given more than once."}));
  EXPECT_EQ(check_topology(twice, TopologyUpdates::kafka),
            (Refusal{Error::unknown_server_error, std::nullopt}));
}

class StreamsTopologyRules : public ::testing::TestWithParam<TopologyUpdates> {};
INSTANTIATE_TEST_SUITE_P(Both, StreamsTopologyRules,
                         ::testing::Values(TopologyUpdates::kip, TopologyUpdates::kafka));

TEST_P(StreamsTopologyRules, TheFirstTopologyIsStored) {
  EXPECT_EQ(compare_topology(nullptr, word_count(5), GetParam()), TopologyStep::store);
}

TEST_P(StreamsTopologyRules, TheSameTopologyIsKept) {
  const Topology stored = word_count(5);
  EXPECT_EQ(compare_topology(&stored, word_count(5), GetParam()), TopologyStep::keep);
}

TEST(StreamsTopologyRulesOfKafka, AnOlderTopologyJoinsWhateverItIs) {
  const Topology stored = word_count(5);
  EXPECT_EQ(compare_topology(&stored, {4, {}}, TopologyUpdates::kafka), TopologyStep::stale);
}

TEST(StreamsTopologyRulesOfKafka, AnythingNewIsRefused) {
  const Topology stored = word_count(5);
  const Refusal refusal{Error::invalid_request, "Topology updates are not supported yet."};
  for (const Topology& sent : {Topology{5, {}}, word_count(6), word_count(7)}) {
    const auto verdict = compare_topology(&stored, sent, TopologyUpdates::kafka);
    ASSERT_FALSE(verdict);
    EXPECT_EQ(verdict.error(), refusal);
  }
}

TEST(StreamsTopologyRulesOfTheKip, AnOlderTopologyIsFenced) {
  const Topology stored = word_count(5);
  const auto verdict = compare_topology(&stored, word_count(4), TopologyUpdates::kip);
  ASSERT_FALSE(verdict);
  EXPECT_EQ(verdict.error(), (Refusal{Error::streams_topology_fenced,
                                      "Topology epoch 4 is behind the group's topology epoch 5."}));
}

TEST(StreamsTopologyRulesOfTheKip, AnotherTopologyOfTheSameEpochIsRefusedWithTheDifference) {
  const Topology stored = word_count(5);
  const auto verdict = compare_topology(&stored, {5, {}}, TopologyUpdates::kip);
  ASSERT_FALSE(verdict);
  EXPECT_EQ(verdict.error(), (Refusal{Error::streams_invalid_topology_epoch,
                                      "The topology differs from the group's topology with the "
                                      "same epoch 5: subtopology 0 is missing."}));
}

TEST(StreamsTopologyRulesOfTheKip, TheNextEpochReplacesTheTopology) {
  const Topology stored = word_count(5);
  EXPECT_EQ(compare_topology(&stored, {6, {}}, TopologyUpdates::kip), TopologyStep::replace);
}

TEST(StreamsTopologyRulesOfTheKip, AnEpochFurtherAheadIsRefused) {
  const Topology stored = word_count(5);
  const auto verdict = compare_topology(&stored, word_count(7), TopologyUpdates::kip);
  ASSERT_FALSE(verdict);
  EXPECT_EQ(verdict.error(),
            (Refusal{Error::streams_invalid_topology_epoch,
                     "Topology epoch 7 must be one greater than the group's topology epoch 5."}));
}

// Taken from a java.util.HashMap.
TEST(JavaOrder, IsThatOfAHashMap) {
  using Keys = std::vector<std::string_view>;
  EXPECT_THAT(in_java_order(Keys{"9", "11", "0", "10", "1"}),
              ElementsAre("11", "0", "1", "9", "10"));
  EXPECT_THAT(in_java_order(Keys{"zebra", "apple", "mango", "kiwi", "fig"}),
              ElementsAre("zebra", "apple", "kiwi", "fig", "mango"));
}

TEST(JavaOrder, FollowsTheTableAsItGrows) {
  std::vector<std::string> numbers;
  for (int i = 0; i < 14; ++i) numbers.push_back(std::to_string(i));
  EXPECT_THAT(in_java_order(numbers), ElementsAre("11", "12", "13", "0", "1", "2", "3", "4", "5",
                                                  "6", "7", "8", "9", "10"));
}

}  // namespace
}  // namespace muster::streams
