// The rules of `lag-aware` by progress, on scripted offsets. tests/unit/offline simulates its
// waits.
#include <muster/testing/assignor_rig.hpp>
#include <muster/testing/partition_view_builder.hpp>

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "plugin_library.hpp"

namespace muster::assignors::lag_aware_test {

// Members have single letters as ids. Each serves its partitions in proportion to their lag, and
// commits just before every run.
struct ScriptedGroup {
  struct Partition {
    std::string topic;
    char owner = '-';
    double rate = 10;
    double cost = 1;
    bool is_blocked = false;
    bool is_paused = false;
    std::string rack = {};
    double end = 0;
    double committed = 0;
    double commit_rate = -1;
    std::int64_t advanced_ms = 0;
  };

  std::string shared_client_id;
  std::map<char, std::string> hosts;

  explicit ScriptedGroup(std::string_view ids) {
    for (const char id : ids) speeds[id] = 100;
  }

  // `owners` has a letter for each partition.
  void topic(const std::string& name, std::string_view owners, double rate = 10, double cost = 1) {
    for (const char owner : owners) partitions.push_back({name, owner, rate, cost});
  }
  void set(const std::string& option, const std::string& value) {
    rig.options.set("consumer.assignor." + option, value, "g");
  }
  [[nodiscard]] std::ptrdiff_t count(char member, std::string_view topic = {}) const {
    return std::ranges::count_if(partitions, [&](const Partition& one) {
      return one.owner == member && (topic.empty() || one.topic == topic);
    });
  }
  [[nodiscard]] std::ptrdiff_t remote() const {
    return std::ranges::count_if(
        partitions, [&](const Partition& one) { return racks.at(one.owner) != one.rack; });
  }

  // Returns the number of moves.
  std::uint32_t run(int seconds) {
    std::uint32_t moves = 0;
    for (; seconds > 0; seconds -= 10) {
      work();
      moves += assign();
    }
    return moves;
  }

  void work() {
    now_ms += 10'000;
    std::map<char, double> waiting;
    const auto open = [](const Partition& one) {
      return one.is_blocked || one.is_paused ? 0 : one.end - one.committed;
    };
    for (Partition& one : partitions) {
      one.end += 10 * one.rate;
      waiting[one.owner] += open(one) * one.cost;
    }
    for (Partition& one : partitions) {
      const double speed = speeds.contains(one.owner) ? speeds[one.owner] : 0;
      const double done = open(one) * std::min(1.0, 10 * speed / (waiting[one.owner] + 1e-9));
      one.committed += done;
      one.commit_rate = done / 10;
      if (done > 0) one.advanced_ms = now_ms;
    }
  }

  std::uint32_t assign() {
    std::map<std::string, std::vector<muster_load>> loads;
    std::map<std::string, std::vector<muster_progress>> progress;
    std::map<std::string, std::vector<std::vector<std::string>>> replicas;
    std::map<char, testing::ViewMember> members;
    for (const Partition& one : partitions) {
      members[one.owner].owns[one.topic].push_back(loads[one.topic].size());
      loads[one.topic].push_back({std::llround(one.committed), std::llround(one.end), one.rate});
      const double age = (one.end - one.committed) / (one.rate + 1e-9);
      progress[one.topic].push_back({std::min(std::llround(1000 * age), now_ms + 0LL),
                                     one.advanced_ms, one.commit_rate,
                                     one.is_paused ? MUSTER_PROGRESS_PAUSED : 0, 0});
      replicas[one.topic].push_back({one.rack});
    }
    testing::PartitionViewBuilder builder;
    std::vector<std::string> names;
    for (const auto& [name, all] : loads) {
      builder.topic(name, all.size(), replicas[name])
          .loads(name, all)
          .progress(name, progress[name]);
      names.push_back(name);
    }
    for (const auto& [id, speed] : speeds) {
      builder.member(
          {.id = {id},
           .topics = names,
           .rack = racks[id],
           .owns = members[id].owns,
           .client_id = shared_client_id.empty() ? std::string("billing-") + id : shared_client_id,
           .client_host = hosts[id]});
    }
    auto view = builder.id("g").memo(memo).build();
    view.now_ms = now_ms;
    const auto result = rig.assign(view);
    EXPECT_EQ(result.problem, "");
    memo = rig.output.memo;
    EXPECT_EQ(rig.assign(view).owner, result.owner);
    EXPECT_TRUE(rig.output.memo == memo);
    for (const auto& [partition, text] : rig.output.reasons) reasons.push_back(text);
    for (std::size_t p = 0; p < partitions.size(); ++p)
      partitions[p].owner = *view.member_ids[result.owner.at(p)].data;
    return testing::moved(view, result);
  }

  testing::AssignorRig rig{&load_plugin("lag-aware", MUSTER_IFACE_PARTITION_ASSIGNOR)};
  std::vector<Partition> partitions;  // by ascending topic
  std::map<char, double> speeds;      // of the members, in cost per second
  std::map<char, std::string> racks;
  std::string memo;
  std::vector<std::string> reasons;
  std::int64_t now_ms = 1'000'000;
};

constexpr std::string_view even = "aaaaaabbbbbbccccccdddddd";

TEST(LagAware, LeavesAnUnevenGroupThatKeepsUp) {
  ScriptedGroup group("ab");
  group.topic("t", "aaaaaaaaab");
  EXPECT_EQ(group.run(600), 0U);
}

TEST(LagAware, AReasonTellsMembersWithOneClientIdApart) {
  for (const auto& [address, name] : std::map<std::string, std::string>{
           {"/10.0.0.8", "rdkafka@10.0.0.8 was "}, {"/10.0.0.7", "rdkafka@10.0.0.7#b was "}}) {
    ScriptedGroup group("abcd");
    group.shared_client_id = "rdkafka";
    group.hosts = {{'a', "/10.0.0.7"}, {'b', address}};
    group.topic("t", even);
    group.run(30);
    group.speeds['b'] = 33;
    group.run(120);
    EXPECT_EQ(group.reasons.at(0).substr(0, name.size()), name);
  }
}

TEST(LagAware, SizesASlowMemberAndSaysWhy) {
  ScriptedGroup group("abcd");
  group.topic("t", even);
  group.run(30);
  group.speeds['b'] = 33;
  EXPECT_LE(group.run(120), 4U);
  EXPECT_LE(group.count('b'), 3);
  EXPECT_EQ(group.reasons.at(0), "billing-b was 14 s behind, at about 40% of the others' speed");
  EXPECT_EQ(group.run(3600), 0U);
}

TEST(LagAware, ActsOnProgressWithoutAMemo) {
  ScriptedGroup group("abcd");
  group.topic("t", even);
  group.speeds['b'] = 33;
  for (int run = 0; run < 10; ++run) group.work();
  group.set("lag.aware.max.moves", "2");
  EXPECT_EQ(group.assign(), 2U);
  EXPECT_EQ(group.count('b'), 4);
}

TEST(LagAware, LeavesAMemberThatCatchesUpAfterAPause) {
  ScriptedGroup group("abcd");
  group.topic("t", even, 14);
  group.run(30);
  group.speeds['b'] = 0;
  group.run(60);
  group.speeds['b'] = 100;
  EXPECT_EQ(group.run(600), 0U);
}

TEST(LagAware, RelievesASlowMemberWhileTheOthersCatchUpAfterAStop) {
  ScriptedGroup group("abcd");
  group.topic("t", even);
  group.run(30);
  for (auto& [id, speed] : group.speeds) speed = 0;
  EXPECT_EQ(group.run(300), 0U);
  for (auto& [id, speed] : group.speeds) speed = id == 'b' ? 33 : 100;
  group.run(60);
  EXPECT_LE(group.count('b'), 3);
}

TEST(LagAware, MakesNoMoveThatWouldOverloadTheReceiverAsMuch) {
  ScriptedGroup group("abc");
  group.topic("t", "abc", 85);
  group.run(60);
  group.speeds['b'] = 45;
  EXPECT_EQ(group.run(120), 0U);
}

TEST(LagAware, TakesAMemoOfAnEarlierFormatForNone) {
  const auto memo_after = [](const auto& edit) {
    ScriptedGroup group("ab");
    group.topic("t", "aabb");
    group.run(60);
    edit(group.memo);
    group.run(10);
    return group.memo;
  };
  const std::string fresh = memo_after([](std::string& memo) { memo.clear(); });
  EXPECT_TRUE(memo_after([](std::string&) {}) != fresh);
  for (const char format : {'\1', '\2'})
    EXPECT_TRUE(memo_after([&](std::string& memo) { memo[0] = format; }) == fresh);
}

TEST(LagAware, GivesASlowMembersOnlyPartitionToAnIdleOne) {
  ScriptedGroup group("abcd");
  group.topic("t", "abc", 60);
  group.run(60);
  group.speeds['b'] = 30;
  EXPECT_EQ(group.run(600), 1U);
  EXPECT_EQ(group.count('d'), 1);
}

TEST(LagAware, IgnoresTheAcceptableLag) {
  ScriptedGroup group("abcd");
  group.topic("t", even);
  group.speeds['b'] = 33;
  group.set("lag.aware.acceptable.lag.ms", "100000");
  EXPECT_EQ(group.run(200), 0U);
  EXPECT_GT(group.run(100), 0U);
}

TEST(LagAware, GivesNoWeightToBlockedOrPausedPartitions) {
  for (bool ScriptedGroup::Partition::* flag :
       {&ScriptedGroup::Partition::is_blocked, &ScriptedGroup::Partition::is_paused}) {
    ScriptedGroup group("abc");
    group.topic("t", "aaaabbbbcccc");
    group.run(30);
    group.partitions[0].*flag = true;
    group.partitions[0].end += 1e6;
    EXPECT_EQ(group.run(300), 0U);
    group.speeds.erase('c');
    group.run(10);
    EXPECT_GE(group.count('a'), 6);
  }
}

TEST(LagAware, TakesTheExpensiveTopicFromAMemberThatHasMostOfIt) {
  ScriptedGroup group("ab");
  group.topic("clicks", "aaaabbbb", 1000, 0.001);
  group.topic("orders", "aaaaaabb", 1, 20);
  EXPECT_LE(group.run(600), 3U);
  EXPECT_LE(group.count('a', "orders"), 4);
  EXPECT_LE(group.count('b', "orders"), 4);
}

TEST(LagAware, SpreadsEachTopicAtJoinsAndLeaves) {
  ScriptedGroup group("ab");
  group.topic("clicks", std::string(12, '-'), 1000, 0.001);
  group.topic("orders", std::string(12, '-'), 1, 1);
  for (const char change : std::string_view("-cdab")) {
    if (change != '-' && group.speeds.erase(change) == 0) group.speeds[change] = 100;
    group.run(60);
    for (const auto& [id, speed] : group.speeds) {
      for (const char* topic : {"clicks", "orders"})
        EXPECT_EQ(group.count(id, topic), 12 / std::ssize(group.speeds)) << change << id << topic;
    }
  }
}

TEST(LagAware, EvensOutManyTopicsOfOnePartition) {
  ScriptedGroup group("abc");
  for (int topic = 100; topic < 220; ++topic) group.topic(std::to_string(topic), "-", topic, 0);
  group.run(10);
  group.speeds['d'] = 100;
  EXPECT_EQ(group.run(10), 30U);
  for (const char id : {'a', 'b', 'c', 'd'}) EXPECT_EQ(group.count(id), 30) << id;
}

TEST(LagAware, GivesAHungMemberNothing) {
  ScriptedGroup group("abcde");
  group.topic("t", "abbbbbbccccccddddddeeeeee");
  group.run(30);
  group.speeds['a'] = 0;
  group.speeds['b'] = 33;
  EXPECT_GT(group.run(120), 0U);
  group.speeds.erase('c');
  group.run(600);
  EXPECT_EQ(group.count('a'), 1);
}

TEST(LagAware, NeitherTakesFromAHungMemberNorGivesItAnythingWithoutAMemo) {
  ScriptedGroup group("abc");
  group.topic("t", "aaaaaabbbbbbcccccc", 5);
  group.run(30);
  group.speeds['a'] = 0;
  group.run(60);
  group.speeds['d'] = 100;
  EXPECT_EQ(group.run(20), 4U);
  EXPECT_EQ(group.count('a'), 6);
  group.memo.clear();
  group.speeds.erase('b');
  group.speeds.erase('c');
  group.run(10);
  EXPECT_EQ(group.count('a'), 6);
}

TEST(LagAware, EmptiesAStalledMemberIfAskedAndLaterTriesItWithOnePartition) {
  ScriptedGroup group("abcd");
  group.topic("t", even);
  group.run(30);
  group.speeds['a'] = 0;
  EXPECT_EQ(group.run(100), 0U);
  group.set("lag.aware.empty.stalled.members", "true");
  EXPECT_EQ(group.run(10), 6U);
  EXPECT_EQ(group.reasons.at(0), "billing-a had committed nothing for 110 s");
  group.run(900);
  EXPECT_EQ(group.count('a'), 0);
  group.speeds['a'] = 100;
  for (auto& partition : group.partitions) partition.rate = 14;
  for (int run = 0; run < 30 && group.count('a') == 0; ++run) group.run(10);
  EXPECT_EQ(group.count('a'), 1);
  group.run(600);
  EXPECT_GE(group.count('a'), 3);
}

TEST(LagAware, EmptiesNobodyWhileMostMembersAreStalled) {
  ScriptedGroup group("abcd");
  group.topic("t", even);
  group.set("lag.aware.empty.stalled.members", "true");
  group.run(30);
  group.speeds['a'] = group.speeds['b'] = group.speeds['c'] = 0;
  EXPECT_EQ(group.run(300), 0U);
}

TEST(LagAware, LetsABadRecordStallOnlyTwoMembers) {
  ScriptedGroup group("abcd");
  group.topic("t", even, 5);
  group.set("lag.aware.empty.stalled.members", "true");
  group.run(30);
  std::string victims;
  for (int run = 0; run < 120; ++run) {
    const char owner = group.partitions[0].owner;
    if (!victims.contains(owner)) victims += owner;
    for (auto& [id, speed] : group.speeds) speed = id == owner ? 0 : 100;
    group.run(10);
  }
  EXPECT_EQ(victims.size(), 2U);
  EXPECT_LE(group.count(victims.back()), 2);
  EXPECT_GT(group.count(victims.front()), 0);
}

TEST(LagAware, KeepsToRacksThroughARollingRestartAndAnOverload) {
  ScriptedGroup group("abcdef");
  group.set("rack.aware", "true");
  group.topic("t", std::string(36, '-'));
  std::mt19937 random(1);
  for (std::size_t p = 0; p < 36; ++p) {
    group.partitions[p].rack = {"xyz"[p % 3]};
    group.partitions[p].rate = 7.0 + static_cast<double>(random() % 6);
  }
  for (char id = 'a'; id < 'm'; ++id) group.racks[id] = {"xyz"[id % 3]};
  group.run(30);
  EXPECT_EQ(group.remote(), 0);
  for (char id = 'a'; id < 'g'; ++id) {
    group.speeds.erase(id);
    group.run(10);
    group.speeds[static_cast<char>(id + 6)] = 100;
    group.run(20);
    EXPECT_LE(group.remote(), 2) << id;
  }
  const auto before = group.remote();
  group.speeds['g'] = 45;
  EXPECT_GE(group.run(600), 2U);
  EXPECT_GE(group.count('j'), 8) << "the other member in its rack is filled first";
  EXPECT_LE(group.remote(), before + 1);
}

// An export carries the memo, so a user can edit it.
TEST(LagAware, SurvivesAnyMemoAndAnyMeasurements) {
  std::mt19937 random(1);
  constexpr double odd[] = {0, 1e-30, 1, 1e6, 1e15};
  ScriptedGroup group("abc");
  group.set("lag.aware.empty.stalled.members", "true");
  group.topic("t", "aabbcc");
  group.topic("u", "abc");
  for (int round = 0; round < 2000; ++round) {
    auto& partition = group.partitions[random() % 9];
    partition.rate = odd[random() % 5] / 1e4;
    if (random() % 9 == 0) partition.committed = odd[random() % 5];
    partition.end = std::max(partition.end, partition.committed);
    group.speeds[static_cast<char>('a' + random() % 4)] = odd[random() % 5];
    if (random() % 9 == 0) group.speeds.erase('d');
    group.run(10);
    for (auto flips = random() % 4; flips > 0; --flips)
      group.memo[random() % group.memo.size()] = static_cast<char>(random());
    if (random() % 20 == 0) group.memo.resize(random() % (group.memo.size() + 9));
  }
}

}  // namespace muster::assignors::lag_aware_test
