// The builder makes views as the border defines them.
#include <muster/sdk/task_assignor.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <gtest/gtest.h>

#include <stdexcept>
#include <string>
#include <vector>

namespace task_view_builder_test {

using muster::sdk::TaskView;
using muster::testing::TaskViewBuilder;
using Indexes = std::vector<std::uint32_t>;

Indexes copy(TaskView::Indexes from) { return {from.begin(), from.end()}; }

TEST(TaskViewBuilder, NumbersTasksThroughAllSubtopologiesInKafkasOrder) {
  TaskViewBuilder group;
  group.stateless("2", 2).stateful("10", 3).stateful("0", 1);
  const TaskView view{&group.build()};
  EXPECT_EQ(view.task_count(), 6U);
  EXPECT_EQ(copy(view.task_first()), (Indexes{0, 1, 4, 6}));
  EXPECT_EQ(view.subtopology_ids()[1], "10");
  EXPECT_TRUE(view.is_stateful(1));
  EXPECT_FALSE(view.is_stateful(2));
  EXPECT_EQ(group.task("10", 2), 3U);
  EXPECT_EQ(view.subtopology_of(3), 1U);
  EXPECT_EQ(group.task_name(3), "10_2");
}

TEST(TaskView, KnowsTheTasksAndRunnersOfASubtopology) {
  TaskViewBuilder group;
  group.stateless("0", 2).stateful("1", 3);
  group.member({.id = "a", .cannot_run = {"1"}}).member({.id = "b"});
  const TaskView view{&group.build()};
  const auto tasks = view.tasks(1);
  EXPECT_EQ(Indexes(tasks.begin(), tasks.end()), (Indexes{2, 3, 4}));
  EXPECT_EQ(view.locate(4), std::pair(1U, 2U));
  EXPECT_EQ(view.runners(0), (Indexes{0, 1}));
  EXPECT_EQ(view.runners(1), (Indexes{1}));
}

TEST(TaskViewBuilder, SortsMembersAndTheirProcessesInWhateverOrderTheyAreTold) {
  TaskViewBuilder group;
  group.member({.id = "z", .process = "q"});
  group.member({.id = "b", .process = "r", .instance = "static", .rack = "r2"});
  group.member({.id = "a", .process = "q", .rack = "r1"});
  const TaskView view{&group.build()};
  EXPECT_EQ(view.member_ids()[0], "a");
  EXPECT_EQ(view.member_ids()[2], "z");
  EXPECT_EQ(view.process_count(), 2U);
  EXPECT_EQ(copy(view.member_processes()), (Indexes{0, 1, 0}));
  EXPECT_EQ(copy(view.member_racks()), (Indexes{0, 1, MUSTER_NONE}));
  EXPECT_EQ(view.instance_id(1), "static");
  EXPECT_EQ(view.instance_id(0), std::nullopt);
}

TEST(TaskViewBuilder, AMemberWithoutAProcessHasOneOfItsOwn) {
  TaskViewBuilder group;
  group.member({.id = "a"}).member({.id = "b"});
  const TaskView view{&group.build()};
  EXPECT_EQ(copy(view.member_processes()), (Indexes{0, 1}));
  EXPECT_EQ(view.process_ids()[1], "b");
}

TEST(TaskViewBuilder, SaysWhatMembersHaveAndReport) {
  TaskViewBuilder group;
  group.stateful("0", 3).stateful("1", 2);
  group.member({.id = "a"});
  group.member({.id = "b",
                .active = {{"1", {1, 0}}, {"0", {2}}},
                .standby = {{"0", {1}}},
                .warmup = {{"0", {0}}},
                .task_offsets = {{"0", {{1, 50}, {0, 7}}}},
                .task_end_offsets = {{"0", {{0, 9}}}}});
  const TaskView view{&group.build()};
  EXPECT_TRUE(view.active(0).empty());
  EXPECT_EQ(copy(view.active(1)), (Indexes{2, 3, 4}));
  EXPECT_EQ(copy(view.standby(1)), (Indexes{1}));
  EXPECT_EQ(copy(view.warmup(1)), (Indexes{0}));
  EXPECT_EQ(view.task_offsets(1).of(1), 50);
  EXPECT_EQ(view.task_offsets(1).of(2), std::nullopt);
  EXPECT_EQ(view.task_end_offsets(1).of(0), 9);
  EXPECT_EQ(view.task_end_offsets(0).of(0), std::nullopt);
}

TEST(TaskViewBuilder, KnowsTagsAndConfigs) {
  TaskViewBuilder group;
  group.id("g").configs({2, 4, 1000, {"zone", "cluster"}});
  group.member({.id = "a", .tags = {{"zone", "z2"}, {"color", "red"}}});
  group.member({.id = "b", .tags = {{"zone", "z1"}}});
  const TaskView view{&group.build()};
  EXPECT_EQ(view.num_standby_replicas(), 2U);
  EXPECT_EQ(view.num_warmup_replicas(), 4U);
  EXPECT_EQ(view.acceptable_recovery_lag(), 1000);
  EXPECT_EQ(view.group_id(), "g");
  ASSERT_EQ(view.rack_aware_tags().size(), 2U);
  const std::uint32_t zone = view.rack_aware_tags()[0];
  const std::uint32_t cluster = view.rack_aware_tags()[1];
  EXPECT_EQ(view.tag_keys()[zone], "zone");
  EXPECT_EQ(view.tag_values()[view.tag_value(0, zone)], "z2");
  EXPECT_EQ(view.tag_values()[view.tag_value(1, zone)], "z1");
  EXPECT_EQ(view.tag_value(0, cluster), MUSTER_NONE);
}

TEST(TaskViewBuilder, TellsWhoCannotRunWhat) {
  TaskViewBuilder group;
  group.stateless("0", 1).stateless("1", 1);
  group.member({.id = "a"}).member({.id = "b"});
  EXPECT_TRUE(TaskView{&group.build()}.all_run_all());
  group.member({.id = "c", .cannot_run = {"1"}});
  const TaskView view{&group.build()};
  EXPECT_FALSE(view.all_run_all());
  EXPECT_TRUE(view.runs(0, 1));
  EXPECT_TRUE(view.runs(2, 0));
  EXPECT_FALSE(view.runs(2, 1));
}

TEST(TaskViewBuilder, ForgetsWhoLeft) {
  TaskViewBuilder group;
  group.member({.id = "a"}).member({.id = "b"});
  group.build();
  const TaskView view{&group.without("a").build()};
  EXPECT_EQ(view.member_count(), 1U);
  EXPECT_EQ(view.process_count(), 1U);
  EXPECT_THROW(group.without("a"), std::logic_error);
}

TEST(TaskViewBuilder, AnEmptyGroupIsAnEmptyView) {
  TaskViewBuilder group;
  const TaskView view{&group.build()};
  EXPECT_EQ(view.task_count(), 0U);
  EXPECT_EQ(view.member_count(), 0U);
  EXPECT_TRUE(view.all_run_all());
}

}  // namespace task_view_builder_test
