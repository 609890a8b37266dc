// The container of a group's members and targets.
#include <gtest/gtest.h>

#include <map>
#include <random>

#include <common/roster.hpp>

namespace muster::groups::roster_test {

using Model = std::map<std::string, std::string>;

template <class View>
void expect_same(const View& view, const Model& model, const std::string& id) {
  std::vector<Model::value_type> listed;
  listed.reserve(view.size());
  for (const auto& [key, value] : view) listed.emplace_back(key, value);
  EXPECT_TRUE(std::ranges::equal(listed, model));
  EXPECT_EQ(view.size(), model.size());
  EXPECT_EQ(view.find(id) != view.end(), model.contains(id));
  EXPECT_EQ(std::ranges::distance(view.begin(), view.lower_bound(id)),
            std::distance(model.begin(), model.lower_bound(id)));
}

TEST(Roster, AgreesWithTwoOrderedMaps) {
  std::mt19937 random(1);
  Roster<std::string, std::string> roster;
  Model members;
  Model targets;
  for (int step = 1; step < 2'000 && !HasFailure(); ++step) {
    const std::string id = std::to_string(random() % 32);
    switch (random() % 4) {
      case 0: EXPECT_EQ(roster.member(id) += "x", members[id] += "x"); break;
      case 1: roster.put_target(id, targets[id] = std::to_string(step)); break;
      case 2:
        roster.drop_member(id);
        members.erase(id);
        break;
      default: roster.drop_target(id); targets.erase(id);
    }
    expect_same(roster.members(), members, id);
    expect_same(roster.targets(), targets, id);
    EXPECT_EQ(roster.find_member(id) != nullptr, members.contains(id));
    EXPECT_EQ(roster.target_of(id), targets.contains(id) ? targets.at(id) : "");
  }
}

}  // namespace muster::groups::roster_test
