// The times and tags in an assignor's view, and a target that is kept while its assignor fails.
#include "swapping_fixture.hpp"
#include "topics.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace muster::sockets::inputs_test {

using ::testing::HasSubstr;
using ::testing::Not;

class AssignorInputs : public SwappingFixture {
 protected:
  void await_next_millisecond() {
    const auto next =
        std::chrono::ceil<std::chrono::milliseconds>(std::chrono::system_clock::now());
    wait_until([&] { return std::chrono::system_clock::now() > next; });
  }
  // "b" joins first, so the order of the ids is not that of the join times.
  void start_with_b_first() {
    script("newest");
    start("scripted", "group." + type + ".assignor.on.failure=fallback");
    wait_until([&] {
      heartbeat(b);
      return b.owned.size() == 4;
    });
    await_next_millisecond();
    settle(4, 0);
  }
  void start_keeping() {
    script("a");
    start("scripted", "group." + type + ".assignor.on.failure=keep");
    settle(4, 0);
  }
};

TEST_P(AssignorInputs, JoinTimesSurviveARestart) {
  start_with_b_first();
  await_next_millisecond();
  ScriptedMember c{"c"};
  wait_until([&] {
    heartbeat(a);
    heartbeat(c);
    return c.owned.size() == 4;
  });
  start("scripted");
  const auto preview = rebalance("", true);
  ASSERT_EQ(preview.message.error_code, 0) << preview.message.error_message;
  EXPECT_EQ(preview.message.members.at(2).after, 4);
}

TEST_P(AssignorInputs, NewTagsRerunTheAssignorAndBumpTheEpochOnlyForMoves) {
  script("tag");
  start("scripted");
  settle(4, 0);
  const double runs = metric("runs");
  configure(type + ".member.tags", "a:rank=2");
  wait_until([&] { return metric("runs") > runs; });
  const std::int32_t epoch = a.epoch;
  configure(type + ".member.tags", "/127.*:rank=1, b:rank=2, new-*:rank=3");
  wait_for_log("cause=config");
  settle(0, 4);
  EXPECT_EQ(a.epoch, epoch + 1);
  configure(type + ".member.tags", "new-*:rank=3, *:zone=x, b:rank=2");
  a.client_id = "new-a";
  settle(4, 0);
}

TEST_P(AssignorInputs, ARestartRerunsTheAssignorOnlyIfTheDefaultTagsChanged) {
  script("tag");
  start("scripted");
  settle(4, 0);
  const std::string tags = "group." + type + ".member.tags=b:rank=1";
  start("scripted", tags);
  settle(0, 4);
  script("a");
  start("scripted", tags);
  EXPECT_EQ(rebalance("", true).message.move_count, 4);
  EXPECT_EQ(describe().epoch, a.epoch);
}

TEST_P(AssignorInputs, MalformedTagsAreRefused) {
  start(built_in);
  const std::string name = type + ".member.tags";
  protocol::IncrementalAlterConfigsRequest alter;
  alter.resources.push_back({32, "g", {{name, 0, "a:rank=1,b=2"}}});
  const auto altered = client->ask<protocol::IncrementalAlterConfigsResponse>(alter, 1);
  EXPECT_THAT(altered.message.responses.at(0).error_message.value_or(""),
              HasSubstr("Entry 'b=2' must have the form <pattern>:<key>=<value>"));
}

TEST_P(AssignorInputs, AnAssignorCanAskForPeriodicRunsWithoutLoads) {
  script("a");
  start("timed,scripted");
  settle(4, 0);
  script("b");
  configure(type + ".assignor.period.ms", "10");
  wait_for_log("cause=periodic");
  settle(0, 4);
}

TEST_P(AssignorInputs, AKeptTargetOfAStableGroupStaysUntilTheAssignorRecovers) {
  start_keeping();
  script("fail");
  configure(type + ".assignor.period.ms", "10");
  wait_for_log("on_failure=keep");
  const double runs = metric("runs");
  wait_until([&] { return metric("runs") > runs; });
  EXPECT_THAT(status().message.fault, HasSubstr("told to fail"));
  EXPECT_EQ(describe().assignor, "scripted");
  EXPECT_EQ(describe().epoch, a.epoch);
  script("b");
  wait_for_log("cause=recovery");
  settle(0, 4);
}

TEST_P(AssignorInputs, AKeptTargetCompletesItsMovesAndReplacesOnlyALeaver) {
  start_keeping();
  script("b");
  ASSERT_EQ(rebalance("", false).message.move_count, 4);
  script("fail");
  heartbeat(a);  // is told to revoke
  ScriptedMember c{"c"};
  heartbeat(c);
  wait_for_log("member=c assignor=" + built_in + " moves=0");
  settle(0, 4);
  b.epoch = -1;
  heartbeat(b);
  b.owned.clear();
  wait_until([&] {
    heartbeat(a);
    heartbeat(c);
    return a.owned.size() + c.owned.size() == 4;
  });
  EXPECT_THAT(status().message.fault, HasSubstr("told to fail"));
}

TEST_P(AssignorInputs, TheFallbackBalancesOnceTheTargetNeedNotBeKept) {
  script("fail");
  start("scripted", "group." + type + ".assignor.on.failure=keep");
  wait_until([&] {
    heartbeat(a);
    return a.owned.size() == 4;
  });
  settle(4, 0);
  EXPECT_THAT(host->log(), Not(HasSubstr("cause=fallback")));
  configure(type + ".assignor.on.failure", "fallback");
  settle(2, 2);
}

TEST_P(AssignorInputs, AFrozenGroupGetsNothingNewUntilTheSettingOrTheAssignorChanges) {
  script("a");
  start("scripted", "group." + type + ".assignor.on.failure=freeze");
  settle(4, 0);
  script("fail");
  ScriptedMember c{"c"};
  heartbeat(c);
  wait_for_log("member=c assignor=scripted moves=0");
  settle(4, 0);
  protocol::RebalanceGroupRequest count{"g", "", true};
  count.count_only = true;
  count.without = "a";
  EXPECT_EQ(client->ask<protocol::RebalanceGroupResponse>(count, 0).message.unread, 4);
  for (ScriptedMember* leaver : {&c, &a}) {
    leaver->epoch = -1;
    heartbeat(*leaver);
  }
  a = {"a2"};
  settle(0, 0);
  EXPECT_THAT(status().message.options, HasSubstr("on.failure=freeze"));
  start("scripted", "group." + type + ".assignor.on.failure=keep");
  settle(2, 2);
  script("b");
  settle(0, 4);
}

TEST_P(AssignorInputs, AGroupAlsoFreezesOnAHostThatLacksItsAssignor) {
  script("a");
  start(built_in + ",scripted");
  configure(type + ".assignor.name", "scripted");
  configure(type + ".assignor.on.failure", "freeze");
  settle(4, 0);
  start(built_in);
  a.epoch = -1;
  heartbeat(a);
  a = {"a2"};
  settle(0, 0);
  EXPECT_EQ(status().message.fault, "it is not loaded");
  EXPECT_EQ(rebalance("", false).message.assignor, built_in);
  settle(2, 2);
}

TEST_P(AssignorInputs, AStickyAssignorStartsFromTheFormerAssignmentInTheRequest) {
  start_balanced();
  const auto [of_a, of_b] = std::pair(a.owned, b.owned);
  const std::string_view source = type == "streams" ? "0" : "t";
  protocol::RebalanceGroupRequest request{"g", "", false};
  request.former = {{"a", {{source, of_b, {}}, {source, {of_b[0], 4, -1}, {}}}},
                    {"b", {{source, of_a, {}}, {"unknown", {0}, {1}}}},
                    {"departed", {{source, {0, 1, 2, 3}, {}}}}};
  const auto done = client->ask<protocol::RebalanceGroupResponse>(request, 0);
  ASSERT_EQ(done.message.error_code, 0) << done.message.error_message;
  EXPECT_TRUE(done.message.had_former);
  EXPECT_EQ(done.message.move_count, 4);
  wait_for_log("cause=operator member=- assignor=" + built_in + " moves=4");
  settle(2, 2);
  EXPECT_EQ(std::pair(a.owned, b.owned), std::pair(of_b, of_a));
}

TEST_P(AssignorInputs, AFormerAssignmentIsOnlyAnInput) {
  script("a");
  start("scripted");
  settle(4, 0);
  protocol::RebalanceGroupRequest request{"g", "", false};
  request.former = {{"b", {{type == "streams" ? "0" : "t", {0, 1, 2, 3}, {}}}}};
  const auto done = client->ask<protocol::RebalanceGroupResponse>(request, 0);
  EXPECT_TRUE(done.message.had_former);
  EXPECT_EQ(done.message.move_count, 0);
}

INSTANTIATE_TEST_SUITE_P(AllTypes, AssignorInputs,
                         ::testing::Values("consumer", "share", "streams"));

class StaticMemberInputs : public AssignorInputs {
 protected:
  // The member with the highest tag gets everything, which at first is the static one.
  void start_with_tags() {
    b.instance_id = "stable";
    script("tag");
    start("scripted");
    configure(type + ".member.tags", "a:rank=2, canary:rank=1, *:rank=3");
    settle(0, 4);
  }
  void restart_as(const std::string& client_id) {
    b.epoch = -2;
    heartbeat(b);
    b = {.id = "b2", .client_id = client_id, .instance_id = "stable", .process_id = "b"};
    heartbeat(b);
  }
};

TEST_P(StaticMemberInputs, AStaticMemberWithTheSameTagsGetsItsPartitionsBackAtOnce) {
  start_with_tags();
  configure(type + ".assignment.interval.ms", "15000");
  restart_as("renamed");
  EXPECT_EQ(b.owned.size(), 4U);
  EXPECT_EQ(b.epoch, a.epoch);
}

TEST_P(StaticMemberInputs, AStaticMemberWithOtherTagsGetsOnlyWhatTheAssignorThenGivesIt) {
  start_with_tags();
  configure(type + ".assignment.interval.ms", "15000");
  restart_as("canary");
  EXPECT_THAT(b.owned, ::testing::IsEmpty());
  start("scripted");
  heartbeat(b);
  EXPECT_THAT(b.owned, ::testing::IsEmpty());
  configure(type + ".assignment.interval.ms", "0");
  settle(4, 0);
}

TEST_P(StaticMemberInputs, AStaticMemberKeepsItsJoinTimeWhenItRestarts) {
  b.instance_id = "stable";
  start_with_b_first();
  b.epoch = -2;
  heartbeat(b);
  b = {.id = "b2", .instance_id = "stable"};
  heartbeat(b);
  const auto preview = rebalance("", true);
  ASSERT_EQ(preview.message.error_code, 0) << preview.message.error_message;
  EXPECT_EQ(preview.message.members.at(0).after, 4);
}

INSTANTIATE_TEST_SUITE_P(BothTypes, StaticMemberInputs, ::testing::Values("consumer", "streams"));

class KeptTasks : public AssignorInputs {
 protected:
  // A task whose changelog is empty moves without a warm-up.
  void fill_changelog() {
    configure("streams.acceptable.recovery.lag", "0");
    append_records(*client, "log", 4, 1);
  }
};

TEST_P(KeptTasks, WarmUpsGoOn) {
  is_stateful = true;
  start_keeping();
  fill_changelog();
  script("b");
  ASSERT_EQ(rebalance("", false).message.error_code, 0);
  settle(4, 0);
  script("fail");
  const auto warming = b.warming;
  ASSERT_EQ(warming.size(), 2U);
  ScriptedMember c{"c"};
  heartbeat(c);
  wait_for_log("member=c assignor=sticky moves=0");
  settle(4, 0);
  EXPECT_EQ(b.warming, warming);
}

TEST_P(KeptTasks, AMemberWithOtherTagsDoesNotStandInWithTheStateOnItsDisk) {
  is_stateful = true;
  b.instance_id = "stable";
  script("tag");
  start("scripted");
  configure("streams.member.tags", "a:rank=2, canary:rank=1, *:rank=3");
  settle(0, 4);
  fill_changelog();
  b.epoch = -2;
  heartbeat(b);
  b = {.id = "b2", .client_id = "canary", .instance_id = "stable", .process_id = "b"};
  b.stored = {0, 1, 2, 3};
  settle(4, 0);
}

INSTANTIATE_TEST_SUITE_P(Streams, KeptTasks, ::testing::Values("streams"));

}  // namespace muster::sockets::inputs_test
