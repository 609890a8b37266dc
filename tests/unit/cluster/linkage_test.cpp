// Hosts that decide from their links which of them should have shards.
#include "service/linkage/linkage.hpp"

#include <gmock/gmock.h>

#include <map>
#include <set>

namespace muster::testing::linkage_test {
namespace {

using host::Linkage;
using ::testing::HasSubstr;

// Each character is a host. Every host sees the others' flags one step late.
class Linking : public ::testing::Test {
 protected:
  void start(std::string_view ids) {
    for (const char id : ids) hosts[id];
  }
  void cut(char from, std::string_view others) {
    for (const char to : others) broken.insert({{from, to}, {to, from}});
  }
  // Returns the members after that time.
  std::string after(std::int64_t ms) {
    for (; ms > 0; ms -= 50) {
      const auto before = hosts;
      for (auto& [id, linkage] : hosts) linkage.step(table_of(id, before), {}, {}, 50);
    }
    std::string members;
    for (const auto& [id, linkage] : hosts) members += linkage.is_unlinked() ? "" : std::string{id};
    return members;
  }

  std::map<char, Linkage> hosts;
  std::set<std::pair<char, char>> broken;  // who cannot dial whom
  bool certificates_differ = false;
  std::string dead;

 private:
  [[nodiscard]] std::vector<host::PeerStatus> table_of(char own,
                                                       const std::map<char, Linkage>& all) const {
    std::vector<host::PeerStatus> table;
    table.reserve(all.size());
    for (const auto& [id, linkage] : all) {
      const bool fails = broken.contains({own, id});
      table.push_back({{id},
                       {id},
                       {},
                       id == own,
                       false,
                       fails ? "refused" : "",
                       linkage.is_unlinked(),
                       fails && certificates_differ,
                       !broken.contains({id, own}),
                       dead.contains(id)});
    }
    return table;
  }
};

TEST_F(Linking, ANewcomerWaitsUntilEveryMemberReachesIt) {
  start("bcd");
  EXPECT_EQ(after(50), "bcd");
  start("a");
  broken = {{'c', 'a'}};
  EXPECT_EQ(after(120'000), "bcd");
  EXPECT_THAT(hosts['a'].problem(),
              HasSubstr("the host at c has no link to it; check this host's peer.advertised"));
  EXPECT_FALSE(hosts['a'].is_foreign());
  broken.clear();
  EXPECT_EQ(after(50), "abcd");
}

TEST_F(Linking, AnIsolatedMemberGivesWayWhateverItsId) {
  for (const auto& [isolated, rest] : {std::pair{'a', "bc"}, {'b', "ac"}, {'c', "ab"}}) {
    hosts.clear();
    start("abc");
    broken.clear();
    EXPECT_EQ(after(100), "abc");
    cut(isolated, rest);
    EXPECT_EQ(after(Linkage::isolation_ms - 100), "abc");
    EXPECT_EQ(after(120'000), rest);
    EXPECT_FALSE(hosts[isolated].is_foreign());
  }
}

TEST_F(Linking, OfTwoMembersWithoutALinkOneGivesWay) {
  start("abc");
  after(50);
  cut('a', "b");
  EXPECT_EQ(after(60'000), "ac");
}

TEST_F(Linking, NobodyGivesWayToADeadHost) {
  start("abc");
  after(50);
  dead = "a";
  broken = {{'b', 'a'}, {'c', 'a'}};
  for (int step = 0; step < 2000; ++step) {
    const Linkage unchanged = hosts['a'];
    ASSERT_EQ(after(50), "abc");
    hosts['a'] = unchanged;
  }
}

TEST_F(Linking, WithoutAnyLinkOneHostServes) {
  start("abc");
  after(50);
  cut('a', "bc");
  cut('b', "c");
  EXPECT_EQ(after(60'000), "a");
}

TEST_F(Linking, HostsOfAnotherDeploymentAreForeignEvenIfTheyAreMore) {
  start("m");
  after(50);
  start("abz");
  cut('m', "abz");
  EXPECT_EQ(after(Linkage::refusal_ms - 100), "m");
  EXPECT_FALSE(hosts['a'].is_foreign());
  after(100);
  EXPECT_TRUE(hosts['a'].is_foreign());

  hosts['b'] = {};
  certificates_differ = true;
  after(50);
  EXPECT_TRUE(hosts['b'].is_foreign());
  EXPECT_FALSE(hosts['m'].is_foreign());
}

}  // namespace
}  // namespace muster::testing::linkage_test
