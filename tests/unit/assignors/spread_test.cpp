// The spread assignor: examples, and random groups beside an exact solver.
#include <gtest/gtest.h>
#include <muster/abi/partition_assignor.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "assignor.hpp"
#include "group.hpp"
#include "spread_optimum.hpp"

namespace muster::assignors {
namespace {

using Counts = std::vector<std::uint32_t>;

class Spread : public ::testing::Test {
 protected:
  // Checks that the result is valid and stable, and makes it the group's current assignment.
  // Returns how many partitions changed from one member to another.
  static std::size_t run(const Assignor& assignor, Group& group) {
    group.current.resize(group.partition_count(), MUSTER_NONE);
    const Owners owners = assignor.assign(group);
    EXPECT_EQ(assignor.assign(group), owners);
    std::size_t moved = 0;
    std::size_t p = 0;
    for (std::uint32_t t = 0; t < group.topics.size(); ++t) {
      bool is_wanted = false;
      for (std::uint32_t m = 0; m < group.members.size() && !is_wanted; ++m) {
        is_wanted = group.is_subscribed(m, t);
      }
      for (const std::size_t end = p + group.topics[t]; p < end; ++p) {
        EXPECT_TRUE(owners[p] == MUSTER_NONE ? !is_wanted : group.is_subscribed(owners[p], t));
        moved += group.current[p] != MUSTER_NONE && group.current[p] != owners[p] ? 1 : 0;
      }
    }
    group.current = owners;
    EXPECT_EQ(assignor.assign(group), owners) << "a second run moves partitions";
    return moved;
  }

  const Assignor spread{"spread", Linked::as_library};
  const Assignor rack_aware{"spread", Linked::as_library, by_racks};
};

// By member: how many of the partitions first .. first + count it has.
Counts counts(const Group& group, std::size_t first = 0, std::size_t count = SIZE_MAX) {
  Counts result(group.members.size());
  for (std::size_t p = first; p < group.current.size() && p - first < count; ++p) {
    ++result[group.current[p]];
  }
  return result;
}

// The same by host, in the order of their names.
Counts by_host(const Group& group, const Counts& by_member) {
  std::map<std::string, std::uint32_t> sums;
  for (std::size_t m = 0; m < by_member.size(); ++m) sums[group.members[m].host] += by_member[m];
  Counts result;
  result.reserve(sums.size());
  for (const auto& [host, sum] : sums) result.push_back(sum);
  return result;
}

std::uint32_t width(const Counts& values) {
  return std::ranges::max(values) - std::ranges::min(values);
}

// One member for each letter, which names its host.
Group group_on(const Counts& topics, const std::string& hosts) {
  Group group = homogeneous_group(hosts.size(), topics.size(), 0);
  group.topics = topics;
  for (std::size_t m = 0; m < hosts.size(); ++m) group.members[m].host = hosts.substr(m, 1);
  return group;
}

void remove_member(Group& group, std::uint32_t member) {
  group.members.erase(group.members.begin() + member);
  for (std::uint32_t& owner : group.current) {
    if (owner == MUSTER_NONE || owner < member) continue;
    owner = owner == member ? MUSTER_NONE : owner - 1;
  }
}

class RandomGroups {
 public:
  explicit RandomGroups(std::uint32_t seed) : random_(seed) {}

  // Has many small topics, a hot one, more members than partitions or uneven hosts by chance.
  Group start(std::uint32_t racks, std::uint32_t replicas, std::uint32_t more_topics = 0) {
    racks_ = racks;
    hosts_ = 1 + below(5);
    Group group;
    group.topics.resize(1 + below(6));
    const std::uint32_t largest = 2 + below(8);
    for (std::uint32_t& size : group.topics) size = below(8) == 0 ? below(24) : 1 + below(largest);
    while (more_topics-- > 0) group.topics.push_back(1 + below(3));
    group.subscriptions.resize(below(3) == 0 ? 1 : 1 + below(7));
    for (auto& topics : group.subscriptions) {
      const std::uint32_t chance = group.subscriptions.size() == 1 ? 9 : 3 + below(7);
      for (std::uint32_t t = 0; t < group.topics.size(); ++t) {
        if (below(10) <= chance) topics.push_back(t);
      }
    }
    for (std::uint32_t left = 1 + below(10); left > 0; --left) join(group);
    const bool is_owned = below(3) != 0;
    for (std::uint32_t p = 0; p < group.partition_count(); ++p) {
      group.current.push_back(is_owned ? below(group.members.size()) : MUSTER_NONE);
      Counts& at = group.racks.emplace_back();
      while (at.size() < replicas) {
        const std::uint32_t rack = below(racks);
        if (std::ranges::count(at, rack) == 0) at.push_back(rack);
      }
    }
    return group;
  }

  // A member joins, leaves or restarts.
  void change(Group& group) {
    const std::uint32_t kind = below(3);
    if (kind != 0) remove_member(group, below(group.members.size()));
    if (kind != 1 || group.members.empty()) join(group);
  }

 private:
  std::uint32_t below(std::size_t bound) { return random_() % bound; }

  void join(Group& group) {
    Member& member = group.members.emplace_back();
    member.id = "m" + std::to_string(100 + joined_++);
    member.subscription = below(group.subscriptions.size());
    const std::uint32_t host = below(hosts_);
    member.host = "/" + std::to_string(std::min(host, below(hosts_ + 2)));
    if (racks_ > 0 && below(10) != 0) member.rack = rack_name(below(racks_));
  }

  std::mt19937 random_;
  std::uint32_t racks_ = 0;
  std::uint32_t hosts_ = 1;
  std::uint32_t joined_ = 0;
};

TEST_F(Spread, SharesEveryTopicWhileMembersJoinOneByOne) {
  Group group = group_on({24, 24, 96}, "a");
  run(spread, group);
  for (std::uint32_t members = 2; members <= 30; ++members) {
    group.members.push_back({.id = "n" + std::to_string(100 + members), .host = "a"});
    const std::size_t moved = run(spread, group);
    if (members <= 4) {
      EXPECT_EQ(moved, 144 / members);
    }
    for (const Counts& of : {counts(group), counts(group, 0, 24), counts(group, 48)}) {
      EXPECT_LE(width(of), 1U) << members;
    }
  }
}

TEST_F(Spread, BalancesThroughAChainOfMoves) {
  Group group = group_on({4, 5}, "aaa");
  group.subscriptions = {{0}, {0, 1}, {1}};
  for (std::uint32_t m = 0; m < 3; ++m) group.members[m].subscription = m;
  group.current = {0, 0, 0, 0, 1, 1, 1, 2, 2};
  EXPECT_EQ(run(spread, group), 2U);
  EXPECT_EQ(counts(group), (Counts{3, 3, 3}));
}

TEST_F(Spread, UsesAllHostsWhenMembersOutnumberPartitions) {
  Group group = group_on({6}, "aaaaaaaabbcc");
  run(spread, group);
  EXPECT_EQ(by_host(group, counts(group)), (Counts{2, 2, 2}));
}

TEST_F(Spread, SpreadsEachTopicOverHosts) {
  Group group = group_on({4, 4}, "aaaabbbb");
  group.current = {0, 1, 2, 3, 4, 5, 6, 7};
  EXPECT_EQ(run(spread, group), 4U);
  EXPECT_EQ(by_host(group, counts(group, 0, 4)), (Counts{2, 2}));
}

TEST_F(Spread, IgnoresRacksUnlessTheOptionIsSet) {
  Group group = group_on({2}, "aaaa");
  group.racks = {{2}, {3}};
  for (std::uint32_t m = 0; m < 4; ++m) group.members[m].rack = rack_name(m);
  group.current = {0, 1};
  EXPECT_EQ(run(spread, group), 0U);
  run(rack_aware, group);
  EXPECT_EQ(group.current, (Owners{2, 3}));
}

TEST_F(Spread, AssignsNothingWithoutMembersOrPartitions) {
  EXPECT_EQ(spread.assign(group_on({2}, "")), Owners(2, MUSTER_NONE));
  EXPECT_EQ(spread.assign(group_on({}, "ab")), Owners());
}

TEST_F(Spread, EqualsTheExactSolverInEveryCriterion) {
  for (std::uint32_t seed = 0; seed < 500 && !HasFailure(); ++seed) {
    RandomGroups random(seed);
    Group group = random.start(0, 0, seed % 50 == 0 ? 40 : 0);
    for (int step = 0; step < 4; ++step, random.change(group)) {
      SCOPED_TRACE("seed " + std::to_string(seed) + ", step " + std::to_string(step));
      const Group before = group;
      run(spread, group);
      SpreadModel model(before, false);
      EXPECT_EQ(model.score(group.current), model.optimum());
    }
  }
}

// The search for members works on words of 64, which small groups do not fill.
TEST_F(Spread, EqualsTheExactSolverWithManyMembers) {
  for (std::uint32_t seed = 0; seed < 8; ++seed) {
    SCOPED_TRACE(seed);
    RandomGroups random(seed);
    Group group = random.start(0, 0);
    for (std::uint32_t& size : group.topics) size *= 4;
    group.racks.clear();
    const std::size_t kinds = group.members.size();
    while (group.members.size() < 140) {
      group.members.push_back(group.members[group.members.size() % kinds]);
      group.members.back().id = "n" + std::to_string(1000 + group.members.size());
    }
    for (int step = 0; step < 2; ++step, random.change(group)) {
      group.current.resize(group.partition_count(), MUSTER_NONE);
      const Group before = group;
      run(spread, group);
      SpreadModel model(before, false);
      EXPECT_EQ(model.score(group.current), model.optimum());
    }
  }
}

// Prints the gaps that docs/decisions/spread.md states.
TEST_F(Spread, WithRacksIsExactInBalanceAndCloseInLocalityAndMoves) {
  Score ours{};
  Score best{};
  for (std::uint32_t seed = 0; seed < 300 && !HasFailure(); ++seed) {
    RandomGroups random(seed);
    const std::uint32_t racks = 3 + (seed % 3);
    const std::uint32_t replicas = 1 + (seed / 3 % 2);
    Group group = random.start(racks, replicas);
    for (int step = 0; step < 3; ++step, random.change(group)) {
      SCOPED_TRACE("seed " + std::to_string(seed) + ", step " + std::to_string(step));
      const Group before = group;
      const auto moved = static_cast<std::int64_t>(run(rack_aware, group));
      SpreadModel model(before, true);
      const Score score = model.score(group.current);
      const Score optimum = model.optimum();
      const std::size_t exact = replicas == 1 || racks == 3 ? moves : misplaced;
      // A score also counts the partitions that had no owner.
      ours[moves] -= score[moves] - moved;
      best[moves] -= score[moves] - moved;
      for (std::size_t i = 0; i < criteria; ++i) {
        if (i < exact) {
          EXPECT_EQ(score[i], optimum[i]) << "criterion " << i;
        }
        ours[i] += score[i];
        best[i] += optimum[i];
      }
    }
  }
  std::cout << "outside their racks: " << ours[misplaced] << " for " << best[misplaced]
            << ", moves: " << ours[moves] << " for " << best[moves] << '\n';
  EXPECT_LE(ours[misplaced], best[misplaced] * 101 / 100);
  EXPECT_LE(ours[moves], best[moves] * 105 / 100);
}

TEST_F(Spread, StaysBalancedThroughARollingRestartOfALargeGroup) {
  Group group = homogeneous_group(600, 50, 70);
  for (std::uint32_t m = 0; m < 600; ++m) group.members[m].host = "/" + std::to_string(m % 60);
  run(spread, group);
  for (std::uint32_t i = 0; i < 5; ++i) {
    const Member restarted{.id = "n" + std::to_string(i), .host = group.members[0].host};
    remove_member(group, 0);
    EXPECT_LE(run(spread, group), 5U);
    group.members.push_back(restarted);
    EXPECT_LE(run(spread, group), 9U);
    EXPECT_LE(width(counts(group)), 1U);
    EXPECT_LE(width(by_host(group, counts(group))), 1U);
    EXPECT_LE(width(by_host(group, counts(group, 0, 70))), 1U);
  }
}

}  // namespace
}  // namespace muster::assignors
