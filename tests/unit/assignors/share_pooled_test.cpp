// The share assignor `pooled`: examples, and its limit, coverage, balance and stickiness in random
// groups from fixed seeds.
#include <gmock/gmock.h>

#include <algorithm>
#include <iterator>
#include <random>

#include "share_story.hpp"

namespace muster::assignors::share_pooled_test {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;
using Partition = ShareStory::Partition;

std::unique_ptr<testing::ShareAssignorRig> pooled(std::size_t limit) {
  auto rig = share_assignor("pooled");
  rig->options.set("group.share.assignor.pooled.max.partitions", std::to_string(limit));
  return rig;
}

ShareStory group_of(int members, const std::vector<ShareStory::Topic>& topics) {
  ShareStory group(topics, {});
  std::vector<std::string> names;
  names.reserve(topics.size());
  for (const ShareStory::Topic& topic : topics) names.push_back(topic.name);
  for (int member = 0; member < members; ++member) group.join("m" + std::to_string(member), names);
  return group;
}

// Judges the last result partition by partition, where the assignor works with whole pools.
class Judge {
 public:
  Judge(ShareStory& group, std::size_t limit)
      : group_(group), limit_(limit), readers_(group.sharing()) {
    for (const auto& [id, member] : group.members()) {
      std::set<Partition>& lacked = lacked_[id];
      for (const auto& [partition, count] : readers_) {
        const bool is_subscribed = std::ranges::count(member.topics, partition.first) != 0;
        if (is_subscribed && !group.of(id).contains(partition)) lacked.insert(partition);
      }
    }
  }

  // Returns what is wrong, or nothing.
  std::string verdict() {
    std::map<std::uint32_t, std::set<Partition>> by_count;
    for (const auto& [partition, count] : readers_) by_count[count].insert(partition);
    for (const auto& [count, partitions] : by_count) {
      if (count == 0) return "a partition has no member";
      for (const Partition& other : reach(partitions)) {
        if (readers_.at(other) + 1 < count) return "a partition could pass a member on";
      }
    }
    for (const auto& [id, member] : group_.members()) {
      const std::set<Partition>& own = group_.of(id);
      if (own.size() < limit_ && !lacked_[id].empty()) return id + " could have more";
      if (own.size() <= limit_) continue;
      for (const std::string& other : relieving(id)) {
        if (group_.of(other).size() + 1 < own.size()) return other + " could relieve " + id;
        for (const Partition& partition : group_.of(other)) {
          if (readers_.at(partition) > 1) return id + " exceeds the limit without need";
        }
      }
    }
    return {};
  }

 private:
  // The partitions to which a chain of exchanges can bring a member from one of these.
  std::set<Partition> reach(std::set<Partition> partitions) {
    for (std::size_t known = 0; std::exchange(known, partitions.size()) < partitions.size();) {
      for (const auto& [id, member] : group_.members()) {
        if (!overlap(group_.of(id), partitions)) continue;
        partitions.insert(lacked_[id].begin(), lacked_[id].end());
      }
    }
    return partitions;
  }

  // The member, and those to which a chain of hand-overs can bring a partition from it.
  std::set<std::string> relieving(const std::string& start) {
    std::set<std::string> members{start};
    std::set<Partition> offered = group_.of(start);
    for (std::size_t known = 0; std::exchange(known, members.size()) < members.size();) {
      for (const auto& [id, member] : group_.members()) {
        if (!overlap(lacked_[id], offered)) continue;
        members.insert(id);
        offered.insert(group_.of(id).begin(), group_.of(id).end());
      }
    }
    return members;
  }

  static bool overlap(const std::set<Partition>& some, const std::set<Partition>& others) {
    return std::ranges::any_of(some, [&](const Partition& one) { return others.contains(one); });
  }

  ShareStory& group_;
  std::size_t limit_;
  std::map<Partition, std::uint32_t> readers_;
  std::map<std::string, std::set<Partition>> lacked_;  // by member: subscribed but not assigned
};

TEST(SharePooled, EveryMemberGetsEveryInitializedPartitionThatItSubscribesTo) {
  ShareStory group({{"a", 4}, {"b", 3, {2}}}, {{.id = "both", .topics = {"a", "b"}},
                                               {.id = "one", .topics = {"a"}},
                                               {.id = "none", .topics = {}}});
  ASSERT_EQ(group.assign(*share_assignor("pooled")), "");
  EXPECT_THAT(group.loads(), ElementsAre(0, 4, 6));
}

TEST(SharePooled, AGroupWithoutMembersOrTopicsGetsNothing) {
  for (ShareStory group : {group_of(0, {{"t", 3}}), group_of(2, {})}) {
    ASSERT_EQ(group.assign(*pooled(2)), "");
    EXPECT_THAT(group.sharing(), IsEmpty());
  }
}

TEST(SharePooled, TenThousandMembersGet32PartitionsEachByDefault) {
  testing::ShareViewBuilder builder;
  builder.topic("t", 100);
  for (int member = 0; member < 10'000; ++member) builder.member({std::to_string(member), {"t"}});
  const auto& view = builder.build();
  const testing::SharesAssigned assigned = share_assignor("pooled")->assign(view);
  ASSERT_EQ(assigned.problem, "");
  EXPECT_THAT(assigned.members, Each(::testing::SizeIs(3200)));
  EXPECT_EQ(testing::spread(view, assigned), 0U);
}

TEST(SharePooled, AGroupsOwnLimitOverridesTheHosts) {
  const auto rig = pooled(2);
  rig->options.set("share.assignor.pooled.max.partitions", "3", "own");
  for (const auto& [id, limit] : {std::pair("own", 3U), std::pair("other", 2U)}) {
    testing::ShareViewBuilder builder;
    builder.id(id).topic("t", 4).member({"a", {"t"}}).member({"b", {"t"}});
    EXPECT_EQ(rig->assign(builder.build()).of(0).size(), limit) << id;
  }
}

TEST(SharePooled, TooFewMembersExceedTheLimitEvenly) {
  ShareStory group = group_of(3, {{"t", 10}});
  ASSERT_EQ(group.assign(*pooled(2)), "");
  EXPECT_THAT(group.loads(), ElementsAre(3, 3, 4));
  EXPECT_THAT(group.sharing(), Each(Pair(::testing::_, 1)));
}

TEST(SharePooled, ANewGroupsMembersGetAPartOfEachTopic) {
  ShareStory group = group_of(4, {{"a", 16}, {"b", 16}});
  ASSERT_EQ(group.assign(*pooled(8)), "");
  for (const auto& [id, member] : group.members()) EXPECT_EQ(member.owns.size(), 2U) << id;
}

TEST(SharePooled, AJoinTakesOnlyWhatExceedsTheLimit) {
  for (const std::uint32_t limit : {1U, 3U, 8U, 23U, 30U}) {
    const auto rig = pooled(limit);
    ShareStory group = group_of(1, {{"a", 17}, {"b", 7}});
    ASSERT_EQ(group.assign(*rig), "");
    for (std::uint32_t members = 2; members <= 40; ++members) {
      const std::uint32_t before = std::max(24U, (members - 1) * std::min(limit, 24U));
      const std::uint32_t after = std::max(24U, members * std::min(limit, 24U));
      group.join("new" + std::to_string(members), {"a", "b"});
      ASSERT_EQ(group.assign(*rig), "");
      ASSERT_EQ(group.moved(), before + group.loads().front() - after)
          << "limit " << limit << ", " << members << " members";
    }
  }
}

TEST(SharePooled, ALeaveMovesAtMostWhatTheMemberHad) {
  for (const std::uint32_t limit : {1U, 3U, 8U, 23U, 30U}) {
    const auto rig = pooled(limit);
    ShareStory group = group_of(40, {{"a", 17}, {"b", 7}});
    ASSERT_EQ(group.assign(*rig), "");
    for (int member = 1; member < 40; ++member) {
      const std::string id = "m" + std::to_string(member * 7 % 40);
      const bool is_short_handed = (group.members().size() - 1) * limit <= 24;
      const std::size_t had = group.of(id).size();
      group.leave(id);
      ASSERT_EQ(group.assign(*rig), "");
      ASSERT_LE(group.moved(), is_short_handed && had > limit ? 0 : had) << "limit " << limit;
    }
  }
}

TEST(SharePooled, AGrowingTopicMovesOnlyWhatItsNewPartitionsGet) {
  const auto rig = pooled(4);
  ShareStory group = group_of(30, {{"t", 10}});
  ASSERT_EQ(group.assign(*rig), "");
  group.topics().front().partitions = 12;
  ASSERT_EQ(group.assign(*rig), "");
  EXPECT_THAT(group.sharing(), Each(Pair(::testing::_, 10)));
  EXPECT_EQ(group.moved(), 20U);
}

class RandomGroup {
 public:
  explicit RandomGroup(std::uint32_t seed) : random_(seed), is_mixed_(below(4) != 0) {
    for (std::uint32_t topics = 1 + below(4); topics > 0; --topics) add_topic();
    for (std::uint32_t members = below(14); members > 0; --members) join();
  }

  ShareStory& group() { return group_; }
  std::uint32_t below(std::size_t bound) { return static_cast<std::uint32_t>(random_() % bound); }

  void change() {
    if (group_.members().empty()) return join();
    if (group_.topics().empty()) return add_topic();
    ShareStory::Topic& topic = group_.topics()[below(group_.topics().size())];
    const std::string id =
        std::next(group_.members().begin(), below(group_.members().size()))->first;
    switch (below(8)) {
      case 0: topic.partitions += 1 + below(4); break;
      case 1: topic.uninitialized = {below(topic.partitions)}; break;
      case 2: add_topic(); break;
      case 3: delete_topic(std::string(topic.name)); break;
      case 4: group_.member(id).topics = subscription(); break;
      case 5: group_.member(id).owns[topic.name] = {below(topic.partitions)}; break;
      case 6: group_.leave(id); break;
      default: join();
    }
  }

 private:
  std::vector<std::string> subscription() {
    std::vector<std::string> names;
    for (const ShareStory::Topic& topic : group_.topics()) {
      if (!is_mixed_ || below(2) == 0) names.push_back(topic.name);
    }
    return names;
  }
  void join() { group_.join("m" + std::to_string(below(1000)), subscription()); }
  void add_topic() {
    const std::string name = "t" + std::to_string(topics_made_++);
    group_.add({name, 1 + below(8)});
    for (const auto& [id, member] : group_.members()) {
      if (!is_mixed_ || below(2) == 0) group_.member(id).topics.push_back(name);
    }
  }
  void delete_topic(const std::string& name) {
    std::erase_if(group_.topics(), [&](const auto& topic) { return topic.name == name; });
    for (const auto& [id, member] : group_.members()) std::erase(group_.member(id).topics, name);
  }

  std::mt19937 random_;
  bool is_mixed_;
  int topics_made_ = 0;
  ShareStory group_;
};

TEST(SharePooled, EveryResultIsBalancedWithinTheLimitAndASecondRunMovesNothing) {
  for (std::uint32_t seed = 0; seed < 300; ++seed) {
    RandomGroup random(seed);
    ShareStory& group = random.group();
    std::size_t limit = 1 + random.below(8);
    for (int step = 0; step < 10; ++step) {
      SCOPED_TRACE("seed " + std::to_string(seed) + ", step " + std::to_string(step));
      if (random.below(8) == 0) limit = 1 + random.below(12);
      const auto rig = pooled(limit);
      ASSERT_EQ(group.assign(*rig), "");
      ASSERT_EQ(Judge(group, limit).verdict(), "");
      ASSERT_EQ(group.assign(*rig), "");
      ASSERT_EQ(group.moved(), 0U);
      random.change();
    }
  }
}

}  // namespace muster::assignors::share_pooled_test
