// Changing the assignor of a running group.
#include "swapping_fixture.hpp"

#include <cstdlib>

namespace muster::sockets {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Swapping : public SwappingFixture {};

TEST_P(Swapping, AGroupConfigOrAnOptionReassignsWithoutAHeartbeat) {
  start_balanced();
  wait_for_log("rebalanced group=g epoch=2 cause=join member=a assignor=" + built_in);
  configure(type + ".assignment.interval.ms", "15000");
  configure(type + ".assignor.name", "scripted");
  wait_for_log("cause=assignor-change member=- assignor=scripted moves=2 ms=");
  EXPECT_EQ(describe().assignor, "scripted");
  EXPECT_EQ(describe().epoch, a.epoch + 1);
  settle(4, 0);
  configure("scripted.owner", "b");
  settle(0, 4);
  EXPECT_EQ(metric("moves"), 6);
  EXPECT_EQ(status().message.plugin_version, "1.2.3");
  EXPECT_THAT(status().message.options, HasSubstr("scripted.owner=b"));
}

TEST_P(Swapping, ARestartOrReloadReassignsOnlyIfTheAssignorChanged) {
  start_balanced();
  const std::int32_t epoch = a.epoch;
  start("scripted");
  settle(4, 0);
  script("b");
  start("scripted");
  EXPECT_EQ(rebalance("", true).message.move_count, 4);
  EXPECT_EQ(describe().epoch, epoch + 1);
  reload(built_in);
  settle(2, 2);
  EXPECT_EQ(a.epoch, epoch + 2);
  EXPECT_EQ(describe().assignor, built_in);
}

TEST_P(Swapping, TheFallbackServesTheGroupUntilTheAssignorWorks) {
  script("fail");
  start("scripted", "group." + type + ".assignor.on.failure=fallback");
  heartbeat(a);
  EXPECT_EQ(a.epoch, 2) << "the parked heartbeat waits for the fallback";
  settle(2, 2);
  EXPECT_EQ(describe().assignor, built_in);
  EXPECT_EQ(status().message.wanted, "scripted");
  EXPECT_THAT(status().message.fault, HasSubstr("told to fail"));
  EXPECT_THAT(rebalance("", false).message.error_message, HasSubstr("told to fail"));
  script("b");
  wait_for_log("cause=recovery");
  settle(0, 4);
  EXPECT_EQ(status().message.fault, "");
  EXPECT_EQ(metric("fallbacks"), 1);
}

TEST_P(Swapping, ASwapDoesNotWaitForAHangingAssignor) {
  start_balanced();
  script("hang");
  configure(type + ".assignor.name", "scripted");
  wait_until([&] { return std::filesystem::exists(path("script.hanging")); });
  EXPECT_EQ(describe().assignor, built_in);
  configure("scripted.owner", "b");
  settle(0, 4);
}

TEST_P(Swapping, APeriodicRunBumpsTheEpochOnlyIfItMovesSomething) {
  script("a");
  start("scripted");
  settle(4, 0);
  const double runs = metric("runs");
  configure(type + ".assignor.period.ms", "10");
  wait_until([&] { return metric("runs") >= runs + 3; });
  EXPECT_EQ(describe().epoch, a.epoch);
  EXPECT_THAT(host->log(), Not(HasSubstr("cause=load")));
  script("b");
  wait_for_log("cause=load");
  settle(0, 4);
}

TEST_P(Swapping, ANewClientIdReachesTheAssignor) {
  script("a");
  start("scripted");
  settle(4, 0);
  script("renamed");
  b.client_id = "renamed";
  settle(0, 4);
  wait_for_log("cause=member-change member=b");
}

TEST_P(Swapping, ADryRunAndAShadowChangeNothingButARebalanceDoes) {
  start_balanced();
  const auto preview = rebalance("scripted", true);
  ASSERT_EQ(preview.message.moves.size(), 2U);
  const auto& move = preview.message.moves[0];
  EXPECT_EQ(move.topic, type == "streams" ? "0" : "t");
  EXPECT_EQ(std::tuple(move.partition, move.from, move.to), std::tuple(b.owned.at(0), 1, 0));
  const auto& member = preview.message.members.at(0);
  EXPECT_EQ(std::tuple(member.client_id, member.before, member.after), std::tuple("a", 2, 4));
  EXPECT_THAT(rebalance("scripted", false).message.error_message, HasSubstr(".assignor.name"));
  EXPECT_THAT(rebalance("typo", true).message.error_message, HasSubstr("No assignor 'typo'"));
  EXPECT_EQ(rebalance("", true, "h").message.error_message, "Group h not found.");
  configure(type + ".assignor.shadow", "scripted");
  wait_for_log("by 'scripted' (shadow): moves 2");
  EXPECT_EQ(describe().epoch, a.epoch);
  EXPECT_EQ(rebalance("", false).message.epoch, a.epoch + 1);
  wait_for_log("cause=operator");
}

INSTANTIATE_TEST_SUITE_P(AllTypes, Swapping, ::testing::Values("consumer", "share", "streams"));

class SwappingPartitions : public Swapping {};

TEST_P(SwappingPartitions, UnassignedPartitionsCauseNoFurtherRebalances) {
  start_balanced();
  script("nobody");
  configure(type + ".assignor.name", "scripted");
  const std::int32_t epoch = a.epoch;
  settle(0, 0);
  settle(0, 0);
  EXPECT_EQ(a.epoch, epoch + 1);
  EXPECT_EQ(rebalance("", true).message.unassigned, 4);
}

TEST_P(SwappingPartitions, AnAssignorThatMayLeavePartitionsUnassignedFreezesByDefault) {
  script("a");
  start("scripted");
  settle(4, 0);
  script("fail");
  a.epoch = -1;
  heartbeat(a);
  a = {"a2"};
  settle(0, 0);
  EXPECT_THAT(status().message.warning, HasSubstr("frozen"));
  configure(type + ".assignor.on.failure", "fallback");
  settle(2, 2);
}

INSTANTIATE_TEST_SUITE_P(BothTypes, SwappingPartitions, ::testing::Values("consumer", "share"));

class SwappingVotes : public Swapping {};

TEST_P(SwappingVotes, TheOperatorOverridesMembersAndARetiredChoiceFencesNobody) {
  script("a");
  a.assignor = b.assignor = "scripted";
  start("uniform,scripted", "group.consumer.assignor.on.failure=fallback");
  settle(4, 0);
  configure("consumer.assignor.name", "range");
  settle(2, 2);
  configure("consumer.assignor.name", "scripted");
  settle(4, 0);
  reload("uniform");
  wait_until([&] { return host->log().contains("reload failed"); });
  const std::string forced =
      testing::program_path("muster") + " reload --force --data-dir " + path("data");
  ASSERT_EQ(std::system(forced.c_str()), 0);  // NOLINT(concurrency-mt-unsafe): one thread.
  settle(2, 2);
  EXPECT_EQ(describe().assignor, "uniform");
}

TEST_P(SwappingVotes, TheFallbackIsTheNextOfTheListAndFailedProbesChangeNothing) {
  script("fail");
  a.assignor = "scripted";
  start("uniform,scripted,range", "group.consumer.assignor.on.failure=fallback");
  settle(2, 2);
  const double runs = metric("runs");
  wait_until([&] { return metric("runs") > runs; });
  EXPECT_EQ(describe().assignor, "range");
  EXPECT_EQ(describe().epoch, a.epoch);
}

INSTANTIATE_TEST_SUITE_P(Consumer, SwappingVotes, ::testing::Values("consumer"));

}  // namespace
}  // namespace muster::sockets
