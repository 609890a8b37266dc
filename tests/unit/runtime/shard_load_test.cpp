// Requests that come while a shard loads.
#include "unit/runtime/runtime_rig.hpp"

namespace muster::testing {
namespace {

constexpr std::int16_t of_resources = 902;

class LoadingShard : public ::testing::Test {
 protected:
  LoadingShard() {
    EXPECT_EQ(rig.protocols.add({"configs", configs.table(), &configs}), "");
    EXPECT_EQ(rig.space->open(), "");
  }
  std::uint64_t ask_of_resource(const std::string& script) {
    return rig.send(script, "g", 1, of_resources);
  }

  ScriptProtocol configs{{0x4002, of_resources, true, MUSTER_SCOPE_RESOURCE}};
  RuntimeRig rig;
};

TEST_F(LoadingShard, RefusesRequestsOfGroups) { EXPECT_EQ(rig.ask("respond ok"), "refused 14"); }

// Kafka's admin clients do not ask again: their configs are not a coordinator's there.
TEST_F(LoadingShard, KeepsRequestsOfResourcesUntilItServes) {
  const auto first = ask_of_resource("record own 1\nrespond ok");
  const auto second = ask_of_resource("respond too");
  EXPECT_EQ(rig.answers->of(first), "-");

  rig.executor.settle();

  EXPECT_EQ(rig.answers->of(first), "ok");
  EXPECT_EQ(rig.answers->of(second), "too");
  EXPECT_TRUE(rig.kept().contains(configs.key("g", "own")));
}

TEST_F(LoadingShard, RefusesThemIfTheLoadFails) {
  rig.store.fail_loads = 1;
  const auto slot = ask_of_resource("respond ok");

  rig.executor.settle();

  EXPECT_EQ(rig.answers->of(slot), "refused 14");
}

TEST_F(LoadingShard, RefusesThemIfItMovesAway) {
  const auto slot = ask_of_resource("respond ok");
  rig.shard().lost();
  EXPECT_EQ(rig.answers->of(slot), "refused 16");
}

TEST_F(LoadingShard, RefusesThemIfTheHostEnds) {
  const auto slot = ask_of_resource("respond ok");
  rig.shard().drain();
  EXPECT_EQ(rig.answers->of(slot), "refused 15");
}

TEST_F(LoadingShard, KeepsThemIfItIsGivenBackBeforeItHasLoaded) {
  const auto slot = ask_of_resource("respond ok");
  rig.shard().gained(7);
  rig.executor.run_job();
  EXPECT_EQ(rig.answers->of(slot), "-");

  rig.executor.settle();

  EXPECT_EQ(rig.answers->of(slot), "ok");
}

TEST_F(LoadingShard, RefusesThoseWhoseConnectionHasEnded) {
  const auto gone = ask_of_resource("respond ok");
  const auto other = rig.send("respond ok", "g", 2, of_resources);
  rig.shard().disconnected(1);

  rig.executor.settle();

  EXPECT_EQ(rig.answers->of(gone), "refused 14");
  EXPECT_EQ(rig.answers->of(other), "ok");
}

}  // namespace
}  // namespace muster::testing
