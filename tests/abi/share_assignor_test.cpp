// A share assignor in C++ through its generated table; its assignment in a group protocol.
#include <muster/sdk/plugin.hpp>
#include <muster/testing/share_assignor_rig.hpp>
#include <muster/testing/share_result.hpp>
#include <muster/testing/share_view_builder.hpp>

#include <gtest/gtest.h>

#include <stdexcept>
#include <vector>

namespace share_assignor_test {

namespace sdk = muster::sdk;
using muster::testing::ShareAssignorRig;
using muster::testing::ShareResultBytes;
using muster::testing::SharesAssigned;
using muster::testing::ShareViewBuilder;
using Indexes = std::vector<std::uint32_t>;

Indexes copy(sdk::ShareView::Indexes from) { return {from.begin(), from.end()}; }

// What is assignable to all; wrong only where not all subscribe it.
struct Everything {
  static constexpr muster_option options[] = {sdk::bool_option("every.on").by_default("true")};
  void assign(const sdk::ShareView& view, sdk::PartitionSink& out) const {
    if (view.member_count() == 0) throw std::runtime_error("nobody to give to");
    for (std::uint32_t partition = 0; partition < view.partition_count(); ++partition) {
      for (std::uint32_t member = 0; member < view.member_count(); ++member) {
        if (view.is_assignable(partition)) out.assign(partition, member);
      }
    }
  }
};

const muster_export exported = MUSTER_SHARE_ASSIGNOR(Everything, "everything");
const muster_plugin plugin{sizeof plugin,   MUSTER_ABI_MAJOR, 1,     1,
                           "org.example.e", "0.1.0",          "MIT", &exported};

TEST(ShareAssignorTable, GivesAPartitionToSeveralMembersThroughTheSink) {
  ShareViewBuilder group;
  group.topic("t", 2, {1}).topic("u", 1);
  group.member({.id = "a", .topics = {"t", "u"}}).member({.id = "b", .topics = {"u", "t"}});
  const SharesAssigned assigned = ShareAssignorRig(&plugin, "everything").assign(group.build());
  EXPECT_EQ(assigned.problem, "");
  EXPECT_EQ(assigned.of(0), (Indexes{0, 2}));
  EXPECT_EQ(assigned.of(1), (Indexes{0, 2}));
}

TEST(ShareAssignorTable, WhatTheAuthorThrowsIsACodeAndASentence) {
  ShareViewBuilder nobody;
  const SharesAssigned assigned = ShareAssignorRig(&plugin).assign(nobody.build());
  EXPECT_EQ(assigned.code, MUSTER_INTERNAL);
  EXPECT_EQ(assigned.error, "nobody to give to");
}

TEST(ShareAssignorTable, TheMacroNamesTheInterface) {
  EXPECT_STREQ(exported.interface_id, "muster.share.partition-assignor/1");
  EXPECT_STREQ(exported.name, "everything");
  EXPECT_EQ(exported.option_count, 1U);
}

TEST(ShareAssignorRig, CountsMovesAndSpread) {
  ShareViewBuilder group;
  group.topic("t", 3);
  group.member({.id = "a", .topics = {"t"}, .owns = {{"t", {0, 1}}}});
  group.member({.id = "b", .topics = {"t"}, .owns = {{"t", {1}}}});
  const auto& view = group.build();
  SharesAssigned assigned;
  assigned.members = {{0}, {1}, {0, 1}};
  EXPECT_EQ(muster::testing::moved(view, assigned), 1U);
  EXPECT_EQ(muster::testing::spread(view, assigned), 0U);
  assigned.members = {{0, 1}, {0}, {0}};
  EXPECT_EQ(muster::testing::moved(view, assigned), 1U);
  EXPECT_EQ(muster::testing::spread(view, assigned), 2U);
}

TEST(ShareResult, HasThePartitionsOfEachMember) {
  ShareViewBuilder group;
  group.topic("t", 3).member({.id = "a", .topics = {"t"}}).member({.id = "b", .topics = {"t"}});
  SharesAssigned assigned;
  assigned.members = {{0, 1}, {1}, {0}};
  const ShareResultBytes result(group.build(), assigned);
  const sdk::ShareAssignment shares = sdk::TaskResult(MUSTER_OK, result.bytes()).shares();
  EXPECT_EQ(shares.input().member_ids()[1], "b");
  EXPECT_EQ(copy(shares.of(0)), (Indexes{0, 2}));
  EXPECT_EQ(copy(shares.of(1)), (Indexes{0, 1}));
}

TEST(ShareResult, OfAFailedTaskHasNoShares) {
  EXPECT_THROW(sdk::TaskResult(MUSTER_UNAVAILABLE, {nullptr, 0}).shares(), sdk::Failure);
}

TEST(InputSink, OfAHostThatIsTooOldForSharesSaysSo) {
  muster_input_sink old{};
  old.struct_size = offsetof(muster_input_sink, shares);
  ShareViewBuilder group;
  EXPECT_THROW(sdk::InputSink{&old}.shares(group.build()), sdk::Failure);
}

}  // namespace share_assignor_test
