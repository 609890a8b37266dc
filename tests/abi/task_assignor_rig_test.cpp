// The rig sees what each broken task assignor does wrong, and nothing wrong with a right one.
#include <muster/testing/task_assignor_rig.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <dlfcn.h>

#include <gtest/gtest.h>

#include <cstring>
#include <string>

#include "support/paths.hpp"

namespace task_assignor_rig_test {

using muster::testing::TaskAssignorRig;
using muster::testing::TasksAssigned;
using muster::testing::TaskViewBuilder;
using Indexes = std::vector<std::uint32_t>;

// The library stays mapped, as in a host.
const muster_plugin* load(const std::string& name) {
  const std::string file = muster::testing::bad_plugin_path(name);
  void* library = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error(dlerror());
  void* symbol = dlsym(library, MUSTER_PLUGIN_ENTRY_NAME);
  muster_plugin_entry_fn entry = nullptr;
  std::memcpy(&entry, &symbol, sizeof entry);
  return entry(MUSTER_ABI_MAJOR);
}

std::string problem_of(const std::string& name) {
  TaskViewBuilder group;
  group.stateful("0", 3).stateless("1", 2).stateful("2", 1);
  group.member({.id = "a", .process = "p", .cannot_run = {"2"}});
  group.member({.id = "b", .process = "p"}).member({.id = "c", .process = "q"});
  TaskAssignorRig rig(load(name));
  return rig.assign(group.build()).problem;
}

TEST(TaskAssignorRig, SeesEachBrokenPromise) {
  EXPECT_EQ(problem_of("tasks_task_out_of_range"), "task 6 does not exist");
  EXPECT_EQ(problem_of("tasks_range_overflows"), "task 4294967295 does not exist");
  EXPECT_EQ(problem_of("tasks_member_out_of_range"), "task 0_0 is assigned to an unknown member");
  EXPECT_EQ(problem_of("tasks_active_twice"), "task 0_0 has two active members");
  EXPECT_EQ(problem_of("tasks_incomplete"), "task 0_0 has no active member");
  EXPECT_EQ(problem_of("tasks_to_who_cannot_run"),
            "task 2_0 is assigned to a member that cannot run it");
  EXPECT_EQ(problem_of("tasks_standby_beside_active"), "task 0_0 is on one process twice");
  EXPECT_EQ(problem_of("tasks_warmup_on_active_process"), "task 0_0 is on one process twice");
  EXPECT_EQ(problem_of("tasks_standby_twice"), "task 0_0 is on one process twice");
  EXPECT_EQ(problem_of("tasks_stateless_standby"), "task 1_0 is stateless and has a replica");
  EXPECT_EQ(problem_of("tasks_too_many_warmups"), "there are 4 warm-ups");
  EXPECT_EQ(problem_of("tasks_fails"), "failed with code 2: no tasks today");
}

TEST(TaskAssignorRig, AnAssignorThatRemembersIsNoFunction) {
  TaskViewBuilder group;
  group.stateless("0", 3).member({.id = "a"}).member({.id = "b"}).member({.id = "c"});
  TaskViewBuilder empty;
  const std::vector<const muster_task_assignor_view*> views{&empty.build(), &group.build()};
  TaskAssignorRig remembers(load("tasks_remembers"));
  EXPECT_EQ(remembers.assign(*views[1]).problem, "");
  EXPECT_EQ(remembers.impurity(views), "view 1 produced a different result on a second run");
  TaskAssignorRig pure(load("tasks_fails"));
  EXPECT_EQ(pure.impurity(views), "");
}

TEST(TaskAssignorRig, APluginWithoutTaskAssignorsIsRefused) {
  EXPECT_THROW(TaskAssignorRig{load("assign_twice")}, std::logic_error);
}

TEST(TaskAssignorRig, CountsMovesAndSpread) {
  TaskViewBuilder group;
  group.stateful("0", 4);
  group.member({.id = "a", .active = {{"0", {0, 1}}}}).member({.id = "b", .active = {{"0", {2}}}});
  const auto& view = group.build();
  TasksAssigned assigned;
  assigned.active = {0, 1, 1, 1};
  assigned.standby = {{1}, {}, {0}, {}};
  assigned.warmup = {{}, {0}, {}, {}};
  EXPECT_EQ(muster::testing::moved(view, assigned), 1U);
  EXPECT_EQ(muster::testing::spread(view, assigned), 2U);
  EXPECT_EQ(assigned.active_of(1), (Indexes{1, 2, 3}));
  EXPECT_EQ(assigned.standby_of(0), (Indexes{2}));
  EXPECT_EQ(assigned.warmup_of(0), (Indexes{1}));
}

}  // namespace task_assignor_rig_test
