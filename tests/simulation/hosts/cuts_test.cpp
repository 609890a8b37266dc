// Partial failures: who steps aside, how soon and for how long. `simulation.cuts` runs the worlds
// under random cuts for many more seeds.
#include <gtest/gtest.h>

#include "simulation/runs.hpp"

#include "several_hosts.hpp"

namespace muster::simulation::cuts_test {
namespace {

constexpr std::int64_t lasting_ms = 3'600'000;
// Of the 6 s that clients may pause, the rest is for the balancer and for their reconnection.
constexpr std::int64_t takeover_ms = 4'000;

// Hosts without clients.
class Trial : public SeveralHosts {
 public:
  explicit Trial(std::uint64_t seed)
      : SeveralHosts({.seed = seed, .shards = 6}, Hosts::several_with_cuts, Pace::free) {
    start_chaos();
    run(2'000 + Random(seed).between(0, 500));
  }

  void run(std::int64_t ms) {
    pass(ms);
    for (SimHost* host : running()) host->settle();
    EXPECT_EQ(trace.violation(), "") << trace.text();
  }
  // A digit for each host that turns clients away. It must have no shards.
  std::string closed() {
    std::string numbers;
    for (std::size_t number = 0; number < host_count(); ++number) {
      if (linkage(number).why_closed().empty()) continue;
      numbers += std::to_string(number);
      EXPECT_FALSE(has_shards(number)) << trace.text();
    }
    return numbers;
  }
  [[nodiscard]] int all_times_aside() const {
    int times = 0;
    for (std::size_t number = 0; number < host_count(); ++number) times += times_aside(number);
    return times;
  }
};

class Cuts : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  void TearDown() override {
    if (HasFailure()) ADD_FAILURE() << hosts.trace.text();
  }

  Trial hosts{GetParam()};
  const std::size_t victim = GetParam() % hosts.host_count();
  const std::size_t other = (victim + 1) % hosts.host_count();
  const std::size_t broker = GetParam() / 3 % Trial::brokers;
};

TEST_P(Cuts, AHostThatLosesABrokerStepsAsideUntilTheLinkHasWorkedForAWhile) {
  hosts.cut_broker(victim, broker, 30'000, GetParam() % 2 == 0);
  hosts.run(takeover_ms);
  EXPECT_EQ(hosts.closed(), std::to_string(victim));
  EXPECT_TRUE(hosts.linkage(victim).why_closed().contains("broker " + std::to_string(broker)));
  hosts.run(35'000);
  EXPECT_EQ(hosts.closed(), std::to_string(victim));
  hosts.run(6'000);
  EXPECT_EQ(hosts.closed(), "");
  EXPECT_TRUE(hosts.has_shards(victim));
  EXPECT_EQ(hosts.all_times_aside(), 1);
}

TEST_P(Cuts, OfTwoHostsWithoutALinkTheOneWithTheHigherIdStepsAside) {
  hosts.cut_hosts(victim, other, lasting_ms, GetParam() % 2 == 0);
  for (const std::int64_t ms : {takeover_ms, std::int64_t{60'000}}) {
    hosts.run(ms);
    EXPECT_EQ(hosts.closed(), std::to_string(std::max(victim, other)));
    EXPECT_EQ(hosts.linkage(other).reach().silent_peers.size(), 1U);
  }
  EXPECT_EQ(hosts.all_times_aside(), 1);
}

TEST_P(Cuts, AHostWithoutAnyLinkGoesFirst) {
  for (std::size_t peer = 0; peer < hosts.host_count(); ++peer)
    hosts.cut_hosts(victim, peer, lasting_ms, true);
  hosts.run(takeover_ms + host::Linkage::seniority_ms);
  EXPECT_EQ(hosts.closed(), hosts.host_count() == 2 ? "1" : std::to_string(victim));
  EXPECT_EQ(hosts.all_times_aside(), 1);
}

TEST_P(Cuts, WithoutAnyLinkTheFirstHostServes) {
  for (std::size_t from = 0; from < hosts.host_count(); ++from) {
    for (std::size_t to = 0; to < from; ++to) hosts.cut_hosts(from, to, lasting_ms, true);
  }
  hosts.run(60'000);
  EXPECT_EQ(hosts.closed(), hosts.host_count() == 2 ? "1" : "12");
  EXPECT_EQ(hosts.times_aside(0), 0);
}

TEST_P(Cuts, AHostThatHangsIsRemovedButNotAgainAtOnce) {
  hosts.hang(victim, 5'000);
  hosts.run(2'800);
  EXPECT_FALSE(hosts.has_shards(victim));
  hosts.run(3'500);
  EXPECT_TRUE(hosts.has_shards(victim));
  hosts.hang(victim, 5'000);
  hosts.run(4'500);
  EXPECT_TRUE(hosts.has_shards(victim));
  hosts.run(10'000);
  EXPECT_EQ(hosts.all_times_aside(), 0);
}

TEST_P(Cuts, ShortStallsAndABrokerThatFailsForAllMoveNobodyAside) {
  Random random(GetParam());
  for (int round = 0; round < 6; ++round) {
    const std::int64_t ms = random.between(100, 12'000);
    hosts.freeze_broker(random.below(Trial::brokers), ms);
    hosts.run(ms + 4'000);
    hosts.hang(random.below(hosts.host_count()), random.between(100, 1'500));
    hosts.run(3'000);
  }
  EXPECT_EQ(hosts.all_times_aside(), 0);
}

TEST_P(Cuts, TroubleWithTheGroupClosesNoHost) {
  hosts.stall_group(40'000);
  for (int ms = 0; ms < 45'000; ms += 250) {
    hosts.run(250);
    ASSERT_EQ(hosts.closed(), "");
  }
}

TEST_P(Cuts, AtMostOneHostStepsAsideForBrokers) {
  for (std::size_t number = 0; number < hosts.host_count(); ++number) {
    hosts.cut_broker(number, (number + broker) % Trial::brokers, lasting_ms, false);
    hosts.run(GetParam() % 2 == 0 ? 0 : 4'000);
  }
  hosts.run(60'000);
  EXPECT_LE(hosts.all_times_aside(), 1);
  EXPECT_LE(hosts.closed().size(), 1U);
}

TEST_P(Cuts, ALinkThatKeepsFailingKeepsItsHostAsideForLonger) {
  for (const std::int64_t working_ms : {5'000, 15'000}) {
    for (int round = 0; round < 12; ++round) {
      hosts.cut_broker(victim, broker, 5'000, false);
      hosts.run(5'000 + working_ms);
    }
  }
  EXPECT_EQ(hosts.times_aside(victim), 2);
  EXPECT_EQ(hosts.all_times_aside(), 2);
}

TEST(CutsCase, TheWorldsKeepTheirPromises) {
  EXPECT_EQ(run_one(1, Populace::streams, false, Hosts::several_with_cuts), "");
  EXPECT_EQ(run_one(2, Populace::consumers, false, Hosts::several_with_cuts), "");
}

INSTANTIATE_TEST_SUITE_P(Seed, Cuts, ::testing::Range<std::uint64_t>(1, 10));

}  // namespace
}  // namespace muster::simulation::cuts_test
