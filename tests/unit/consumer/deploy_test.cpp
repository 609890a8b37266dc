// Rolling deploys: classic members that are spared, and newcomers that succeed a leaver.
#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "classic_rig.hpp"

namespace muster::consumer {
namespace deploy_test {

constexpr std::int16_t must_rejoin = 27;
constexpr std::int64_t wait_ms = 30'000;

// It is not sticky: each run deals the partitions out by the members' order.
std::vector<std::uint32_t> in_turn(const muster_partition_assignor_view& view) {
  std::vector<std::uint32_t> owners(view.topic_first[view.topic_count]);
  for (std::uint32_t p = 0; p < owners.size(); ++p) owners[p] = p % view.member_count;
  return owners;
}

// A group with eager classic members, or with KIP-848 members, that reads 12 partitions.
class Deploy : public ::testing::TestWithParam<bool> {
 protected:
  struct Client {
    std::int32_t epoch = 0;
    std::string owned = {};
    int rejoins = 0;
  };

  Deploy() {
    rig.set("group.consumer.assignor.classic.enable", "true");
    rig.set("group.coordinator.timing", "kafka");  // so that no join waits for a release
    rig.open();
    rig.topic("foo", 12);
    // Without the classic plugin, only a KIP-848 member can create the group.
    rig.beat(joins("first", {"foo"}));
    add("a");
    rig.beat(leaves("first"));
    for (const char* id : {"b", "c", "d"}) add(id);
    settle();
  }

  static bool is_classic() { return GetParam(); }
  void finish_runs() {
    for (; !rig.runs.empty(); ++runs) rig.finish(assign);
  }
  void rejoin(const std::string& id, const Lines& topics = {"foo"}) {
    Client& client = clients[id];
    Join join = join_of(id).with_topics(topics).with_protocols({"roundrobin"});
    join.session_timeout_ms = join.rebalance_timeout_ms = 1'800'000;
    std::string response = rig.send_join(join);
    finish_runs();
    if (response.empty()) response = rig.joined();
    ASSERT_TRUE(response.starts_with(id + " at ")) << response;
    client.epoch = std::stoi(response.substr(id.size() + 4));
    const std::string synced =
        rig.sync(Of(id, client.epoch).with_protocol("consumer", "roundrobin"));
    client.owned = synced.starts_with("foo:") ? synced.substr(0, synced.find(' ')) : "";
    ++client.rejoins;
  }
  void send(const std::string& id, const Beat& beat) {
    std::optional<Answer> response = rig.send(beat);
    for (; !response; ++runs) response = rig.finish(assign).back();
    ASSERT_EQ(response->error, 0);
    clients[id].epoch = response->epoch;
    clients[id].owned = response->assignment.value_or(clients[id].owned);
  }
  void add(const std::string& id, const Lines& topics = {"foo"}) {
    pass(1000);
    is_classic() ? rejoin(id, topics) : send(id, joins(id, topics));
  }
  void remove(const std::string& id) {
    pass(1000);
    is_classic() ? void(rig.leave({{id}})) : void(rig.beat(leaves(id)));
    clients.erase(id);
    finish_runs();
  }
  void beat(const std::string& id) {
    const Client& client = clients.at(id);
    if (!is_classic()) return send(id, beats(id, client.epoch).owns(client.owned));
    const std::int16_t error = rig.beat_of({id, client.epoch});
    finish_runs();
    if (error == must_rejoin) return rejoin(id);
    EXPECT_EQ(error, 0);
  }
  void pass(std::int64_t ms) {
    rig.pass(ms);
    finish_runs();
  }
  void settle(std::int64_t ms = 4000) {
    for (; ms > 0; ms -= 1000) {
      pass(1000);
      for (const auto& entry : clients) beat(entry.first);
    }
    EXPECT_EQ(rig.state(), "Stable");
  }
  // The first step of a deploy is an ordinary rebalance.
  void begin_deploy() {
    rig.set("consumer.successor.wait.ms", std::to_string(wait_ms), "g");
    add("e");
    settle();
    EXPECT_NE(clients["e"].owned, "");
    remove("a");
    settle();
    runs = 0;
    for (auto& entry : clients) entry.second.rejoins = 0;
  }

  ClassicRig rig{Door::linked, false};
  Assign assign = in_turn;
  std::map<std::string, Client> clients;
  int runs = 0;
};
INSTANTIATE_TEST_SUITE_P(Protocols, Deploy, ::testing::Bool(),
                         [](const auto& one) { return one.param ? "classic" : "consumer"; });

TEST_P(Deploy, ANewcomerInheritsTheLeaversPartitionsUnderAnAssignorThatIsNotSticky) {
  begin_deploy();
  for (const auto& [leaver, newcomer] : {std::pair{"c", "0"}, {"b", "z"}, {"d", "1"}}) {
    auto expected = clients;
    add(newcomer);
    settle();
    EXPECT_EQ(clients[newcomer].owned, "");
    remove(leaver);
    settle();
    expected[newcomer] = expected[leaver];
    for (const auto& [id, client] : clients) EXPECT_EQ(client.owned, expected[id].owned) << id;
  }
  EXPECT_EQ(runs, 0);
  EXPECT_EQ(clients["e"].rejoins, 0);
  rig.reload();
  settle();
  EXPECT_EQ(runs, 0);
}

TEST_P(Deploy, WithoutTheConfigNobodyWaits) {
  begin_deploy();
  rig.set("consumer.successor.wait.ms", "0", "g");
  add("f");
  settle();
  EXPECT_NE(clients["f"].owned, "");
}

TEST_P(Deploy, AScaleOutIsNotDelayedOnceTheDeployIsOver) {
  begin_deploy();
  settle(120'000);
  add("f");
  settle();
  EXPECT_NE(clients["f"].owned, "");
}

TEST_P(Deploy, AfterAWaitInVainNobodyWaits) {
  begin_deploy();
  add("f");
  settle(wait_ms - 2000);
  EXPECT_EQ(clients["f"].owned, "");
  settle(6000);
  EXPECT_NE(clients["f"].owned, "");
  add("g");
  settle();
  EXPECT_NE(clients["g"].owned, "");
}

TEST_P(Deploy, MoreNewcomersThanAQuarterAllGetAShare) {
  begin_deploy();
  add("f");
  add("g");
  settle();
  EXPECT_NE(clients["f"].owned, "");
  EXPECT_NE(clients["g"].owned, "");
}

TEST_P(Deploy, ANewcomerWithOtherTopicsDoesNotWait) {
  rig.topic("bar", 1);
  begin_deploy();
  add("f", {"bar", "foo"});
  EXPECT_EQ(runs, 1);
}

TEST_P(Deploy, AHostThatTakesOverLeavesNoMemberIdle) {
  begin_deploy();
  add("f");
  rig.reload();
  settle();
  EXPECT_NE(clients["f"].owned, "");
}

TEST_P(Deploy, ANewcomerThatDiesWhileItWaitsDisturbsNobody) {
  begin_deploy();
  add("0");
  remove("0");
  settle(wait_ms + 2000);
  EXPECT_EQ(runs, 0);
  EXPECT_EQ(clients["e"].rejoins, 0);
}

TEST_P(Deploy, NewPartitionsEndTheWait) {
  begin_deploy();
  add("f");
  rig.topic("foo", 15);
  settle();
  EXPECT_NE(clients["f"].owned, "");
}

class Sparing : public Deploy {
 protected:
  // `a` gives partition 0 to `b`, and nothing else changes.
  void move_one_partition() {
    add("e");
    remove("e");
    settle();
    assign = [](const muster_partition_assignor_view& view) {
      std::vector owners(view.current_owner,
                         view.current_owner + view.topic_first[view.topic_count]);
      owners[0] = 1;
      return owners;
    };
    for (auto& entry : clients) entry.second.rejoins = 0;
    add("e");
  }
};
INSTANTIATE_TEST_SUITE_P(Classic, Sparing, ::testing::Values(true));

TEST_P(Sparing, OnlyTheMembersWhosePartitionsChangeRejoinAndEachOnce) {
  move_one_partition();
  const std::int32_t generation = clients["c"].epoch;
  beat("b");
  EXPECT_EQ(clients["b"].rejoins, 0) << "its new partition is not free yet";
  EXPECT_EQ(rig.state(), "Reconciling");
  settle();
  EXPECT_EQ(clients["a"].owned, "foo:4,8");
  EXPECT_EQ(clients["b"].owned, "foo:0,1,5,9");
  EXPECT_EQ(clients["a"].rejoins, 1);
  EXPECT_EQ(clients["b"].rejoins, 1);
  EXPECT_EQ(clients["c"].rejoins, 0);
  EXPECT_LT(generation, clients["a"].epoch);

  rig.reload();
  settle();
  EXPECT_EQ(clients["c"].rejoins, 0);
  EXPECT_EQ(rig.sync(Of("c", generation).with_protocol("consumer", "roundrobin")), "foo:2,6,10 v3");
}

TEST_P(Sparing, AMemberWithACustomAssignorWaitsUntilAllHaveOneGeneration) {
  move_one_partition();
  settle();
  const Join custom = join_of("x").with_protocols({"mine", "roundrobin"});
  EXPECT_EQ(rig.send_join(custom), "error 14");
  settle(1000);
  EXPECT_EQ(clients["c"].epoch, clients["a"].epoch);
  EXPECT_THAT(rig.send_join(custom),
              ::testing::StartsWith("x at " + std::to_string(clients["c"].epoch)));
}

}  // namespace deploy_test
}  // namespace muster::consumer
