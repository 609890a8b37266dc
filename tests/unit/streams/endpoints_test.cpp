// Which partitions an endpoint is told to have.
#include "membership/endpoints.hpp"

#include <gmock/gmock.h>

#include "notation.hpp"

namespace muster::streams {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class StreamsEndpoints : public ::testing::Test {
 protected:
  StreamsEndpoints() {
    topology.subtopologies = {{"0", 3, {"narrow", "wide"}, {}, {}, {}},
                              {"1", 2, {}, {{"repartition", 2, 0, {}}}, {}, {}}};
  }
  std::optional<EndpointPartitions> at(std::string_view holds,
                                       std::optional<UserEndpoint> endpoint) {
    Member member;
    member.metadata.emplace().user_endpoint = std::move(endpoint);
    member.current.assigned = held(holds);
    return partitions_at_endpoint(member, topology,
                                  [this](std::string_view topic) -> std::optional<std::int32_t> {
                                    const auto found = existing.find(topic);
                                    if (found == existing.end()) return std::nullopt;
                                    return found->second;
                                  });
  }

  ConfiguredTopology topology;
  std::map<std::string, std::int32_t, std::less<>> existing = {
      {"narrow", 2}, {"wide", 3}, {"repartition", 2}};
};

TEST_F(StreamsEndpoints, AMemberWithoutOneIsNotListed) {
  EXPECT_EQ(at("A0:0", std::nullopt), std::nullopt);
}

TEST_F(StreamsEndpoints, HaveThePartitionsOfTheirTasksInEachTopicThatIsWideEnough) {
  const auto entry = at("A0:0@1 A0:2@1 A1:1@1", UserEndpoint{"host", 80});
  ASSERT_TRUE(entry);
  EXPECT_EQ(entry->endpoint, (UserEndpoint{"host", 80}));
  EXPECT_THAT(entry->active,
              ElementsAre(PartitionsOfTopic{"narrow", {0}}, PartitionsOfTopic{"wide", {0, 2}},
                          PartitionsOfTopic{"repartition", {1}}));
  EXPECT_THAT(entry->standby, IsEmpty());
}

TEST_F(StreamsEndpoints, CountWarmUpsAsStandbys) {
  const auto entry = at("S0:1 W0:2 W0:0", UserEndpoint{"host", 80});
  EXPECT_THAT(entry->standby, ElementsAre(PartitionsOfTopic{"narrow", {0, 1}},
                                          PartitionsOfTopic{"wide", {0, 1, 2}}));
}

TEST_F(StreamsEndpoints, LeaveOutTopicsOfWhichTheyHaveNothing) {
  const auto entry = at("A0:2@1", UserEndpoint{"host", 80});
  EXPECT_THAT(entry->active, ElementsAre(PartitionsOfTopic{"wide", {2}}));
}

TEST_F(StreamsEndpoints, LeaveOutSubtopologiesThatAreNoMore) {
  const auto entry = at("A7:0@1 A1:0@1", UserEndpoint{"host", 80});
  EXPECT_THAT(entry->active, ElementsAre(PartitionsOfTopic{"repartition", {0}}));
}

TEST_F(StreamsEndpoints, WithoutTasksAreListedWithNothing) {
  topology.subtopologies.clear();
  EXPECT_EQ(at("", UserEndpoint{"host", 80}),
            (EndpointPartitions{UserEndpoint{"host", 80}, {}, {}}));
}

}  // namespace
}  // namespace muster::streams
