// The format of the hosts' group, and the leader's decisions.
#include <gmock/gmock.h>

#include <algorithm>
#include <bit>
#include <random>

#include <muster/abi/shared_store.h>

#include "hosts/leader.hpp"
#include "released_messages.hpp"

namespace muster::kafka_store::leader_test {
namespace {

using protocol::as_bytes;
using protocol::as_text;
using ::testing::ElementsAre;
using ::testing::Key;
using Members = std::map<std::string, std::optional<MemberMetadata>>;
using Owners = std::vector<std::string>;

const MemberMetadata sample_metadata{
    {"a", "h:1", 1, "n=3", std::string("\0\xff", 2)}, 3, Standing::current, 5, 300, {0, 2}};
const MemberAssignment sample_table{.table = {0,
                                              {{"a", "h:1", 0, "n=3", "x"},
                                               {"b", "h:2", 1, "n=3", "y"},
                                               {"c", "h:3", 0, "n=3", "x"}},
                                              {2, 0, MUSTER_NO_OWNER}},
                                    .member_ids = {"m1", "m2", "m3"}};

TEST(HostsFormat, ReleasedBytesAreReadAndWritten) {
  EXPECT_EQ(decode_metadata(as_bytes(testing::released_metadata)), sample_metadata);
  EXPECT_EQ(as_text(encode_metadata(sample_metadata)), testing::released_metadata);
  EXPECT_EQ(decode_assignment(as_bytes(testing::released_table)), sample_table);
  EXPECT_EQ(as_text(encode_assignment(sample_table)), testing::released_table);
  const MemberAssignment refusal{"no", "a"};
  EXPECT_EQ(decode_assignment(as_bytes(testing::released_refusal)), refusal);
  EXPECT_EQ(as_text(encode_assignment(refusal)), testing::released_refusal);
}

TEST(HostsFormat, FieldsOfALaterVersionAreSkipped) {
  std::string metadata = std::string(testing::released_metadata) + "more";
  metadata[1] = 2;
  EXPECT_EQ(decode_metadata(as_bytes(metadata)), sample_metadata);

  std::string table = std::string(testing::released_table) + "more";
  table[1] = 2;
  const std::size_t entry = table.find('\x0c');
  table.insert(entry + 12, "new");
  table[entry] += 3;
  EXPECT_EQ(decode_assignment(as_bytes(table)), sample_table);
}

TEST(HostsFormat, TruncatedMessagesAndIndexesOutOfRangeAreRejected) {
  for (std::size_t size = 0; size < testing::released_metadata.size(); ++size) {
    EXPECT_FALSE(decode_metadata(as_bytes(testing::released_metadata.substr(0, size)))) << size;
  }
  for (std::size_t size = 0; size < testing::released_table.size(); ++size) {
    EXPECT_FALSE(decode_assignment(as_bytes(testing::released_table.substr(0, size)))) << size;
  }
  MemberMetadata metadata = sample_metadata;
  metadata.owned.push_back(3);
  EXPECT_FALSE(decode_metadata(encode_metadata(metadata)));
  for (const std::int32_t owner : {-2, 3}) {
    MemberAssignment assignment = sample_table;
    assignment.table.owners[0] = owner;
    EXPECT_FALSE(decode_assignment(encode_assignment(assignment)));
  }
}

// Hosts whose member id is their id, and which remember their tables as members do.
struct Deployment {
  std::uint32_t shards = 10;
  Members members{};
  std::uint32_t generation = 0;
  std::map<std::string, MemberAssignment> refusals{};

  MemberMetadata& add(const std::string& id) {
    return members[id].emplace(MemberMetadata{{id, id + ":1", 0, "a=1\nb=2\n"}, shards});
  }

  Owners rebalance() {
    ++generation;
    LeaderDecision decision = decide_generation(members);
    refusals = std::move(decision.refusals);
    Table& table = decision.admitted.table;
    table.generation = generation;
    for (const std::string& id : decision.admitted.member_ids) adopt_table(*members.at(id), table);
    Owners owners;
    owners.reserve(table.owners.size());
    for (const std::int32_t owner : table.owners) {
      owners.push_back(owner < 0 ? "" : table.hosts.at(static_cast<std::size_t>(owner)).id);
    }
    return owners;
  }

  Owners start(std::initializer_list<const char*> ids) {
    for (const char* const id : ids) add(id);
    return rebalance();
  }

  [[nodiscard]] std::vector<std::string> takers() const {
    std::vector<std::string> staying;
    std::vector<std::string> all;
    for (const auto& [id, member] : members) {
      all.push_back(id);
      if (member->host.flags != MUSTER_PEER_LEAVING) staying.push_back(id);
    }
    return staying.empty() ? all : staying;
  }
};

// Tries every choice of the hosts that get one shard more.
std::size_t most_that_can_stay(const Owners& before, const std::vector<std::string>& takers) {
  std::size_t most = 0;
  for (unsigned larger = 0; larger < 1U << takers.size(); ++larger) {
    if (static_cast<std::size_t>(std::popcount(larger)) != before.size() % takers.size()) continue;
    std::size_t stay = 0;
    for (std::size_t index = 0; index < takers.size(); ++index) {
      stay += std::min(static_cast<std::size_t>(std::ranges::count(before, takers[index])),
                       before.size() / takers.size() + (larger >> index & 1U));
    }
    most = std::max(most, stay);
  }
  return most;
}

TEST(HostsLeader, EveryTableIsBalancedWithTheFewestMoves) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    Deployment hosts{.shards = 1 + static_cast<std::uint32_t>(random() % 60)};
    Owners before(hosts.shards);
    for (int step = 0; step < 20; ++step) {
      for (auto changes = random() % 4; changes > 0 || hosts.members.empty(); changes /= 2) {
        const std::string id(1, static_cast<char>('a' + random() % 7));
        if (!hosts.members.contains(id)) {
          hosts.add(id);
          std::ranges::replace(before, id, "");
        } else if (random() % 2 == 0) {
          hosts.members.erase(id);
        } else {
          hosts.members[id]->host.flags ^= MUSTER_PEER_LEAVING;
        }
      }
      if (random() % 5 == 0) {  // an outage, after which the group starts again
        for (auto& [id, member] : hosts.members) {
          member->standing = std::min(member->standing, Standing::former);
        }
        hosts.generation = 0;
      }
      const Owners after = hosts.rebalance();
      const std::vector<std::string> takers = hosts.takers();
      std::size_t taken = 0;
      for (const std::string& id : takers) {
        const auto count = static_cast<std::size_t>(std::ranges::count(after, id));
        ASSERT_LE(count - hosts.shards / takers.size(), 1U);
        taken += count;
      }
      ASSERT_EQ(taken, hosts.shards);
      std::size_t stayed = 0;
      for (std::size_t shard = 0; shard < after.size(); ++shard) {
        stayed += before[shard] == after[shard] ? 1U : 0U;
      }
      ASSERT_EQ(stayed, most_that_can_stay(before, takers));
      before = after;
    }
  }
}

TEST(HostsLeader, AHostThatReturnsTakesOnlyItsShareAndPrefersItsEarlierShards) {
  Deployment hosts{.shards = 12};
  const Owners first = hosts.start({"a", "b", "c"});
  MemberMetadata paused = *hosts.members.extract("a").mapped();
  hosts.rebalance();
  paused.standing = Standing::former;
  paused.generation = 99;  // from before the group started again
  hosts.members["a"] = paused;
  EXPECT_EQ(hosts.rebalance(), first);
}

constexpr std::uint32_t unlinked = MUSTER_PEER_LEAVING | MUSTER_PEER_UNLINKED;

TEST(HostsLeader, AHostWithoutLinksGetsNoShardUnlessItIsAlone) {
  Deployment hosts;
  for (const char* const id : {"a", "b"}) hosts.add(id).host.flags = unlinked;
  EXPECT_EQ(hosts.rebalance(), Owners(10, ""));
  hosts.members.erase("b");
  EXPECT_EQ(hosts.rebalance(), Owners(10, "a"));
  hosts.add("c").host.flags = unlinked;
  for (const std::uint32_t flags : {unlinked, 0U, MUSTER_PEER_LEAVING}) {
    hosts.members["a"]->host.flags = flags;
    EXPECT_EQ(hosts.rebalance(), Owners(10, "a")) << flags;
  }
  hosts.members["c"]->host.flags = 0;
  EXPECT_EQ(hosts.rebalance(), Owners(10, "c"));
}

TEST(HostsLeader, ARollingRestartMovesEachShardAwayAndBack) {
  for (const auto& [count, shards] : {std::pair{2, 2U}, {3, 12U}, {3, 50U}, {5, 50U}, {7, 50U}}) {
    SCOPED_TRACE(::testing::Message() << count << " hosts, " << shards << " shards");
    Deployment hosts{.shards = shards};
    for (int host = 0; host < count; ++host) hosts.add("old" + std::to_string(host));
    Owners owners = hosts.rebalance();
    std::vector<int> moves(shards);
    const auto rebalance = [&] {
      const Owners before = std::exchange(owners, hosts.rebalance());
      for (std::size_t shard = 0; shard < shards; ++shard)
        moves[shard] += before[shard] != owners[shard] ? 1 : 0;
    };
    for (int host = 0; host < count; ++host) {
      hosts.members.erase("old" + std::to_string(host));
      rebalance();
      MemberMetadata& restarted = hosts.add("new" + std::to_string(host));
      for (const std::uint32_t flags : {unlinked, 0U}) {
        restarted.host.flags = flags;
        rebalance();
      }
    }
    EXPECT_LE(std::ranges::max(moves), shards % static_cast<std::uint32_t>(count) == 0 ? 2 : 3);
  }
}

TEST(HostsLeader, NewcomersWithOtherRequirementsAreRefusedHoweverManyTheyAre) {
  for (const Standing standing : {Standing::current, Standing::former}) {
    Deployment hosts;
    const Owners before = hosts.start({"m"});
    hosts.members["m"]->standing = standing;
    for (const char* const id : {"a", "z"}) hosts.add(id).host.requirements = "a=1\nb=3\n";
    EXPECT_EQ(hosts.rebalance(), before);
    ASSERT_THAT(hosts.refusals, ElementsAre(Key("a"), Key("z")));
    EXPECT_EQ(hosts.refusals["a"],
              (MemberAssignment{"this host has b=3, but the running host m:1 has b=2; all hosts of "
                                "a deployment must agree on this",
                                "m"}));
  }
}

TEST(HostsLeader, AHostFromBeforeAChangeOfRequirementsDoesNotDisplaceTheRunningOnes) {
  Deployment hosts;
  const Owners before = hosts.start({"m"});
  MemberMetadata& paused = hosts.add("a");
  paused.host.requirements = "a=1\n";
  paused.standing = Standing::former;
  paused.owned = {0, 1, 2};
  EXPECT_EQ(hosts.rebalance(), before);
  EXPECT_THAT(hosts.refusals["a"].refusal,
              ::testing::StartsWith("this host lacks b=2, but the running host m:1 has b=2"));
}

TEST(HostsLeader, TheMajorityDecidesAmongHostsThatStartTogether) {
  Deployment hosts;
  hosts.add("a").shards = 7;
  EXPECT_EQ(hosts.start({"b", "c"}).size(), 10U);
  ASSERT_THAT(hosts.refusals, ElementsAre(Key("a")));
  EXPECT_THAT(hosts.refusals["a"].refusal,
              ::testing::StartsWith("this host has 7 shards, but the running host b:1 has 10"));
}

TEST(HostsLeader, ASecondHostAtAnAddressAndAnUnreadableMemberMoveNoShard) {
  Deployment hosts;
  const Owners before = hosts.start({"m", "n"});
  hosts.add("a").host.address = "n:1";
  hosts.members["b"] = std::nullopt;
  EXPECT_EQ(hosts.rebalance(), before);
  ASSERT_THAT(hosts.refusals, ElementsAre(Key("a"), Key("b")));
  EXPECT_EQ(hosts.refusals["a"].conflicts_with, "n");
}

}  // namespace
}  // namespace muster::kafka_store::leader_test
