// Progress, the memo and reasons, from the view builders through the fixtures to the C++ layer.
#include <muster/sdk/plugin.hpp>
#include <muster/sdk/run_output.hpp>
#include <muster/testing/assignor_rig.hpp>
#include <muster/testing/share_assignor_rig.hpp>
#include <muster/testing/share_view_builder.hpp>
#include <muster/testing/task_assignor_rig.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace muster::testing::run_output_test {

// Appends a byte to its memo, gives each age as a reason, and assigns nothing.
template <std::uint32_t Flags>
class Counter {
 public:
  static constexpr std::uint32_t assignor_flags = Flags | MUSTER_ASSIGNOR_LEAVES_UNASSIGNED;
  explicit Counter(const sdk::Host& host) : output_(host) {}

  void assign(const auto& view, auto& /*out*/) const {
    std::vector<std::uint8_t> memo(view.memo().begin(), view.memo().end());
    memo.push_back('x');
    output_.remember(memo);
    output_.explain(MUSTER_NONE, "no such unit");
    for (std::uint32_t unit = 0; unit < view.progress().size(); ++unit) {
      output_.explain(unit, sdk::text(view.progress()[unit].age_ms));
      output_.explain(unit, "a second reason");
    }
  }

 private:
  sdk::RunOutput output_;
};

using Asking = Counter<MUSTER_ASSIGNOR_WANTS_PROGRESS>;
using LoadsOnly = Counter<MUSTER_ASSIGNOR_WANTS_LOADS>;
constexpr muster_export exports[] = {
    MUSTER_PARTITION_ASSIGNOR(Asking, "asking"), MUSTER_SHARE_ASSIGNOR(Asking, "asking"),
    MUSTER_TASK_ASSIGNOR(Asking, "asking"), MUSTER_PARTITION_ASSIGNOR(LoadsOnly, "loads")};
constexpr muster_plugin plugin{sizeof plugin,         MUSTER_ABI_MAJOR, 11,    4,
                               "org.example.counter", "1.0.0",          "MIT", exports};

using Reasons = std::map<std::uint32_t, std::string>;
constexpr muster_progress behind{40'000, 0, 5, 0, 0};

void expect_two_runs(auto&& rig, auto& group) {
  rig.assign(group.build());
  EXPECT_EQ(rig.output.reasons, (Reasons{{0, "-1"}, {1, "-1"}, {2, "-1"}}));
  rig.assign(group.memo(rig.output.memo).progress("t", {behind}).build());
  EXPECT_EQ(rig.output.memo, "xx");
  EXPECT_EQ(rig.output.reasons, (Reasons{{0, "-1"}, {1, "40000"}, {2, "-1"}}));
}

TEST(RunOutput, EveryKindOfAssignorSeesProgressAndItsMemo) {
  PartitionViewBuilder consumers;
  consumers.topic("s", 1).topic("t", 2).member({.id = "m", .topics = {"s", "t"}});
  expect_two_runs(AssignorRig(&plugin), consumers);
  ShareViewBuilder shares;
  shares.topic("s", 1).topic("t", 2).member({.id = "m", .topics = {"s", "t"}});
  expect_two_runs(ShareAssignorRig(&plugin), shares);
  TaskViewBuilder tasks;
  tasks.stateless("s", 1).stateless("t", 2).member({.id = "m"});
  expect_two_runs(TaskAssignorRig(&plugin), tasks);
}

TEST(RunOutput, AskingForLoadsAloneShowsNoProgress) {
  PartitionViewBuilder group;
  group.topic("t", 1).progress("t", {behind}).member({.id = "m", .topics = {"t"}});
  AssignorRig rig(&plugin, "loads");
  rig.assign(group.build());
  EXPECT_EQ(rig.output.memo, "x");
  EXPECT_EQ(rig.output.reasons, Reasons{});
}

TEST(RunOutput, HasTheLimitsOfTheHost) {
  PartitionViewBuilder group;
  group.topic("t", MUSTER_REASONS_MAX + 1).member({.id = "m", .topics = {"t"}});
  AssignorRig rig(&plugin);
  EXPECT_EQ(rig.assign(group.memo(std::string(MUSTER_MEMO_MAX - 1, 'x')).build()).problem, "");
  EXPECT_EQ(rig.output.reasons.size(), MUSTER_REASONS_MAX);
  EXPECT_EQ(rig.assign(group.memo(rig.output.memo).build()).problem,
            "the memo has 4194305 bytes, but the limit is 4194304");
}

}  // namespace muster::testing::run_output_test
