// The fixtures that break a promise of a share assignor, run by a shard, and as the SDK's rig sees
// them: what README.md here says of each.
#include "unit/runtime/share_rig.hpp"

#include <muster/testing/share_assignor_rig.hpp>
#include <muster/testing/share_view_builder.hpp>

#include "running_fixture.hpp"

namespace muster::testing {
namespace shares_test {

// "m" subscribes one topic, "n" another, too; of that one partition is not initialized.
ShareViewBuilder& two_members(ShareViewBuilder& group) {
  group.topic("a", 2).topic("b", 3, {1});
  group.member({.id = "m", .topics = {"a"}}).member({.id = "n", .topics = {"a", "b"}});
  return group;
}

std::string fault_of(const std::string& fixture) {
  ShareViewBuilder group;
  ShareRig rig(two_members(group).build());
  return fault_of(fixture, rig);
}

std::string problem_of(const std::string& fixture) {
  ShareViewBuilder group;
  const muster_export& exported = export_of_fixture(fixture);
  const muster_plugin plugin{sizeof plugin, MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR, 1, "org.x", "1",
                             "MIT",         &exported};
  return ShareAssignorRig(&plugin).assign(two_members(group).build()).problem;
}

TEST(BadShareAssignor, WhatDoesNotExistIsRefused) {
  EXPECT_EQ(fault_of("shares_partition_out_of_range"),
            "the assignment contains a partition that does not exist");
  EXPECT_EQ(fault_of("shares_range_overflows"),
            "the assignment contains a partition that does not exist");
  EXPECT_EQ(fault_of("shares_member_out_of_range"), "a-0 was assigned to member 2 of 2");
}

TEST(BadShareAssignor, APartitionIsSharedByMembersThatSubscribeItOnceEach) {
  EXPECT_EQ(fault_of("shares_twice"), "a-0 was assigned to 'm' twice");
  EXPECT_EQ(fault_of("shares_to_non_subscriber"),
            "b-2 was assigned to 'm', which does not subscribe to it");
}

TEST(BadShareAssignor, AllThatIsAssignableAndNothingElseIsGiven) {
  EXPECT_EQ(fault_of("shares_incomplete"), "a-0 has subscribers but no member");
  EXPECT_EQ(fault_of("shares_not_assignable"), "b-1 was assigned but is not assignable");
}

TEST(BadShareAssignor, FailingAndThrowingSayWhy) {
  EXPECT_EQ(fault_of("shares_fails"), "no shares today");
  EXPECT_EQ(fault_of("shares_throws"), "an exception crossed the plugin ABI: thrown by shares");
}

TEST(ShareAssignorRig, SeesEachBrokenPromise) {
  EXPECT_EQ(problem_of("shares_partition_out_of_range"), "partition 5 does not exist");
  EXPECT_EQ(problem_of("shares_range_overflows"), "partition 4294967295 does not exist");
  EXPECT_EQ(problem_of("shares_member_out_of_range"),
            "partition 0 is assigned to an unknown member");
  EXPECT_EQ(problem_of("shares_twice"), "partition 0 is assigned to one member twice");
  EXPECT_EQ(problem_of("shares_to_non_subscriber"), "partition 4 is assigned to a non-subscriber");
  EXPECT_EQ(problem_of("shares_incomplete"), "partition 0 has no member");
  EXPECT_EQ(problem_of("shares_not_assignable"), "partition 3 is not assignable");
  EXPECT_EQ(problem_of("shares_fails"), "failed with code 2: no shares today");
}

}  // namespace shares_test
}  // namespace muster::testing
