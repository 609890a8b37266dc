// The fixtures that break a promise of a task assignor, run by a shard: what README.md here says of
// each.
#include "unit/runtime/task_rig.hpp"

#include <muster/testing/task_view_builder.hpp>

#include "running_fixture.hpp"

namespace muster::testing {
namespace tasks_test {

// What a shard says of a fixture's run for two members of one process and one of another, the last
// of which cannot run sub-topology "2".
std::string fault_of(const std::string& fixture) {
  TaskViewBuilder group;
  group.stateful("0", 3).stateless("1", 2).stateful("2", 1).configs({.num_warmup_replicas = 2});
  group.member({.id = "a", .process = "p", .cannot_run = {"2"}});
  group.member({.id = "b", .process = "p"}).member({.id = "c", .process = "q"});
  TaskRig rig(group.build());
  return fault_of(fixture, rig);
}

TEST(BadTaskAssignor, WhatDoesNotExistIsRefused) {
  EXPECT_EQ(fault_of("tasks_task_out_of_range"),
            "the assignment contains a task that does not exist");
  EXPECT_EQ(fault_of("tasks_range_overflows"),
            "the assignment contains a task that does not exist");
  EXPECT_EQ(fault_of("tasks_member_out_of_range"), "task 0_0 was assigned to member 3 of 3");
}

TEST(BadTaskAssignor, EachTaskRunsOnceAtOneThatCan) {
  EXPECT_EQ(fault_of("tasks_incomplete"), "task 0_0 has no active member");
  EXPECT_EQ(fault_of("tasks_active_twice"), "task 0_0 was assigned as active to two members");
  EXPECT_EQ(fault_of("tasks_to_who_cannot_run"),
            "task 2_0 was assigned to 'a', which cannot run it");
}

TEST(BadTaskAssignor, AProcessHoldsATaskOnce) {
  EXPECT_EQ(fault_of("tasks_standby_beside_active"), "task 0_0 was assigned to process 'p' twice");
  EXPECT_EQ(fault_of("tasks_warmup_on_active_process"),
            "task 0_0 was assigned to process 'p' twice");
  EXPECT_EQ(fault_of("tasks_standby_twice"), "task 0_0 was assigned to process 'q' twice");
}

TEST(BadTaskAssignor, ReplicasAreOfStateAndWarmUpsAreFew) {
  EXPECT_EQ(fault_of("tasks_stateless_standby"),
            "task 1_0 is stateless but was assigned to more than one member");
  EXPECT_EQ(fault_of("tasks_too_many_warmups"),
            "the assignment has 4 warm-up tasks, but at most 2 are allowed");
}

TEST(BadTaskAssignor, FailingAndThrowingSayWhy) {
  EXPECT_EQ(fault_of("tasks_fails"), "no tasks today");
  EXPECT_EQ(fault_of("tasks_throws"), "an exception crossed the plugin ABI: thrown by tasks");
}

}  // namespace tasks_test
}  // namespace muster::testing
