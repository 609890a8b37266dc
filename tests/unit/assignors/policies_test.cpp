// The assignors weighted, failover and lag-aware by rate: examples, random groups and a queueing
// model.
#include <muster/testing/assignor_rig.hpp>
#include <muster/testing/partition_view_builder.hpp>

#include <fnmatch.h>

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <numeric>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "plugin_library.hpp"

namespace muster::assignors::policies_test {

using Counts = std::vector<std::uint32_t>;  // by member
using Loads = std::vector<muster_load>;

// A group that keeps its assignment from run to run. Member ids are single letters.
struct LiveGroup {
  LiveGroup(const std::string& assignor, std::uint32_t partitions, std::string_view ids)
      : rig(&load_plugin(assignor, MUSTER_IFACE_PARTITION_ASSIGNOR)), topics{{"t", partitions}} {
    for (const char id : ids) join(id);
    if (assignor == "lag-aware") set("lag.aware.balance", "rate");
  }

  testing::ViewMember& join(char id) {
    return members[id] = {.id = {id}, .topics = {"t"}, .client_id = {id}};
  }
  // Returns why the assignor refuses the value, if it does.
  std::string set(const std::string& option, const std::string& value) {
    rig.options.set("consumer.assignor." + option, value, "g");
    return rig.validate_options("g");
  }

  Counts assign() {
    testing::PartitionViewBuilder builder;
    for (const auto& [name, partitions] : topics)
      builder.topic(name, partitions).loads(name, loads);
    for (const auto& [id, member] : members) builder.member(member);
    auto view = builder.id("g").build();
    owners.resize(view.topic_first[view.topic_count], '-');
    Counts current(owners.size(), MUSTER_NONE);
    for (std::size_t p = 0; p < owners.size(); ++p) {
      if (members.contains(owners[p])) current[p] = builder.member_index({owners[p]});
    }
    view.current_owner = current.data();
    const auto result = rig.assign(view);
    EXPECT_EQ(result.problem, "");
    EXPECT_EQ(rig.assign(view).owner, result.owner);
    moves = testing::moved(view, result);
    Counts counts(members.size());
    for (std::size_t p = 0; p < owners.size(); ++p) {
      ++counts.at(result.owner[p]);
      owners[p] = *view.member_ids[result.owner[p]].data;
    }
    return counts;
  }

  testing::AssignorRig rig;
  std::map<std::string, std::uint32_t> topics;
  std::map<char, testing::ViewMember> members;
  Loads loads;         // of each topic
  std::string owners;  // by partition
  std::uint32_t moves = 0;
};

TEST(Weighted, FollowsTheWeightsWithTheFewestMoves) {
  LiveGroup group("weighted", 12, "abc");
  EXPECT_EQ(group.assign(), (Counts{4, 4, 4}));
  group.rig.options.set("group.consumer.assignor.weighted.weights", "a=4");
  EXPECT_EQ(group.assign(), (Counts{8, 2, 2}));
  EXPECT_EQ(group.moves, 4U);
  group.set("weighted.weights", "a = 1.5, b:0.5");
  EXPECT_EQ(group.assign(), (Counts{6, 2, 4}));
  EXPECT_EQ(group.moves, 2U);
}

TEST(Weighted, UsesMembersOfWeightZeroOnlyAsALastResort) {
  LiveGroup group("weighted", 6, "abc");
  group.set("weighted.weights", "*=0,c=1");
  EXPECT_EQ(group.assign(), (Counts{0, 0, 6}));
  group.members.erase('c');
  EXPECT_EQ(group.assign(), (Counts{3, 3}));
}

TEST(Weighted, GivesANewMemberAPartOfEachTopic) {
  LiveGroup group("weighted", 4, "");
  group.topics["u"] = 4;
  for (const char id : {'a', 'b'}) {
    group.join(id).topics = {"t", "u"};
    group.assign();
  }
  EXPECT_EQ(group.owners, "aabbaabb");
}

TEST(Weighted, RefusesMalformedEntries) {
  LiveGroup group("weighted", 1, "a");
  EXPECT_EQ(group.set("weighted.weights", "a=1,b"),
            "consumer.assignor.weighted.weights: entry 'b' must have the form PATTERN=WEIGHT");
  for (const char* bad : {"=1", "a=", "a=x", "a=1x", "a=-1", "a=nan", "a=inf", "a=1e7", "a=1e-9",
                          "a=1,a=2", "a=1;b=2"}) {
    EXPECT_NE(group.set("weighted.weights", bad), "") << bad;
  }
}

std::string random_text(std::mt19937& random, std::string_view alphabet) {
  std::string text(1 + random() % 7, ' ');
  for (char& letter : text) letter = alphabet[random() % alphabet.size()];
  return text;
}

TEST(Weighted, AssignsWithAnyRandomTextThatItAccepts) {
  std::mt19937 random(1);
  LiveGroup group("weighted", 3, "ab");
  int accepted = 0;
  for (int round = 0; round < 10000; ++round) {
    if (!group.set("weighted.weights", random_text(random, "a*==:, 019.e-/\xff")).empty()) continue;
    ++accepted;
    group.assign();
  }
  EXPECT_GT(accepted, 100);
}

TEST(MemberPatterns, PreferExactNamesAndMatchHostsOnlyWithASlash) {
  LiveGroup group("weighted", 10, "abcd");
  group.members['a'].instance = "big-1";
  group.members['b'].instance = "big-2";
  group.members['c'].client_host = "/10.0.0.7";
  group.members['d'].client_host = "/10.1.0.7";
  group.set("weighted.weights", "*7=9,big-*=3,a=9,big-1=4,/10.0.*=2,b*=9");
  EXPECT_EQ(group.assign(), (Counts{4, 3, 2, 1}));
}

TEST(MemberPatterns, AgreeWithFnmatch) {
  std::mt19937 random(1);
  LiveGroup group("failover", 1, "ab");
  for (int round = 0; round < 1000; ++round) {
    const std::string pattern = random_text(random, "xy*");
    const std::string name = group.members['b'].client_id = random_text(random, "xy");
    group.set("failover.order", pattern + ",a");
    ASSERT_EQ(group.assign()[1] == 1, fnmatch(pattern.c_str(), name.c_str(), 0) == 0)
        << pattern << ' ' << name;
  }
}

TEST(Failover, FailsOverInOrderAndBackUnlessDisabled) {
  for (const bool failback : {true, false}) {
    LiveGroup group("failover", 4, "abc");
    group.set("failover.order", "c,b");
    group.set("failover.failback", failback ? "true" : "false");
    group.owners = "aabc";
    EXPECT_EQ(group.assign(), (Counts{0, 0, 4}));
    group.members.erase('c');
    EXPECT_EQ(group.assign(), (Counts{0, 4}));
    group.join('c');
    group.topics["t"] = 5;
    group.assign();
    EXPECT_EQ(group.owners, failback ? "ccccc" : "bbbbb");
  }
}

TEST(Failover, KeepsOneActiveMemberAmongEqualsUnlessTheySpread) {
  LiveGroup group("failover", 4, "bc");
  group.set("failover.order", "*,c");
  group.assign();
  group.join('a');
  EXPECT_EQ(group.assign(), (Counts{0, 4, 0}));
  group.set("failover.spread", "true");
  EXPECT_EQ(group.assign(), (Counts{2, 2, 0}));
}

TEST(Failover, RefusesMalformedEntries) {
  LiveGroup group("failover", 1, "a");
  EXPECT_EQ(group.set("failover.order", "a,b,a"),
            "consumer.assignor.failover.order: entry 'a' is listed twice");
  EXPECT_NE(group.set("failover.order", "a=1"), "");
}

// Lets a member join, leave or resubscribe. Member `a` keeps all three topics in the view.
void change_at_random(LiveGroup& group, std::mt19937& random) {
  group.topics = {{"t", 9}, {"u", 9}, {"v", 9}};
  group.join('a').topics = {"t", "u", "v"};
  const auto id = static_cast<char>('b' + random() % 7);
  auto& topics = group.join(id).topics = {"t", "u", "v"};
  std::erase_if(topics, [&](const std::string&) { return random() % 3 == 0; });
  if (random() % 4 == 0) group.members.erase(id);
}

// Calls `check(owner, other)` for every subscriber of every partition of such a group.
void each_alternative(const LiveGroup& group, const auto& check) {
  for (std::size_t p = 0; p < group.owners.size(); ++p) {
    for (const auto& [id, member] : group.members) {
      if (std::ranges::count(member.topics, std::string{"tuv"[p / 9]}) != 0)
        check(group.owners[p], id);
    }
  }
}

TEST(Weighted, LeavesNoImprovingMoveInRandomGroups) {
  std::mt19937 random(1);
  LiveGroup group("weighted", 0, "");
  EXPECT_EQ(group.assign(), Counts{});
  group.set("weighted.weights", "b=2,c=3,d=4,e=5,f=6,g=7,h=8");
  for (int round = 0; round < 300; ++round) {
    change_at_random(group, random);
    group.assign();
    each_alternative(group, [&](char owner, char other) {
      EXPECT_LE((2 * std::ranges::count(group.owners, owner) - 1) * (other - 'a' + 1),
                (2 * std::ranges::count(group.owners, other) + 1) * (owner - 'a' + 1));
    });
    group.assign();
    ASSERT_EQ(group.moves, 0U);
  }
}

TEST(Failover, GivesEachTopicToItsBestSubscriberInRandomGroups) {
  std::mt19937 random(1);
  LiveGroup group("failover", 0, "");
  EXPECT_EQ(group.assign(), Counts{});
  group.set("failover.order", "h,g,f,e,d,c,b");
  for (int round = 0; round < 300; ++round) {
    change_at_random(group, random);
    group.assign();
    each_alternative(group, [](char owner, char other) { EXPECT_GE(owner, other); });
  }
}

TEST(LagAwareByRate, KeepsItsBudgetAndSettlesInRandomGroups) {
  std::mt19937 random(1);
  LiveGroup group("lag-aware", 0, "");
  EXPECT_EQ(group.assign(), Counts{});
  group.set("lag.aware.max.moves", "3");
  group.loads.resize(9);
  for (int round = 0; round < 200; ++round) {
    change_at_random(group, random);
    Counts counts = group.assign();
    for (muster_load& load : group.loads) load = {0, 1 << random() % 16, std::exp2(random() % 10)};
    int runs = 0;
    do {
      const bool has_new_member = std::ranges::min(counts) == 0;
      counts = group.assign();
      ASSERT_TRUE(has_new_member || group.moves <= 3);
      ASSERT_LT(++runs, 20);
    } while (group.moves != 0);
  }
}

TEST(LagAwareByRate, GivesNewMembersTheirShareAtOnce) {
  for (const double rate : {-1.0, 0.0, 500.0, HUGE_VAL, std::nan("")}) {
    LiveGroup group("lag-aware", 120, "abc");
    group.loads.assign(120, {rate > 0 ? 0 : -1, std::numeric_limits<std::int64_t>::max(), rate});
    EXPECT_EQ(group.assign(), Counts(3, 40));
    group.join('d');
    EXPECT_EQ(group.assign(), Counts(4, 30));
    EXPECT_EQ(group.moves, 30U);
  }
}

TEST(LagAwareByRate, MovesNothingWhileMeasurementsAreMissing) {
  LiveGroup group("lag-aware", 8, "ab");
  group.owners = "abbbbbbb";
  EXPECT_EQ(group.assign(), (Counts{1, 7}));
  group.loads.assign(8, {0, 0, 100});
  group.loads[0].produce_rate = -1;
  EXPECT_EQ(group.assign(), (Counts{1, 7}));
  group.loads[0].produce_rate = 100;
  EXPECT_EQ(group.assign(), (Counts{4, 4}));
}

TEST(LagAwareByRate, SeparatesBacklogsWithoutTraffic) {
  LiveGroup group("lag-aware", 4, "ab");
  group.owners = "aabb";
  group.loads = {{0, 5000, 0}, {0, 5000, 0}, {9000, 9000, 0}, {-1, 9000, 0}};
  group.assign();
  EXPECT_NE(group.owners[0], group.owners[1]);
}

TEST(LagAwareByRate, SwapsForALaggingMemberIfNoSingleMoveHelps) {
  LiveGroup group("lag-aware", 4, "ab");
  group.owners = "aabb";
  group.loads = {{0, 0, 500}, {0, 0, 500}, {0, 0, 300}, {0, 0, 300}};
  group.assign();
  EXPECT_EQ(group.moves, 0U);
  group.loads[0].end_offset = group.loads[1].end_offset = 5000;
  EXPECT_EQ(group.assign(), (Counts{2, 2}));
  EXPECT_NE(group.owners[0], group.owners[1]);
}

// Six consumers read 36 partitions with Zipf-like rates, in steps of a second.
// They commit about every 5 s. Measured rates are up to 15% off, and a move pauses a partition 3 s.
class QueueModel {
 public:
  QueueModel(const std::string& assignor, std::uint32_t seed)
      : group_(assignor, 36, "abcdef"),
        random_(seed),
        partitions_(36),
        capacity_(seed % 2 == 0 ? 100 : 10000) {
    group_.assign();
    group_.loads.resize(36);
  }

  // Draws new rates that overload one of the current owners by at least 20%.
  void skew(double utilization = 0.8) {
    std::vector<double> shares(36);
    for (int rank = 0; rank < 36; ++rank) shares[rank] = 1.0 / (rank + 3);
    const double scale =
        utilization * 6 * capacity_ / std::accumulate(shares.begin(), shares.end(), 0.0);
    for (double highest = 0; highest < 1.2 * capacity_;) {
      std::ranges::shuffle(shares, random_);
      std::map<char, double> rates;
      for (std::size_t p = 0; p < 36; ++p) {
        partitions_[p].rate = shares[p] * scale;
        highest = std::max(highest, rates[group_.owners[p]] += partitions_[p].rate);
      }
    }
  }

  // Returns the number of moves.
  std::uint32_t run(int seconds) {
    std::uint32_t moves = 0;
    for (int second = 1; second <= seconds; ++second) {
      ++now_;
      for (char member = 'a'; member <= 'f'; ++member) advance(member);
      if (second % 10 == 0) moves += reassign();
    }
    return moves;
  }
  bool caught_up() const {
    return std::ranges::all_of(partitions_,
                               [](const Partition& p) { return p.end - p.position < p.rate; });
  }
  double worst_lag() const { return worst_lag_; }

 private:
  struct Partition {
    double rate = 0, end = 0, position = 0, committed = 0;
    int paused_until = 0;
  };

  double noise(double size) { return std::uniform_real_distribution(1 - size, 1 + size)(random_); }

  void advance(char member) {
    const bool commits = now_ >= next_commit_[member];
    if (commits) next_commit_[member] = now_ + 4 + static_cast<int>(random_() % 3);
    double lag = 0;
    for (std::size_t p = 0; p < 36; ++p) {
      if (group_.owners[p] != member) continue;
      partitions_[p].end += partitions_[p].rate * noise(0.5);
      lag += partitions_[p].end - partitions_[p].position;
    }
    worst_lag_ = std::max(worst_lag_, lag);
    for (std::size_t p = 0; p < 36; ++p) {
      Partition& partition = partitions_[p];
      if (group_.owners[p] != member || now_ <= partition.paused_until) continue;
      partition.position += (partition.end - partition.position) * std::min(1.0, capacity_ / lag);
      if (commits) partition.committed = partition.position;
    }
  }

  std::uint32_t reassign() {
    std::ranges::transform(partitions_, group_.loads.begin(), [&](const Partition& partition) {
      return muster_load{std::llround(partition.committed), std::llround(partition.end),
                         partition.rate * noise(0.15)};
    });
    const std::string before = group_.owners;
    group_.assign();
    for (std::size_t p = 0; p < 36; ++p) {
      if (group_.owners[p] != before[p]) partitions_[p].paused_until = now_ + 3;
    }
    return group_.moves;
  }

  LiveGroup group_;
  std::mt19937 random_;
  std::vector<Partition> partitions_;
  std::map<char, int> next_commit_;
  double capacity_;
  double worst_lag_ = 0;  // of any member so far
  int now_ = 0;
};

TEST(LagAwareByRate, HalvesTheWorstLagOfUniformAndThenMovesNothing) {
  for (std::uint32_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    QueueModel uniform("uniform", seed);
    uniform.skew();
    uniform.run(300);
    QueueModel model("lag-aware", seed);
    for (int change = 0; change < 2; ++change) {
      model.skew();
      // An overload of a few percent takes minutes to show as lag.
      std::uint32_t moves = model.run(300);
      for (int minute = 5; minute < 20 && !model.caught_up(); ++minute) moves += model.run(60);
      EXPECT_LE(moves, 24U);
      EXPECT_EQ(model.run(600), 0U);
      EXPECT_LT(model.worst_lag(), uniform.worst_lag() / 2);
    }
  }
}

TEST(LagAwareByRate, RarelyMovesPartitionsInAGroupThatCannotKeepUp) {
  for (std::uint32_t seed = 1; seed <= 6; ++seed) {
    QueueModel model("lag-aware", seed);
    model.skew(1.3);
    model.run(300);
    EXPECT_LE(model.run(600), 30U) << seed;  // the budget would allow 600
  }
}

}  // namespace muster::assignors::policies_test
