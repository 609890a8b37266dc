// Drains of a group in which many members have equal subscriptions.
#include <common/steering/steerable.hpp>

#include <gmock/gmock.h>

namespace muster::groups::drains_test {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// 100 members read "a" and "b", and the member "z" reads "a".
class TwoSubscriptions : public Steerable {
 public:
  TwoSubscriptions() {
    for (int i = 100; i < 200; ++i) members_[std::to_string(i)] = &both_;
    members_["z"] = &one_;
  }
  Steering drain_all_but_z(bool force) const {
    Steering steering;
    auto& drain = steering.drains.emplace_back();
    drain.pattern = "1*";
    drain.force = force;
    for (const auto& [id, topics] : members_) {
      if (id != "z") drain.member_ids.push_back(id);
    }
    return steering;
  }

  std::vector<SteeredMember> steered_members() const override {
    std::vector<SteeredMember> out;
    out.reserve(members_.size());
    for (const auto& [id, topics] : members_) out.push_back({id, {}});
    return out;
  }
  SubscriptionKey subscription_of(std::string_view member) const override {
    return {members_.at(std::string(member)), {}};
  }
  std::vector<std::string_view> topics_of(std::string_view member) const override {
    ++reads;
    const TopicNames& names = *members_.at(std::string(member));
    return {names.begin(), names.end()};
  }
  std::vector<NamedPartition> held_by(std::string_view) const override { return {}; }
  std::vector<NamedPartition> unassigned() const override { return {}; }
  void remove_member(std::string_view) override {}
  void log_expulsion(std::string_view, std::string_view) const override {}
  void note_removal(std::string_view, std::string_view) const override {}
  void republish_target() override {}

  mutable int reads = 0;

 private:
  TopicNames both_{"a", "b"};
  TopicNames one_{"a"};
  std::map<std::string, const TopicNames*> members_;
};

TEST(EqualSubscriptions, AreReadOnceForTheGroupsTopics) {
  const TwoSubscriptions group;
  EXPECT_THAT(topics_of_all(group), ElementsAre("a", "b"));
  EXPECT_EQ(group.reads, 2);
}

TEST(EqualSubscriptions, AreSparedTogether) {
  const TwoSubscriptions group;
  const Drained drained = find_drained(group.drain_all_but_z(false), group);
  ASSERT_EQ(drained.spared.size(), 100U);
  EXPECT_THAT(*drained.spared.at("100"), ElementsAre("b"));
  EXPECT_EQ(drained.spared.at("100"), drained.spared.at("199"));
  EXPECT_THAT(drained.unread_topics, IsEmpty());
  EXPECT_EQ(group.reads, 3);
}

TEST(EqualSubscriptions, LeaveTheirTopicsUnreadInAForcedDrain) {
  const TwoSubscriptions group;
  const Drained drained = find_drained(group.drain_all_but_z(true), group);
  EXPECT_EQ(drained.omitted.size(), 100U);
  EXPECT_THAT(drained.unread_topics, ElementsAre("b"));
  EXPECT_EQ(group.reads, 2);
}

}  // namespace muster::groups::drains_test
