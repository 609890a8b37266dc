// What ABI 0.3 adds for assignors, from the view builders through the fixtures to the C++ layer.
#include <muster/sdk/plugin.hpp>
#include <muster/testing/assignor_rig.hpp>
#include <muster/testing/share_assignor_rig.hpp>
#include <muster/testing/share_view_builder.hpp>
#include <muster/testing/task_assignor_rig.hpp>
#include <muster/testing/task_view_builder.hpp>

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace muster::testing::assignor_extras_test {

// Logs its input and assigns nothing.
template <std::uint32_t Flags>
class Echo {
 public:
  static constexpr std::uint32_t assignor_flags = Flags;
  explicit Echo(const sdk::Host& host) : host_(host) {}

  void assign(const auto& view, auto& /*out*/) const {
    std::string seen = sdk::text(view.client_id(0), view.client_host(0));
    for (const muster_load& load : view.loads()) seen += sdk::text(' ', load.end_offset);
    host_.info(seen);
  }
  void validate_options(std::string_view group) const {
    if (group == "bad") throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "a typo");
  }

 private:
  sdk::Host host_;
};

using Asking = Echo<MUSTER_ASSIGNOR_WANTS_LOADS | MUSTER_ASSIGNOR_LEAVES_UNASSIGNED>;
constexpr auto old_table = [] {
  auto table = sdk::partition_assignor_table<Asking>;
  table.struct_size = offsetof(muster_partition_assignor_v1, flags);
  return table;
}();
constexpr muster_export exports[] = {
    MUSTER_PARTITION_ASSIGNOR(Asking, "asking"), MUSTER_SHARE_ASSIGNOR(Asking, "asking"),
    MUSTER_TASK_ASSIGNOR(Asking, "asking"), MUSTER_PARTITION_ASSIGNOR(Echo<0>, "plain"),
    sdk::make_export<Asking>(MUSTER_IFACE_PARTITION_ASSIGNOR, "old", &old_table)};
constexpr muster_plugin plugin{sizeof plugin,      MUSTER_ABI_MAJOR, 3,     5,
                               "org.example.echo", "1.0.0",          "MIT", exports};

std::string seen_by(auto&& rig, const auto& view) {
  const bool valid = rig.assign(view).problem.empty();
  return rig.host.log_lines.at(0).second + (valid ? ", valid" : ", invalid");
}

TEST(AssignorFlags, TakeEffectOnlyIfTheTableDeclaresThem) {
  PartitionViewBuilder group;
  group.topic("s", 1).topic("t", 2);
  group.member({.id = "m", .topics = {"s", "t"}, .client_id = "c", .client_host = "/h"});
  EXPECT_EQ(seen_by(AssignorRig(&plugin), group.build()), "c/h -1 -1 -1, valid");
  group.loads("t", {{1, 7, 2}});
  EXPECT_EQ(seen_by(AssignorRig(&plugin), group.build()), "c/h -1 7 -1, valid");
  EXPECT_EQ(seen_by(AssignorRig(&plugin, "plain"), group.build()), "c/h, invalid");
  EXPECT_EQ(seen_by(AssignorRig(&plugin, "old"), group.build()), "c/h, invalid");
}

TEST(AssignorFlags, ApplyToShareAssignors) {
  ShareViewBuilder group;
  group.topic("t", 2).loads("t", {{1, 7, 2}});
  group.member({.id = "m", .topics = {"t"}, .client_id = "c", .client_host = "/h"});
  EXPECT_EQ(seen_by(ShareAssignorRig(&plugin), group.build()), "c/h 7 -1, valid");
}

TEST(AssignorFlags, NeverAllowUnassignedTasks) {
  TaskViewBuilder group;
  group.stateless("0", 1).stateless("1", 2).loads("1", {{1, 7, 2}}).source_topics("1", {"t"});
  const auto& view = group.member({.id = "m", .client_id = "c", .client_host = "/h"}).build();
  EXPECT_EQ(seen_by(TaskAssignorRig(&plugin), view), "c/h -1 7 -1, invalid");
  ASSERT_EQ(view.source_first[2] - view.source_first[1], 1U);
  EXPECT_EQ(sdk::to_view(view.source_topics[view.source_first[1]]), "t");
}

TEST(ValidateOptions, ReportsTheRefusalOfAnyKindOfAssignor) {
  EXPECT_EQ(AssignorRig(&plugin).validate_options(), "");
  EXPECT_EQ(AssignorRig(&plugin).validate_options("bad"), "a typo");
  EXPECT_EQ(ShareAssignorRig(&plugin).validate_options("bad"), "a typo");
  EXPECT_EQ(TaskAssignorRig(&plugin).validate_options("bad"), "a typo");
  EXPECT_EQ(AssignorRig(&plugin, "old").validate_options("bad"), "");
}

}  // namespace muster::testing::assignor_extras_test
