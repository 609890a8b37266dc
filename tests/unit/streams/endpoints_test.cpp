// Which partitions an endpoint is told to have.
#include "membership/endpoints.hpp"

#include <gmock/gmock.h>

#include <random>

#include "membership/group.hpp"
#include "notation.hpp"
#include "shapes.hpp"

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

TEST(StreamsEndpointTable, EqualsANewOneAfterAnyChanges) {
  const PartitionCounts counts = [](std::string_view) { return std::optional(6); };
  ConfiguredTopology configured =
      configure({0, {Shape("0").reads({"in"})}}, counts, TopologyUpdates::kip).value();
  configured.serial = 1;
  std::mt19937 random(1);
  const auto any = [&](std::uint32_t below) { return static_cast<std::int32_t>(random() % below); };
  const auto any_member = [&] {
    Member member;
    member.metadata.emplace();
    if (any(4) != 0) member.metadata->user_endpoint = {"pod" + std::to_string(any(3)), 1};
    member.current.epoch = any(5) == 0 ? static_leave_epoch : 1;
    member.current.assigned = {{{{"0", any(7)}, 1}}, {{"0", any(6)}}, {}};
    return member;
  };
  Group group("g");
  for (int step = 0; step < 2000; ++step) {
    const std::string id = std::to_string(any(6));
    const Member changed = any_member();
    switch (any(4)) {
      case 0: group.drop_member(id); break;
      case 1: group.put_metadata(id, *changed.metadata); break;
      case 2: group.put_current(id, changed.current); break;
      default: break;
    }
    const std::string self = std::to_string(any(6));
    const Member supposed = any_member();
    const bool is_gone = any(4) == 0;
    const auto lists = [&](EndpointTable& table) {
      table.follow(group, configured);
      table.suppose(self, is_gone ? nullptr : &supposed, configured);
      return std::pair(
          encode_list(table.by_endpoint(configured, counts)),
          encode_list(table.by_member(self, group.members().size(), configured, counts)));
    };
    EndpointTable fresh;
    ASSERT_EQ(lists(group.endpoint_table), lists(fresh)) << "step " << step;
  }
}

}  // namespace
}  // namespace muster::streams
