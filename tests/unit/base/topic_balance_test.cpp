// When an assignment counts as piling a topic onto few members, and how topics are listed.
#include <base/topic_balance.hpp>

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::base::topic_balance_test {
namespace {

struct Load {
  double produce_rate;
};

// Each character of `owners` is a partition's member, or '-'.
std::vector<Holding> holdings(std::string_view owners) {
  std::vector<Holding> all;
  for (std::uint32_t unit = 0; unit < owners.size(); ++unit) {
    if (owners[unit] != '-') all.emplace_back(unit, owners[unit] - 'a');
  }
  return all;
}

std::string warning(std::int32_t subscribers, std::string_view before, std::string_view after,
                    const std::vector<Load>& loads = {}) {
  return piling_warning(balances_of({{"t", static_cast<std::int32_t>(after.size()), subscribers}},
                                    loads, holdings(before), holdings(after)),
                        false);
}

TEST(TopicBalance, APiledTopicComesFirstEvenIfTheSumOfRatesImproves) {
  std::vector<Load> loads{{100}, {100}, {20}};
  loads.resize(12, {1});
  const TopicBalances found = balances_of({{"clicks", 3, 3}, {"orders", 9, 3}}, loads,
                                          holdings("abcaaabbbccc"), holdings("abcccccccccc"));
  EXPECT_EQ(piling_warning(found, false),
            "the assignment piles topic 'orders' onto few members: one of 3 gets 9 of its 9 "
            "partitions (before: 3)");
  ASSERT_EQ(found.worst.size(), 2U);
  EXPECT_EQ(per_member_text(found.worst[0]), "0 to 9 (before: 3)");
  EXPECT_EQ(peak_text(found.worst[0].rate_percent, "%"), "100% (before: 33%)");
  EXPECT_EQ(peak_text(found.worst[1].rate_percent, "%"), "45% (before: 45%)");
}

TEST(TopicBalance, WhatCannotBeHelpedOrIsNoWorseIsNotPiled) {
  EXPECT_EQ(warning(3, "a", "b"), "");
  EXPECT_EQ(warning(3, "ab", "aa"), "");
  EXPECT_EQ(warning(1, "aaabbb", "aaaaaa"), "");
  EXPECT_EQ(warning(2, "aaabbbccc", "aaabbbaab"), "");
  EXPECT_EQ(warning(3, "aaaaaa", "bbbbbb"), "");
  EXPECT_EQ(warning(3, "aaabbbccc", "aaaabbbcc"), "");
  EXPECT_EQ(warning(2, "aaaaaabbbbbb", "aaaaaaaabbbb"), "");
  EXPECT_EQ(warning(2, "aabb", "----"), "");
  EXPECT_EQ(warning(0, "aabb", "----"), "");
  EXPECT_NE(warning(2, "aaaaaabbbbbb", "aaaaaaaaabbb"), "");
  EXPECT_NE(warning(2, "----", "aaaa"), "");
}

TEST(TopicBalance, UnevenCountsAreRightOnlyIfTheyEvenOutTheRate) {
  EXPECT_EQ(warning(2, "aaabbb", "abbbbb", {{90}, {2}, {2}, {2}, {2}, {2}}), "");
  EXPECT_NE(warning(2, "aaabbb", "abbbbb", {{90}, {2}, {2}, {2}, {2}, {-1}}), "");
  EXPECT_NE(warning(2, "aaabbb", "abbbbb", {{0}, {0}, {0}, {0}, {0}, {1}}), "");
  EXPECT_NE(warning(2, "aaabbb", "abbbbb", std::vector<Load>(6, {0})), "");
}

TEST(TopicBalance, EvenCountsArePiledIfTheRateIsBeyondDoubt) {
  EXPECT_EQ(warning(2, "abab", "aabb", {{900}, {900}, {0}, {0}}),
            "the assignment piles topic 't' onto few members: one of 2 gets 100% (before: 50%) of "
            "its rate");
  EXPECT_EQ(warning(2, "abab", "aabb", {{2}, {2}, {0}, {0}}), "");
}

TEST(TopicBalance, MembersThatShareAllPartitionsAreNotPiled) {
  const std::vector<Holding> all{{0, 0}, {0, 1}, {1, 0}, {1, 1}, {2, 0}, {2, 1}, {3, 0}, {3, 1}};
  const TopicBalances found =
      balances_of({{"t", 4, 2}}, std::vector<Load>(4, {10}), holdings("aabb"), all);
  EXPECT_EQ(found.piled, 0);
  EXPECT_EQ(found.worst.at(0).rate_percent.after, 50);
}

TEST(TopicBalance, OnlyTheWorstOfThousandsAreListed) {
  std::vector<TopicBalance> topics;
  std::string before;
  std::string after;
  for (int topic = 0; topic < 3000; ++topic) {
    topics.push_back({std::to_string(topic), 4, 2});
    before += "aabb";
    after += topic >= 2850 ? "aaaa" : "aabb";
  }
  const TopicBalances found =
      balances_of(std::move(topics), std::vector<Load>(), holdings(before), holdings(after));
  EXPECT_EQ(found.count, 3000);
  EXPECT_EQ(found.worst.size(), TopicBalances::max_listed);
  EXPECT_EQ(piling_warning(found, true),
            "the assignment piles sub-topology '2850' onto few members: one of 2 gets 4 of its 4 "
            "tasks (before: 2), and it piles 149 more");
}

}  // namespace
}  // namespace muster::base::topic_balance_test
