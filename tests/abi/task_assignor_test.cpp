// A task assignor in C++ through its generated table; an assignment of tasks in a group protocol.
#include <muster/sdk/plugin.hpp>
#include <muster/testing/task_assignor_rig.hpp>
#include <muster/testing/task_result.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <gtest/gtest.h>

#include <stdexcept>
#include <string>
#include <vector>

namespace task_assignor_test {

namespace sdk = muster::sdk;
using muster::testing::TaskAssignorRig;
using muster::testing::TaskResultBytes;
using muster::testing::TasksAssigned;
using muster::testing::TaskViewBuilder;
using Indexes = std::vector<std::uint32_t>;

Indexes copy(sdk::TaskView::Indexes from) { return {from.begin(), from.end()}; }

// All to the last member, standbys of state to the first, one warm-up between.
struct Piling {
  static constexpr muster_option options[] = {sdk::bool_option("piling.on").by_default("true")};
  void assign(const sdk::TaskView& view, sdk::TaskSink& out) const {
    if (view.member_count() == 0) throw std::runtime_error("nobody to pile on");
    const Indexes last(view.task_count(), view.member_count() - 1);
    out.active(0, last);
    for (std::uint32_t s = 0; s < view.subtopology_count(); ++s) {
      if (!view.is_stateful(s)) continue;
      out.standby(view.task_first()[s], 0);
      out.warmup(view.task_first()[s], 1);
    }
  }
};

const muster_export exported = MUSTER_TASK_ASSIGNOR(Piling, "piling");
const muster_plugin plugin{sizeof plugin,   MUSTER_ABI_MAJOR, 1,     1,
                           "org.example.p", "0.1.0",          "MIT", &exported};

TEST(TaskAssignorTable, CarriesEachRoleThroughTheSink) {
  TaskViewBuilder group;
  group.stateful("0", 2).stateless("1", 1);
  group.member({.id = "a"}).member({.id = "b"}).member({.id = "c"});
  TaskAssignorRig rig(&plugin, "piling");
  const TasksAssigned assigned = rig.assign(group.build());
  EXPECT_EQ(assigned.problem, "");
  EXPECT_EQ(assigned.active, (Indexes{2, 2, 2}));
  EXPECT_EQ(assigned.standby_of(0), (Indexes{0}));
  EXPECT_EQ(assigned.warmup_of(1), (Indexes{0}));
}

TEST(TaskAssignorTable, WhatTheAuthorThrowsIsACodeAndASentence) {
  TaskViewBuilder nobody;
  TaskAssignorRig rig(&plugin);
  const TasksAssigned assigned = rig.assign(nobody.build());
  EXPECT_EQ(assigned.code, MUSTER_INTERNAL);
  EXPECT_EQ(assigned.error, "nobody to pile on");
}

TEST(TaskAssignorTable, TheMacroNamesTheInterface) {
  EXPECT_STREQ(exported.interface_id, "muster.streams.task-assignor/1");
  EXPECT_STREQ(exported.name, "piling");
  EXPECT_EQ(exported.option_count, 1U);
}

TEST(TaskResult, HasTheTasksOfEachMember) {
  TaskViewBuilder group;
  group.stateful("0", 3).member({.id = "a"}).member({.id = "b"});
  TasksAssigned assigned;
  assigned.active = {1, 0, 1};
  assigned.standby = {{}, {1}, {0}};
  assigned.warmup = {{0}, {}, {}};
  const TaskResultBytes result(group.build(), assigned, 12);
  const sdk::TaskAssignment tasks = sdk::TaskResult(MUSTER_OK, result.bytes()).tasks();
  EXPECT_EQ(tasks.input().member_ids()[1], "b");
  EXPECT_EQ(copy(tasks.active_member()), (Indexes{1, 0, 1}));
  EXPECT_EQ(copy(tasks.active(0)), (Indexes{1}));
  EXPECT_EQ(copy(tasks.active(1)), (Indexes{0, 2}));
  EXPECT_EQ(copy(tasks.standby(0)), (Indexes{2}));
  EXPECT_EQ(copy(tasks.standby(1)), (Indexes{1}));
  EXPECT_EQ(copy(tasks.warmup(0)), (Indexes{0}));
  EXPECT_EQ(copy(tasks.warmup(1)), (Indexes{}));
  EXPECT_EQ(tasks.elapsed_ms(), 12);
}

TEST(TaskResult, OfAFailedTaskHasNoTasks) {
  EXPECT_THROW(sdk::TaskResult(MUSTER_UNAVAILABLE, {nullptr, 0}).tasks(), sdk::Failure);
}

TEST(InputSink, OfAHostThatIsTooOldForTasksSaysSo) {
  muster_input_sink old{};
  old.struct_size = offsetof(muster_input_sink, tasks);
  TaskViewBuilder group;
  EXPECT_THROW(sdk::InputSink{&old}.tasks(group.build()), sdk::Failure);
}

}  // namespace task_assignor_test
