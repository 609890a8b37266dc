// Task assignors on the pool: what they see, what comes back, what is refused.
#include "runtime/assignors/assignor_run.hpp"
#include "runtime/guarded.hpp"
#include "unit/runtime/task_rig.hpp"

#include <muster/testing/task_view_builder.hpp>

#include <functional>

namespace muster::testing {
namespace task_assignor_test {

using ::testing::ElementsAre;
using ::testing::SizeIs;
using View = muster_task_assignor_view;
using Said = std::function<void(const View&, const muster_task_sink&)>;

// An assignor that says what a test says.
const muster_task_assignor_v1* saying() {
  static constexpr muster_task_assignor_v1 table{
      sizeof table,
      nullptr,
      nullptr,
      [](void* self, const View* view, const muster_task_sink* out, const muster_error_sink*) {
        (*static_cast<Said*>(self))(*view, *out);
        return muster_code{MUSTER_OK};
      },
      0,
      nullptr};
  return &table;
}

void active(const muster_task_sink& out, std::vector<std::uint32_t> members) {
  out.active(out.self, 0, static_cast<std::uint32_t>(members.size()), members.data());
}
void standby(const muster_task_sink& out, std::uint32_t task, std::uint32_t member) {
  out.standby(out.self, task, 1, &member);
}
void warmup(const muster_task_sink& out, std::uint32_t task, std::uint32_t member) {
  out.warmup(out.self, task, 1, &member);
}

std::string checked(host::AssignorRun& run, Said said) {
  host::Assignor assignor;
  assignor.table = saying();
  assignor.self = std::make_shared<Said>(std::move(said));
  const muster_error_sink error{sizeof error, nullptr, [](void*, muster_str) {}};
  EXPECT_EQ(run.assign(assignor, &error), MUSTER_OK);
  return run.check().value_or("good");
}

// Two stateful tasks 0_0 and 0_1, one stateless 1_0; "a" and "b" in one process, "c" in another.
class TaskCheck : public ::testing::Test {
 protected:
  TaskCheck() {
    group_.stateful("0", 2).stateless("1", 1).configs({.num_warmup_replicas = 1});
    group_.member({.id = "a", .process = "p"}).member({.id = "b", .process = "p"});
    group_.member({.id = "c", .process = "q"});
  }
  std::string check(Said said) { return checked(*host::task_assignor_run(group_.build()), said); }

  TaskViewBuilder group_;
};

TEST_F(TaskCheck, ReplicasBesideTheActiveTasksAreTaken) {
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 2, 1});
              standby(out, 0, 2);
              warmup(out, 1, 0);
            }),
            "good");
}

TEST_F(TaskCheck, NoneInARunLeavesTheTaskToAnotherCall) {
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, MUSTER_NONE, 1});
              active(out, {MUSTER_NONE, 2});
              standby(out, 0, MUSTER_NONE);
            }),
            "good");
}

TEST_F(TaskCheck, ATaskThatSomebodyCanRunNeedsAnActiveMember) {
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) { active(out, {0, 1}); }),
            "task 1_0 has no active member");
}

TEST_F(TaskCheck, OneMemberIsActive) {
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              active(out, {0});
            }),
            "task 0_0 was assigned as active to two members");
}

TEST_F(TaskCheck, MembersAndTasksExist) {
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) { active(out, {0, 3, 2}); }),
            "task 0_1 was assigned to member 3 of 3");
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) { active(out, {0, 1, 2, 0}); }),
            "the assignment contains a task that does not exist");
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              standby(out, 3, 0);
            }),
            "the assignment contains a task that does not exist");
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              warmup(out, 1, 7);
            }),
            "task 0_1 was assigned to member 7 of 3");
}

TEST_F(TaskCheck, AProcessHoldsATaskOnce) {
  const std::string twice_at_p = "task 0_0 was assigned to process 'p' twice";
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              standby(out, 0, 0);
            }),
            twice_at_p);
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              standby(out, 0, 1);
            }),
            twice_at_p);
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              warmup(out, 0, 1);
            }),
            twice_at_p);
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {2, 1, 2});
              standby(out, 0, 0);
              warmup(out, 0, 1);
            }),
            twice_at_p);
}

TEST_F(TaskCheck, StatelessTasksHaveNoReplicas) {
  const std::string refused = "task 1_0 is stateless but was assigned to more than one member";
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              standby(out, 2, 0);
            }),
            refused);
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 1, 2});
              warmup(out, 2, 0);
            }),
            refused);
}

TEST_F(TaskCheck, WarmUpsAreAsManyAsTheGroupAllows) {
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 0, 0});
              warmup(out, 1, 2);
              warmup(out, 0, 2);
            }),
            "the assignment has 2 warm-up tasks, but at most 1 are allowed");
}

TEST_F(TaskCheck, WhoRunsAnotherTopologyGetsOnlyWhatItCanRun) {
  group_.without("b").without("c").member({.id = "b", .cannot_run = {"0"}});
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) { active(out, {0, 0, 1}); }),
            "good");
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) { active(out, {0, 1, 1}); }),
            "task 0_1 was assigned to 'b', which cannot run it");
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {0, 0, 1});
              standby(out, 0, 1);
            }),
            "task 0_0 was assigned to 'b', which cannot run it");
}

TEST_F(TaskCheck, ATaskThatNobodyCanRunStaysWithoutAMember) {
  group_.without("a").without("b").without("c").member({.id = "b", .cannot_run = {"0"}});
  EXPECT_EQ(check([](const View&, const muster_task_sink& out) {
              active(out, {MUSTER_NONE, MUSTER_NONE, 0});
            }),
            "good");
}

TEST(TaskAssignorRun, AGroupWithoutMembersHasNothingToRefuse) {
  TaskViewBuilder group;
  group.stateful("0", 2);
  const auto run = host::task_assignor_run(group.build());
  EXPECT_EQ(checked(*run, [](const View&, const muster_task_sink&) {}), "good");
}

TEST(TaskAssignorRun, ArraysOfNothingMayBeNull) {
  View nothing{};
  nothing.struct_size = sizeof nothing;
  const auto run = host::task_assignor_run(nothing);
  EXPECT_EQ(checked(*run,
                    [](const View& view, const muster_task_sink&) {
                      EXPECT_EQ(view.task_first[0], 0u);
                      EXPECT_EQ(view.active.first[0], 0u);
                    }),
            "good");
  run->finish(0);
  EXPECT_NE(run->result().data, nullptr);
}

// Everything that a view can hold, as text.
std::string dump(const View& view) {
  std::string out;
  const auto number = [&](auto value) { out += std::to_string(value) + " "; };
  const auto text = [&](muster_str value) {
    out += value.data == nullptr ? "null " : std::string(host::from_abi(value)) + " ";
  };
  const auto all = [&](const char* name, const auto& say, const auto* values, std::size_t count) {
    out += std::string("\n") + name + " ";
    for (std::size_t i = 0; i < count; ++i) say(values[i]);
  };
  const std::size_t members = view.member_count;
  all("subtopologies", text, view.subtopology_ids, view.subtopology_count);
  all("first", number, view.task_first, view.subtopology_count + 1);
  all("stateful", number, view.stateful, view.subtopology_count);
  all("members", text, view.member_ids, members);
  all("instances", text, view.instance_ids, members);
  all("member racks", number, view.member_racks, members);
  all("member processes", number, view.member_processes, members);
  all("racks", text, view.racks, view.rack_count);
  all("processes", text, view.process_ids, view.process_count);
  all("tag keys", text, view.tag_keys, view.tag_key_count);
  all("tag values", text, view.tag_values, view.tag_value_count);
  all("tags from", number, view.member_tag_first, members + 1);
  all("tags", number, view.member_tag_keys, view.member_tag_first[members]);
  all("values", number, view.member_tag_values, view.member_tag_first[members]);
  all("topology", number, view.member_topology, members);
  all("runs", number, view.topology_runs, view.topology_count * view.subtopology_count);
  for (const auto* of : {&view.active, &view.standby, &view.warmup}) {
    all("from", number, of->first, members + 1);
    all("tasks", number, of->tasks, of->first[members]);
  }
  for (const auto* of : {&view.task_offsets, &view.task_end_offsets}) {
    all("from", number, of->first, members + 1);
    all("tasks", number, of->tasks, of->first[members]);
    all("offsets", number, of->offsets, of->first[members]);
  }
  all("rack-aware", number, view.rack_aware_tags, view.rack_aware_tag_count);
  all("group", text, &view.group_id, 1);
  number(view.num_standby_replicas);
  number(view.num_warmup_replicas);
  number(view.acceptable_recovery_lag);
  return out;
}

TEST(TaskAssignorRun, TheAssignorSeesACopyOfAllOfTheView) {
  auto group = std::make_unique<TaskViewBuilder>();
  group->stateful("0", 2).stateless("1", 1).id("the-group");
  group->configs({1, 3, 77, {"zone", "cluster"}});
  group->member({.id = "a",
                 .instance = "static",
                 .rack = "r1",
                 .tags = {{"zone", "z1"}, {"other", "z2"}},
                 .active = {{"0", {1, 0}}, {"1", {0}}},
                 .task_offsets = {{"0", {{0, 10}, {1, 20}}}},
                 .task_end_offsets = {{"0", {{1, 30}}}}});
  group->member({.id = "b", .process = "p", .standby = {{"0", {1}}}, .warmup = {{"0", {0}}}});
  group->member({.id = "c", .process = "p", .cannot_run = {"1"}});
  const std::string before = dump(group->build());
  const auto run = host::task_assignor_run(group->build());
  group.reset();
  EXPECT_EQ(checked(*run,
                    [&](const View& view, const muster_task_sink& out) {
                      EXPECT_EQ(dump(view), before);
                      EXPECT_EQ(view.struct_size, sizeof view);
                      active(out, {0, 0, 0});
                    }),
            "good");
}

TEST(PartitionAssignorRun, OfAnOlderPluginsViewTheTailIsEmpty) {
  static bool seen;
  muster_partition_assignor_view old{};
  old.struct_size = offsetof(muster_partition_assignor_view, group_id);
  old.group_id = host::to_abi(std::string_view("not read"));
  const auto run = host::partition_assignor_run(old);
  const muster_partition_assignor_v1 table{
      sizeof table,
      nullptr,
      nullptr,
      [](void*, const muster_partition_assignor_view* view, const muster_partition_sink*,
         const muster_error_sink*) {
        seen = true;
        EXPECT_EQ(view->struct_size, sizeof *view);
        EXPECT_EQ(view->group_id.data, nullptr);
        return muster_code{MUSTER_OK};
      },
      0,
      nullptr};
  host::Assignor assignor;
  assignor.table = &table;
  EXPECT_EQ(run->assign(assignor, nullptr), MUSTER_OK);
  EXPECT_TRUE(seen);
  EXPECT_EQ(run->check(), std::nullopt);
}

class TaskOffload : public ::testing::Test {
 protected:
  TaskOffload() {
    group_.stateful("0", 2).stateless("1", 1).member({.id = "a"}).member({.id = "b"});
    rig_ = std::make_unique<TaskRig>(group_.build());
  }

  TaskViewBuilder group_;
  std::unique_ptr<TaskRig> rig_;
};

TEST_F(TaskOffload, TheCheckedResultComesBackByMemberInTaskOrder) {
  Said said = [](const View&, const muster_task_sink& out) {
    active(out, {1, 0, 1});
    standby(out, 1, 1);
    standby(out, 0, 0);
  };
  rig_->assignors.add(MUSTER_IFACE_TASK_ASSIGNOR, "d/said", saying(), &said);
  rig_->assign("said");
  EXPECT_THAT(rig_->outcomes, ElementsAre(MUSTER_OK));
  EXPECT_THAT(rig_->results, ElementsAre("a: active 1, standby 0; b: active 0 2, standby 1"));
}

TEST_F(TaskOffload, TheResultSaysHowLongTheRunTook) {
  static std::int64_t elapsed_ms;
  Said said = [this](const View&, const muster_task_sink& out) {
    rig_->clock.now_ms += 17;
    active(out, {0, 0, 0});
  };
  rig_->assignors.add(MUSTER_IFACE_TASK_ASSIGNOR, "said", saying(), &said);
  rig_->a.table()->on_task = [](void*, muster_str, std::uint64_t, muster_str, muster_code,
                                muster_bytes result, const muster_decision*,
                                const muster_error_sink*) {
    elapsed_ms = reinterpret_cast<const muster_task_assignment*>(result.data)->elapsed_ms;
    return muster_code{MUSTER_OK};
  };
  rig_->assign("said");
  EXPECT_EQ(elapsed_ms, 17);
}

TEST_F(TaskOffload, ABadResultIsToldAsAFailureAndLoggedWithItsReason) {
  Said said = [](const View&, const muster_task_sink& out) { active(out, {0}); };
  rig_->assignors.add(MUSTER_IFACE_TASK_ASSIGNOR, "said", saying(), &said);
  rig_->assign("said");
  EXPECT_THAT(rig_->outcomes, ElementsAre(MUSTER_INTERNAL));
  EXPECT_THAT(rig_->results, ElementsAre(""));
  EXPECT_THAT(rig_->observer.faults,
              ElementsAre("said invalid_result: task 0_1 has no active member"));
}

TEST_F(TaskOffload, AnAssignorRunsAgainHoweverOftenItFailed) {
  Said said = [](const View&, const muster_task_sink&) {};
  rig_->assignors.add(MUSTER_IFACE_TASK_ASSIGNOR, "said", saying(), &said);
  for (int i = 0; i < 20; ++i) rig_->assign("said");
  EXPECT_THAT(rig_->observer.faults, SizeIs(20));
  said = [](const View&, const muster_task_sink& out) { active(out, {0, 0, 0}); };
  rig_->assign("said");
  EXPECT_EQ(rig_->outcomes.back(), MUSTER_OK);
}

TEST_F(TaskOffload, AViewOfTasksNeverReachesAPartitionAssignor) {
  rig_->assignors.add(MUSTER_IFACE_PARTITION_ASSIGNOR, "partitions", saying(), nullptr);
  rig_->ask("offload key 1 " MUSTER_IFACE_PARTITION_ASSIGNOR " partitions\nrespond ok");
  rig_->executor.settle();
  EXPECT_THAT(rig_->outcomes, ElementsAre(MUSTER_INTERNAL));
}

TEST_F(TaskOffload, PastItsDeadlineTheRunHasFailed) {
  Said said = [this](const View&, const muster_task_sink& out) {
    rig_->advance(30000);
    active(out, {0, 0, 0});
  };
  rig_->assignors.add(MUSTER_IFACE_TASK_ASSIGNOR, "slow", saying(), &said);
  rig_->assign("slow");
  EXPECT_THAT(rig_->outcomes, ElementsAre(MUSTER_UNAVAILABLE));
  EXPECT_EQ(rig_->executor.abandoned, 1);
}

}  // namespace task_assignor_test
}  // namespace muster::testing
