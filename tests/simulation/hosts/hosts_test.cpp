// The worlds of the simulation on several hosts. `simulation_test --hosts-seeds` runs many more.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "simulation/runs.hpp"

namespace muster::simulation::hosts_test {
namespace {

constexpr Populace populaces[] = {Populace::consumers, Populace::streams, Populace::share};

class HostsSimulation : public ::testing::TestWithParam<Populace> {};

TEST_P(HostsSimulation, GroupsAndRoutersKeepTheirPromisesWhileOwnersChange) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const std::string wrong = run_one(seed, GetParam(), false, Hosts::several);
    ASSERT_TRUE(wrong.empty()) << wrong;
  }
}

TEST_P(HostsSimulation, TheSameSeedGivesTheSameRun) {
  const auto events_of = [](std::uint64_t seed) {
    const auto hash = [](auto world) {
      world.run();
      return world.trace().hash();
    };
    return with_world(seed, GetParam(), false, hash, Hosts::several);
  };
  std::set<std::uint64_t> hashes;
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    const std::uint64_t hash = events_of(seed);
    EXPECT_EQ(events_of(seed), hash) << "seed " << seed;
    EXPECT_TRUE(hashes.insert(hash).second) << "seed " << seed;
  }
}

std::string name_of(const ::testing::TestParamInfo<Populace>& info) {
  constexpr const char* names[] = {"consumers", "streams", "share"};
  return names[std::to_underlying(info.param)];
}

INSTANTIATE_TEST_SUITE_P(Of, HostsSimulation, ::testing::ValuesIn(populaces), name_of);

TEST(HostsSimulationCase, ADrainEndsRightAfterAJoinHasPutItIntoEffect) {
  EXPECT_EQ(run_one(455495102, Populace::consumers, false, Hosts::several), "");
}

TEST(HostsSimulationCase, AGroupWithEndpointsIsLoadedTwiceInQuickSuccession) {
  EXPECT_EQ(run_one(1560456921, Populace::streams, false, Hosts::several), "");
}

TEST(HostsSimulationCase, StreamsGroupsKeepTheirPromisesWithSeed610088118) {
  EXPECT_EQ(run_one(610088118, Populace::streams, false, Hosts::several), "");
}

TEST(HostsSimulationCase, AStreamsMemberReturnsToADeposedOwner) {
  EXPECT_EQ(unseen({"returns to a deposed owner"}, Populace::streams, Hosts::several, 47), "");
}

TEST(HostsSimulationCase, APeriodicAssignorRunsOnceAStaticMemberHasUpgradedItsGroup) {
  EXPECT_EQ(run_one(700000590, Populace::consumers, false, Hosts::several), "");
}

TEST(HostsSimulationReach, EverythingThatMayHappenToHostsDoes) {
  const auto missing = unseen({"is killed",
                               "loses power",
                               "is paused",
                               "is expelled",
                               "exits",
                               "is cut off from the group",
                               "in one direction",
                               "in both directions",
                               "refuses connections",
                               "is reset",
                               "as unreachable",
                               "nobody",
                               "too late",
                               "is deposed and runs on",
                               "commits at a deposed owner",
                               "has a request decided late",
                               "but has landed",
                               "has committed",
                               "the host has closed a connection",
                               "the rolling restart is complete",
                               "decided on another host",
                               "decided on the client's host",
                               "decided by a deposed owner",
                               "a remote client is gone",
                               "abandoned with a link",
                               "held too long",
                               "refused by a full hold",
                               "links broken",
                               "hellos refused",
                               "clients dropped with a link"},
                              Populace::consumers, Hosts::several);
  EXPECT_EQ(missing, "");
  // This is rare, so the search starts at a seed that is known to have it.
  EXPECT_EQ(unseen({"returns to a deposed owner"}, Populace::consumers, Hosts::several, 173), "");
}

TEST(HostsSimulationReach, RecordsPassThroughOtherHosts) {
  EXPECT_EQ(unseen({"decided on another host", "a remote client is gone", "is killed", "is reset",
                    "gives up shard", "abandoned with a link", "writes land", "writes lost"},
                   Populace::share, Hosts::several),
            "");
}

// The store takes the commits of deposed owners here, which the checks must notice.
TEST(HostsSimulationReach, TheChecksFailWithoutFencing) {
  bool has_wrong_commit = false;
  bool has_wrong_state = false;
  for (std::uint64_t seed = 1; seed <= 400 && !(has_wrong_commit && has_wrong_state); ++seed) {
    const std::string wrong =
        World(seed, Populace::consumers, false, Hosts::several_without_fencing).run();
    if (wrong.empty()) continue;
    (wrong.contains("not by the owner") ? has_wrong_commit : has_wrong_state) = true;
    EXPECT_EQ(World(seed, Populace::consumers, false, Hosts::several).run(), "") << "seed " << seed;
  }
  EXPECT_TRUE(has_wrong_commit);
  EXPECT_TRUE(has_wrong_state);
}

}  // namespace
}  // namespace muster::simulation::hosts_test
