// The pace of a host whose members heartbeat when they are told to.
#include "runtime/heartbeat_pace.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>

namespace muster::host::heartbeat_pace_test {

constexpr std::int64_t tick_ms = 50;
constexpr std::int64_t most_per_second = 24'000;

struct Group {
  std::string id;
  ShardPace* shard;
  bool flaps = false;
  std::uint32_t longest_ms = 0;  // of its intervals in the last run
};

struct PacedHost {
  // Its members first heartbeat within 5 s.
  Group& add(std::int64_t members) {
    groups.push_back({std::to_string(groups.size()), &shards[groups.size() % shards.size()]});
    for (; members > 0; --members) due[now_ms + added++ % 100 * tick_ms].push_back(&groups.back());
    return groups.back();
  }
  void load_crowd(std::int64_t group_size = 100) {
    pace.expect_members(now_ms, 100'000);
    while (added < 100'000) add(group_size);
  }
  void change(const Group& group) const { group.shard->changed(now_ms, group.id); }
  // Returns the heartbeats per second.
  std::int64_t run(std::int64_t seconds) {
    for (Group& group : groups) group.longest_ms = 0;
    std::int64_t heartbeats = 0;
    for (const std::int64_t end_ms = now_ms + seconds * 1000; now_ms < end_ms; now_ms += tick_ms) {
      for (Group* group : due[now_ms]) {
        if (group->flaps) change(*group);
        const std::uint32_t ms = group->shard->interval_ms(now_ms, {group->id}, 250, 5000);
        group->longest_ms = std::max(group->longest_ms, ms);
        due[now_ms + ms].push_back(group);
        ++heartbeats;
      }
      due.erase(now_ms);
    }
    return heartbeats / seconds;
  }

  HeartbeatPace pace;
  std::vector<ShardPace> shards = std::vector(5, ShardPace(pace));
  std::deque<Group> groups;
  std::map<std::int64_t, std::vector<Group*>> due;
  std::int64_t now_ms = 1'000'000;
  std::int64_t added = 0;
};

TEST(HeartbeatPace, SettlesAtTwentyThousandHeartbeatsASecond) {
  for (const auto& [members, expected_ms] :
       {std::pair{4000, 250U}, {19'000, 1000U}, {100'000, 5000U}}) {
    PacedHost host;
    const Group& group = host.add(members);
    host.run(30);
    EXPECT_LE(host.run(5), 20'000) << members;
    EXPECT_EQ(group.longest_ms, expected_ms) << members;
  }
}

TEST(HeartbeatPace, KeepsItsBudgetFromTheFirstSecondAfterALoad) {
  PacedHost host;
  host.load_crowd();
  for (int second = 0; second < 7; ++second) EXPECT_EQ(host.run(1), 20'000);
}

TEST(HeartbeatPace, AChangedGroupHasTheShortIntervalForAMinute) {
  PacedHost host;
  const Group& group = host.add(200);
  host.load_crowd();
  host.change(group);
  host.run(60);
  EXPECT_EQ(group.longest_ms, 250U);
  EXPECT_EQ(host.groups.back().longest_ms, 5000U);
  host.run(1);
  EXPECT_EQ(group.longest_ms, 5000U);
}

TEST(HeartbeatPace, ChangesOfAllGroupsAddAtMostAFifth) {
  for (const std::int64_t group_size : {10, 100, 100'000}) {
    PacedHost host;
    host.load_crowd(group_size);
    for (Group& group : host.groups) group.flaps = true;
    std::int64_t most = 0;
    for (int round = 0; round < 3; ++round) most = std::max(most, host.run(5));
    EXPECT_LE(most, most_per_second) << group_size;
    EXPECT_GT(most, 20'000) << group_size;
  }
}

TEST(HeartbeatPace, NoIntervalIsShortenedDuringAWaveOfChanges) {
  PacedHost host;
  host.load_crowd();
  for (Group& group : host.groups) group.flaps = true;
  host.run(10);
  EXPECT_EQ(host.run(5), 20'000);
}

TEST(HeartbeatPace, ALargeFlappingGroupDoesNotStarveAnother) {
  PacedHost host;
  Group& flapping = host.add(5000);
  const Group& group = host.add(200);
  host.load_crowd();
  flapping.flaps = true;
  host.run(5);
  host.change(group);
  host.run(5);
  EXPECT_LE(host.run(10), most_per_second);
  EXPECT_EQ(group.longest_ms, 250U);
  EXPECT_LE(flapping.longest_ms, 3000U);
}

TEST(HeartbeatPace, AFreshChangeGoesBeforeManyOlderOnes) {
  PacedHost host;
  Group& group = host.add(200);
  host.load_crowd();
  for (const Group& other : host.groups) host.change(other);
  host.run(8);
  group.flaps = true;
  host.run(5);
  host.run(2);
  EXPECT_EQ(group.longest_ms, 250U);
}

TEST(HeartbeatPace, DelaysAndBoundsHoldForAChangedGroup) {
  HeartbeatPace pace;
  ShardPace shard(pace);
  pace.expect_members(0, 100'000);
  shard.changed(0, "g");
  EXPECT_EQ(shard.interval_ms(0, {"g", false}, 250, 5000), 5000U);
  EXPECT_EQ(shard.interval_ms(0, {"g"}, 1200, 5000), 1200U);
  pace.note_delay(0, 500);
  EXPECT_EQ(shard.interval_ms(0, {"g"}, 250, 5000), 1500U);
  EXPECT_EQ(shard.interval_ms(0, {"g"}, 250, 700), 700U);
}

}  // namespace muster::host::heartbeat_pace_test
