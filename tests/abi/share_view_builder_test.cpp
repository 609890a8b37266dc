// The builder makes views as the border defines them.
#include <muster/sdk/share_assignor.hpp>
#include <muster/testing/share_view_builder.hpp>

#include <gtest/gtest.h>

#include <stdexcept>
#include <vector>

namespace share_view_builder_test {

using muster::sdk::ShareView;
using muster::testing::ShareViewBuilder;
using Indexes = std::vector<std::uint32_t>;

Indexes copy(ShareView::Indexes from) { return {from.begin(), from.end()}; }

TEST(ShareViewBuilder, KnowsWhatIsAssignable) {
  ShareViewBuilder group;
  group.topic("a", 2, {0}).topic("unread", 5).topic("b", 1);
  group.member({.id = "m", .topics = {"b", "a"}, .rack = "r"});
  const ShareView view{&group.build()};
  EXPECT_EQ(view.partition_count(), 3U);
  EXPECT_FALSE(view.is_assignable(0));
  EXPECT_TRUE(view.is_assignable(1));
  EXPECT_TRUE(view.is_assignable(group.partition("b", 0)));
  EXPECT_EQ(view.racks()[view.member_racks()[0]], "r");
}

TEST(ShareView, KnowsThePartitionsAndSubscribersOfATopic) {
  ShareViewBuilder group;
  group.topic("a", 2).topic("b", 3);
  group.member({.id = "m", .topics = {"a"}}).member({.id = "n", .topics = {"a", "b"}});
  const ShareView view{&group.build()};
  EXPECT_EQ(view.partitions(1)[0], 2U);
  EXPECT_EQ(view.locate(3), std::pair(1U, 1U));
  EXPECT_EQ(view.subscribers(1), (Indexes{1}));
}

TEST(ShareViewBuilder, APartitionMayBeAtSeveralMembersAlsoWhereItIsNotSubscribed) {
  ShareViewBuilder group;
  group.topic("a", 2).topic("b", 2);
  group.member({.id = "n", .topics = {"b"}, .owns = {{"b", {1}}, {"a", {1}}, {"gone", {0}}}});
  group.member({.id = "m", .topics = {"a"}, .owns = {{"a", {1, 0}}}});
  const auto& table = group.build();
  const ShareView view{&table};
  EXPECT_EQ(copy(view.current(group.member_index("m"))), (Indexes{0, 1}));
  EXPECT_EQ(copy(view.current(group.member_index("n"))), (Indexes{1, 3}));
  EXPECT_EQ(table.group->current_owner, nullptr);
}

TEST(ShareViewBuilder, AnEmptyGroupIsAnEmptyView) {
  ShareViewBuilder group;
  const ShareView view{&group.build()};
  EXPECT_EQ(view.partition_count(), 0U);
  EXPECT_EQ(view.member_count(), 0U);
}

TEST(ShareViewBuilder, WhatDoesNotExistIsOwnedByNobody) {
  ShareViewBuilder group;
  group.topic("a", 1).member({.id = "m", .topics = {"a"}, .owns = {{"a", {1}}}});
  EXPECT_THROW(group.build(), std::logic_error);
}

}  // namespace share_view_builder_test
