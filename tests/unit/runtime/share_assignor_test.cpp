// Share assignors on the pool: what they see, what comes back. What is refused: tests/bad_plugins.
#include "runtime/assignors/assignor_run.hpp"
#include "runtime/guarded.hpp"
#include "unit/runtime/share_rig.hpp"

#include <muster/testing/share_view_builder.hpp>

#include <functional>
#include <memory>

namespace muster::testing {
namespace share_assignor_test {

using ::testing::ElementsAre;
using View = muster_share_assignor_view;
using Said = std::function<void(const View&, const muster_partition_sink&)>;

// An assignor that says what a test says.
constexpr muster_share_assignor_v1 saying{
    sizeof saying,
    nullptr,
    nullptr,
    [](void* self, const View* view, const muster_partition_sink* out, const muster_error_sink*) {
      (*static_cast<Said*>(self))(*view, *out);
      return muster_code{MUSTER_OK};
    },
    0,
    nullptr};

void give(const muster_partition_sink& out, std::uint32_t first,
          const std::vector<std::uint32_t>& members) {
  out.assign(out.self, first, static_cast<std::uint32_t>(members.size()), members.data());
}

std::string checked(host::AssignorRun& run, Said said) {
  host::Assignor assignor;
  assignor.table = &saying;
  assignor.self = std::make_shared<Said>(std::move(said));
  const muster_error_sink error{sizeof error, nullptr, [](void*, muster_str) {}};
  EXPECT_EQ(run.assign(assignor, &error), MUSTER_OK);
  return run.check().value_or("good");
}

TEST(ShareAssignorRun, EachCallForAPartitionIsOneMemberMore) {
  ShareViewBuilder group;
  group.topic("t", 2).member({.id = "a", .topics = {"t"}}).member({.id = "b", .topics = {"t"}});
  Said said = [](const View&, const muster_partition_sink& out) {
    give(out, 0, {1, 1});
    give(out, 0, {MUSTER_NONE, 0});
  };
  ShareRig rig(group.build());
  rig.assignors.add(MUSTER_IFACE_SHARE_ASSIGNOR, "saying", &saying, &said);
  rig.assign("saying");
  EXPECT_THAT(rig.outcomes, ElementsAre(MUSTER_OK));
  EXPECT_THAT(rig.results, ElementsAre("a: 1; b: 0 1"));
}

TEST(ShareAssignorRun, WhatIsNotAssignableOrNotSubscribedNeedsNobody) {
  ShareViewBuilder group;
  group.topic("t", 2, {0}).member({.id = "a", .topics = {"t"}}).member({.id = "b", .topics = {}});
  EXPECT_EQ(checked(*host::share_assignor_run(group.build()),
                    [](const View&, const muster_partition_sink& out) { give(out, 1, {0}); }),
            "good");
}

TEST(ShareAssignorRun, ArraysOfNothingMayBeNull) {
  muster_partition_assignor_view nobody{};
  nobody.struct_size = sizeof nobody;
  View nothing{};
  nothing.struct_size = sizeof nothing;
  nothing.group = &nobody;
  const auto run = host::share_assignor_run(nothing);
  EXPECT_EQ(checked(*run,
                    [](const View& view, const muster_partition_sink&) {
                      EXPECT_EQ(view.group->topic_first[0], 0U);
                      EXPECT_EQ(view.current.first[0], 0U);
                    }),
            "good");
  run->finish(0);
  EXPECT_NE(run->result().data, nullptr);
}

// What a view has of its own, and some of its group, as text.
std::string dump(const View& view) {
  std::string out;
  const auto& group = *view.group;
  for (std::uint32_t t = 0; t < group.topic_count; ++t) {
    out += std::string(host::from_abi(group.topic_names[t])) + " " +
           std::to_string(group.topic_first[t + 1]) + " ";
  }
  for (std::uint32_t p = 0; p < group.topic_first[group.topic_count]; ++p) {
    out += view.assignable[p] != 0 ? "+" : "-";
  }
  for (std::uint32_t m = 0; m < group.member_count; ++m) {
    out += " " + std::string(host::from_abi(group.member_ids[m])) + ":";
    for (auto i = view.current.first[m]; i < view.current.first[m + 1]; ++i) {
      out += " " + std::to_string(view.current.partitions[i]);
    }
  }
  return out + " " + std::string(host::from_abi(group.group_id));
}

TEST(ShareAssignorRun, TheAssignorSeesACopyOfAllOfTheView) {
  auto group = std::make_unique<ShareViewBuilder>();
  group->topic("t", 2).topic("u", 3, {1}).id("the-group");
  group->member({.id = "a", .topics = {"t"}, .owns = {{"t", {1}}, {"u", {0}}}});
  group->member({.id = "b", .topics = {"u"}, .owns = {{"u", {2, 0}}}});
  const auto run = host::share_assignor_run(group->build());
  group.reset();
  checked(*run, [](const View& view, const muster_partition_sink&) {
    EXPECT_EQ(dump(view), "t 2 u 5 +++-+ a: 1 2 b: 2 4 the-group");
    EXPECT_EQ(view.group->current_owner, nullptr);
  });
}

TEST(ShareAssignorRun, AConsumersAssignorIsNotAskedForShares) {
  ShareViewBuilder group;
  ShareRig rig(group.build());
  muster_partition_assignor_v1 consumers{};
  rig.assignors.add(MUSTER_IFACE_PARTITION_ASSIGNOR, "uniform", &consumers, nullptr);
  rig.ask("offload key 1 " MUSTER_IFACE_PARTITION_ASSIGNOR " uniform\nrespond ok");
  rig.executor.settle();
  EXPECT_THAT(rig.outcomes, ElementsAre(MUSTER_INTERNAL));
  EXPECT_THAT(rig.results, ElementsAre(""));
}

}  // namespace share_assignor_test
}  // namespace muster::testing
