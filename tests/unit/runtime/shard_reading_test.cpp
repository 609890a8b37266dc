// What a shard tells of its groups to who is no client.
#include "unit/runtime/runtime_rig.hpp"

namespace muster::testing {
namespace {

using host::GroupCounts;
using host::GroupReading;

class GroupReadings : public ::testing::Test {
 protected:
  std::optional<GroupReading> read(const std::string& group) {
    std::optional<GroupReading> out;
    bool told = false;
    rig.shard().visit([&](host::Life* life) {
      if (life != nullptr) out = host::read_group_of(*life, group, true);
      told = true;
    });
    EXPECT_TRUE(told);
    return out;
  }
  GroupCounts count() {
    GroupCounts out;
    rig.shard().visit([&](host::Life* life) {
      out = life != nullptr ? host::count_groups_of(*life) : GroupCounts();
    });
    return out;
  }
  void own(const std::string& group, const std::string& state) {
    ASSERT_EQ(rig.ask("record own 1\nrecord state " + state + "\nrespond ok", group), "ok");
  }
  RuntimeRig rig;
};

TEST_F(GroupReadings, AGroupIsReadAsItsOwnerListsAndReportsIt) {
  rig.open();
  own("g", "Fine");
  const auto reading = read("g");
  ASSERT_TRUE(reading);
  EXPECT_EQ(reading->owner, "a");
  EXPECT_EQ(reading->type, "script");
  EXPECT_EQ(reading->protocol_type, "scripted");
  EXPECT_EQ(reading->state, "Fine");
  EXPECT_EQ(reading->report, R"({"of":"g"})");
}

TEST_F(GroupReadings, OfAnIdThatNobodyOwnsNothingIsTold) {
  rig.open();
  EXPECT_FALSE(read("g"));
}

TEST_F(GroupReadings, AShardThatDoesNotServeTellsNothing) {
  EXPECT_FALSE(read("g"));
  EXPECT_TRUE(count().empty());
}

TEST_F(GroupReadings, GroupsAreCountedByTypeAndState) {
  rig.open();
  own("g", "Fine");
  own("h", "Fine");
  own("i", "Ill");
  EXPECT_EQ(count(), (GroupCounts{{{"script", "Fine"}, 2}, {{"script", "Ill"}, 1}}));
}

TEST_F(GroupReadings, AnOwnerThatFailsIsLeftOut) {
  rig.open();
  own("g", "throws");
  own("h", "fails");
  EXPECT_EQ(count(), (GroupCounts{{{"script", "fails"}, 1}}));
  EXPECT_EQ(read("h")->report, "");
}

}  // namespace
}  // namespace muster::testing
