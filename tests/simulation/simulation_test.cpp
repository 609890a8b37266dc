// Many short runs, each from its own seed.
#include <gtest/gtest.h>

#include "runs.hpp"

namespace muster::simulation {
namespace {

class Simulation : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(Simulation, GroupsKeepTheirPromisesWhateverHappens) {
  constexpr std::uint64_t runs = 50;
  for (std::uint64_t seed = GetParam(); seed < GetParam() + runs; ++seed) {
    const std::string wrong = run_one(seed, Populace::consumers);
    ASSERT_TRUE(wrong.empty()) << wrong;
  }
}

INSTANTIATE_TEST_SUITE_P(FromSeed, Simulation,
                         ::testing::Values(1, 51, 101, 151, 201, 251, 301, 351),
                         ::testing::PrintToStringParamName());

TEST(SimulationCase, AKip848MemberReplacesAClassicOneOfAPausedGroup) {
  EXPECT_EQ(run_one(401936282, Populace::consumers), "");
}

TEST(SimulationCase, AKip848MemberReplacesAClassicOneDuringARebalance) {
  EXPECT_EQ(run_one(1813967748, Populace::consumers), "");
}

TEST(SimulationCase, TheJoinOfAStoppedStaticMemberArrivesAfterItsSuccessors) {
  EXPECT_EQ(run_one(2118555024, Populace::consumers), "");
}

TEST(SimulationCase, ATopicIsCreatedAgainWhileAClassicAssignmentIsInFlight) {
  EXPECT_EQ(run_one(1248858157, Populace::consumers), "");
}

TEST(SimulationCase, AClassicGroupKeepsAnUnevenAssignmentThroughALiveReset) {
  EXPECT_EQ(run_one(1101148738, Populace::consumers), "");
}

TEST(SimulationCase, AReloadDoesNotInterruptTheReplayOfAClassicGroup) {
  EXPECT_EQ(run_one(331837022, Populace::consumers), "");
}

TEST(SimulationCase, AnAssignorRunOutlastsADowngradeAndAnUpgrade) {
  EXPECT_EQ(run_one(703712975, Populace::consumers), "");
}

TEST(SimulationCase, AnUpgradedGroupKeepsAnUnevenAssignmentThroughALoad) {
  EXPECT_EQ(run_one(11827863, Populace::consumers), "");
}

TEST(SimulationCase, ATopicComesAndGoesBetweenTwoHeartbeats) {
  EXPECT_EQ(run_one(1040781818, Populace::consumers), "");
}

TEST(SimulationCase, AnInstanceRevokesTooSlowlyAfterItsTopicsAreMended) {
  EXPECT_EQ(run_one(1913024569, Populace::streams), "");
}

TEST(SimulationCase, AnInstanceRevokesSlowlyAfterTheLastWarmup) {
  EXPECT_EQ(run_one(133450654, Populace::streams), "");
}

TEST(SimulationCase, AnInstanceRepeatsAnOutdatedEpochAtTheEndOfItsSession) {
  EXPECT_EQ(run_one(626601335, Populace::streams), "");
}

TEST(SimulationCase, ATopologyRunsOnceItsStaleChangelogIsDeleted) {
  Counts counts;
  EXPECT_EQ(run_one(129, Populace::streams, false, Hosts::one, &counts), "");
  EXPECT_GT(counts["a stale changelog is refused"], 0U);
}

class StreamsSimulation : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(StreamsSimulation, GroupsKeepTheirPromisesWhateverHappens) {
  constexpr std::uint64_t runs = 50;
  for (std::uint64_t seed = GetParam(); seed < GetParam() + runs; ++seed) {
    const std::string wrong = run_one(seed, Populace::streams);
    ASSERT_TRUE(wrong.empty()) << wrong;
  }
}

INSTANTIATE_TEST_SUITE_P(FromSeed, StreamsSimulation,
                         ::testing::Values(1, 51, 101, 151, 201, 251, 301, 351),
                         ::testing::PrintToStringParamName());

TEST(ShareSimulation, EveryRecordFaresAsInTheModel) {
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const std::string wrong = run_one(seed, Populace::share);
    ASSERT_TRUE(wrong.empty()) << wrong;
  }
}

// A simulation that never gets anywhere finds nothing.
void expect_to_see(std::initializer_list<const char*> events, Populace populace) {
  EXPECT_EQ(unseen(events, populace), "");
}

TEST(SimulationReach, EverythingThatMayHappenDoes) {
  expect_to_see({"has committed",
                 "its session expired",
                 "did not revoke",
                 "waited too long",
                 "error 14",
                 "error 15",
                 "error 16",
                 "error 25",
                 "error 111",
                 "leaves for a while",
                 "the task timed out",
                 "timed out waiting for a free worker",
                 "crossed the plugin ABI",
                 "two members",
                 "partition that does not",
                 "closed: the store could not load",
                 "could not commit",
                 "but has landed",
                 "deleted",
                 "applies its assignment late"},
                Populace::consumers);
}

TEST(SimulationReach, EverythingThatMayHappenToApplicationsDoes) {
  expect_to_see({"has committed",
                 "is refused its commit",
                 "its session expired",
                 "did not revoke its tasks",
                 "error 113",
                 "error 111",
                 "error 132",
                 "leaves for a while",
                 "misbehaved",
                 "| W",
                 "| S",
                 "status 0",
                 "status 1",
                 "status 2",
                 "status 3",
                 "status 4",
                 "status 5",
                 "status 6",
                 "dies",
                 "applies its assignment late",
                 "topics cannot be created",
                 "streams.assignor.name rack-aware",
                 "streams.assignor.shadow",
                 "but has landed"},
                Populace::streams);
}

TEST(SimulationReach, GroupsAreSteeredInEveryWay) {
  for (const Populace populace : {Populace::consumers, Populace::streams}) {
    expect_to_see({"action=pause", "action=resume", "action=drain ", "action=drain-ended",
                   "action=remove-member", "action=reset ", "action=reset-failed",
                   "restarts under a drain", "reset was cancelled"},
                  populace);
  }
}

TEST(SimulationReach, AssignorsAreSwappedInEveryWay) {
  for (const Populace populace : {Populace::consumers, Populace::streams}) {
    expect_to_see({"is replaced by build", "cause=assignor-change", "cause=fallback",
                   "cause=recovery", "dry run succeeds", "forced rebalance succeeds"},
                  populace);
  }
  expect_to_see({"cause=assignor-change"}, Populace::share);
}

TEST(SimulationReach, EverythingThatMayHappenToRecordsDoes) {
  expect_to_see({"=4", " x6", "locks run out", "is exhausted", "dead letter", "refused with 121",
                 "error 122", "writes land", "writes lost", "could not commit", "session expired"},
                Populace::share);
}

// The jumps are so long that the wall clock never shows the same time twice.
TEST(SimulationClock, JumpsChangeNoEventOfARun) {
  constexpr std::int64_t thirty_years_ms = 86'400'000LL * 365 * 30;
  for (const Populace populace : {Populace::consumers, Populace::streams, Populace::share}) {
    int jumped = 0;
    // Odd seeds have no steering, whose deadlines are stored as wall times.
    for (std::uint64_t seed = 1; seed <= 40; seed += 2) {
      const auto events_with = [&](std::int64_t max_jump_ms) {
        return with_world(seed, populace, false, [&](auto world) {
          world.deployment().jump_clock(seed, max_jump_ms);
          EXPECT_EQ(world.run(), "");
          if (world.deployment().clock.wall_shift_ms != 0) ++jumped;
          return world.trace().hash();
        });
      };
      EXPECT_EQ(events_with(thirty_years_ms), events_with(0))
          << "populace " << int{std::to_underlying(populace)} << ", seed " << seed;
    }
    EXPECT_GE(jumped, 10);
  }
}

TEST(SimulationRepeats, ChangeNoResponseAndNoEventOfARun) {
  for (const Populace populace : {Populace::consumers, Populace::streams, Populace::share}) {
    std::uint64_t repeated = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      const auto outcome_with = [&](Network::Repeating repeating) {
        return with_world(seed, populace, false, [&](auto world) {
          Network& network = world.deployment().network();
          network.repeating = repeating;
          EXPECT_EQ(world.run(), "");
          repeated += world.trace().counts["a heartbeat is repeated"];
          return std::pair(world.trace().hash(), network.responses_hash);
        });
      };
      EXPECT_EQ(outcome_with(Network::Repeating::between_writes),
                outcome_with(Network::Repeating::never))
          << "populace " << int{std::to_underlying(populace)} << ", seed " << seed;
    }
    EXPECT_GE(repeated, 100U) << "populace " << int{std::to_underlying(populace)};
  }
}

TEST(SimulationOrder, TheSameSeedGivesTheSameRun) {
  World first(7);
  World second(7);
  World other(8);
  World apps(7, Populace::streams);
  World same_apps(7, Populace::streams);
  first.run();
  second.run();
  other.run();
  apps.run();
  same_apps.run();
  EXPECT_EQ(first.trace().hash(), second.trace().hash());
  EXPECT_NE(first.trace().hash(), other.trace().hash());
  EXPECT_EQ(apps.trace().hash(), same_apps.trace().hash());
}

}  // namespace
}  // namespace muster::simulation
