// `muster simulate`: its model, its file and its reports.
#include "author/offline/group_file.hpp"
#include "author/simulation/dice.hpp"
#include "author/simulation/workloads.hpp"
#include "command.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

#include <set>

namespace muster::commands::simulate_test {

namespace offline = host::offline;
namespace simulation = host::simulation;
using nlohmann::json;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;
using Words = std::vector<std::string>;

Ran simulate(Words flags) {
  flags.insert(flags.begin(), "simulate");
  return muster(flags);
}

Ran simulate(const std::string& input, Words flags) {
  const testing::ScratchFolder folder;
  flags.insert(flags.end(), {"--input", folder.write("group.json", input)});
  return simulate(flags);
}

json assignors_of(const Ran& ran) {
  EXPECT_EQ(ran.code, 0) << ran.err;
  return ran.json().at("workloads").at(0).at("assignors");
}

// The first assignor's result for the first seed.
json score_of(const std::string& input, Words flags = {"--assignor", "uniform"}) {
  flags.emplace_back("--json");
  return assignors_of(simulate(input, flags)).at(0).at("seeds").at(0);
}

Words flawed(const std::string& flaw, Words more = {}) {
  more.insert(more.end(),
              {"--plugin", testing::bad_plugin_path("flawed"), "--set", "flaw=" + flaw});
  return more;
}

double number(const json& of, const char* key) { return of.at(key).get<double>(); }

// Each member could do 100 records a second, and gets 20. Both send heartbeats and commit at 0 s, 5
// s and so on.
std::string two_members_with(const std::string& events) {
  return R"({"topics": {"t": {"partitions": 2, "produce_rates": 20, "cost_ms": 10}}, "members": [
      {"id": "a", "phase_ms": 0, "assigned": {"t": [0]}},
      {"id": "b", "phase_ms": 0, "assigned": {"t": [1]}}], "events": [)" +
         events + "]}";
}

// The expected waits are those of librdkafka consumers on a host. In `skew` and `moving`, the wait
// depends on which partitions are drawn, so one measurement can only lie within the seeds' range.
TEST(SimulateSlow, UniformWaitsAsLongAsRealConsumers) {
  const std::map<std::string, double> measured{
      {"slow", 126},  {"stopped", 280}, {"backlog-one", 144}, {"costs", 2},  {"poison-two", 2},
      {"bursts", 10}, {"commits", 2},   {"skew", 44},         {"moving", 24}};
  Words flags{"--assignor", "uniform", "--seeds", "20", "--json"};
  for (const auto& [name, wait] : measured) flags.insert(flags.end(), {"--workload", name});
  const json workloads = simulate(flags).json().at("workloads");
  ASSERT_EQ(workloads.size(), measured.size());
  for (const json& workload : workloads) {
    const std::string name = workload.at("name");
    const double real = measured.at(name);
    const json& uniform = workload.at("assignors").at(0);
    std::set<double> waits;
    for (const json& seed : uniform.at("seeds")) waits.insert(number(seed, "worst_wait_s"));
    if (name == "skew" || name == "moving") {
      EXPECT_TRUE(*waits.begin() <= real && real <= *waits.rbegin()) << name;
    } else {
      EXPECT_NEAR(number(uniform, "worst_wait_s"), real, std::max(10.0, real / 5)) << name;
    }
    EXPECT_EQ(uniform.at("move_count"), 0);
  }
}

TEST(Simulate, TheScorecardHasTheWorkloadsThatSuitTheAssignor) {
  const Ran both = simulate({"--assignor", "lag-aware", "--seconds", "20"});
  EXPECT_EQ(both.code, 0) << both.err;
  EXPECT_THAT(both.out, HasSubstr("consumer groups, 20 s, seed 1: lag-aware, with uniform in"));
  EXPECT_THAT(both.out, HasSubstr("streams groups, 20 s, seed 1: lag-aware, with balanced in"));
  const std::string list = simulate({"--list"}).out;
  for (const simulation::Workload& workload : simulation::named_workloads()) {
    EXPECT_THAT(both.out, ContainsRegex("\n" + std::string(workload.name) + " +[0-9]+ s"));
    EXPECT_THAT(list, HasSubstr(workload.description));
  }
  const Ran one = simulate({"--assignor", "lag-aware", "--against", "range", "--seconds", "1"});
  EXPECT_THAT(one.out, HasSubstr("\njoined"));
  EXPECT_THAT(one.out, Not(HasSubstr("streams")));
}

TEST(Simulate, APrintedWorkloadGivesTheSameResult) {
  for (const char* name : {"scale", "joined", "streams-rolling"}) {
    const std::string file = simulate({"--workload", name, "--seed", "4", "--print"}).out;
    const Words flags{"--assignor", "lag-aware", "--seed", "4", "--seconds", "300", "--json"};
    Words named = flags;
    named.insert(named.end(), {"--workload", name});
    EXPECT_EQ(simulate(file, flags).json(), simulate(named).json()) << name;
  }
}

TEST(Simulate, EveryWorkloadIsAValidFile) {
  for (const simulation::Workload& workload : simulation::named_workloads()) {
    const offline::Group group = workload.generate(3, 300);
    const std::string text = offline::write_group_file({&group, 1});
    const auto read = offline::read_group_file(text, offline::GroupType::share);
    ASSERT_TRUE(read) << workload.name << ": " << read.error();
    EXPECT_EQ(offline::write_group_file(*read), text);
  }
}

TEST(Simulate, SeedsDifferAndBothAssignorsGetTheSameRecords) {
  const json both = assignors_of(simulate({"--assignor", "uniform", "--against", "uniform",
                                           "--workload", "skew", "--seeds", "3", "--json"}));
  EXPECT_EQ(both.at(0), both.at(1));
  std::set<double> waits;
  for (const json& seed : both.at(0).at("seeds")) waits.insert(number(seed, "mean_wait_s"));
  ASSERT_EQ(waits.size(), 3U);
  EXPECT_EQ(both.at(0).at("mean_wait_s"), *std::next(waits.begin()));
}

TEST(Simulate, RandomNumbersAreTheSameInEveryBuild) {
  simulation::Dice dice("test", 1);
  for (const auto& [mean, sum] : {std::pair{0.5, 4965}, {7.0, 69817}, {5000.0, 50005609}}) {
    std::int64_t drawn = 0;
    for (int i = 0; i < 10'000; ++i) drawn += dice.poisson(mean);
    EXPECT_NEAR(static_cast<double>(drawn) / 10'000, mean, 4 * std::sqrt(mean / 10'000));
    EXPECT_EQ(drawn, sum);
  }
}

TEST(Simulate, ABacklogTakesItsCostDividedByTheSpeed) {
  const json score = score_of(R"({"topics": {"t": {"partitions": 1, "produce_rates": 0,
      "cost_ms": 100}}, "members": [{"id": "a", "speed": 0.5}],
      "events": [{"at_ms": 10000, "topic": "t", "backlog": 500}]})");
  EXPECT_NEAR(number(score, "worst_wait_s"), 100, 1);
  EXPECT_NEAR(number(score, "mean_wait_s"), 50, 1);
  EXPECT_EQ(score.at("final_wait_s"), 0);
}

TEST(Simulate, ABillionRecordsASecondTakeNoLonger) {
  const json score = score_of(R"({"topics": {"t": {"partitions": 2, "produce_rates": 1e9,
      "cost_ms": 0.000001}}, "members": 1})");
  EXPECT_NEAR(number(score, "worst_wait_s"), 150, 2);
}

TEST(Simulate, APartitionMovesAtTheHeartbeatsOfBothMembers) {
  const json score = score_of(R"({"topics": {"t": 2},
      "members": [{"id": "a", "phase_ms": 0, "assigned": {"t": [0, 1]}}],
      "events": [{"at_ms": 11000, "join": {"id": "b", "phase_ms": 2000}}]})");
  ASSERT_EQ(score.at("moves").size(), 1U);
  EXPECT_EQ(score.at("moves").at(0).at("at_s"), 18);
  EXPECT_EQ(score.at("counts"), (json{{"a", 1}, {"b", 1}}));
}

// `a` has three partitions, and must give one to `b` at 20 s. Each has 20 records a second.
json score_of_a_move(const json& topic_keys, const json& member_keys) {
  json group =
      json::parse(R"({"topics": {"t": {"partitions": 3, "produce_rates": 20, "cost_ms": 10}},
      "members": [{"id": "a", "phase_ms": 0, "commit_interval_ms": 15000, "assigned": {"t": [0, 1, 2]}}],
      "events": [{"at_ms": 20000, "join": {"id": "b", "phase_ms": 4500}}]})");
  if (!topic_keys.is_null()) group["topics"]["t"].update(topic_keys);
  if (!member_keys.is_null()) group["members"][0].update(member_keys);
  return score_of(group.dump());
}

TEST(Simulate, AMoveCostsWhatTheFileSays) {
  const json cold{{"cold", {{"cost", 10}, {"ms", 30'000}}}};
  const json free = score_of_a_move({}, {});
  EXPECT_LT(number(free, "worst_wait_s"), 2);
  EXPECT_EQ(free.at("repeated_count"), 0);
  // `b` does half of what it gets for 30 s. An eager `a` does a quarter.
  EXPECT_NEAR(number(score_of_a_move(cold, {}), "worst_wait_s"), 15, 3);
  EXPECT_NEAR(number(score_of_a_move(cold, {{"eager", true}}), "worst_wait_s"), 23, 3);
  EXPECT_NEAR(number(score_of_a_move({}, {{"revoke_ms", 10'000}}), "worst_wait_s"), 10, 2);
  // Its last commit was 5 s ago.
  EXPECT_NEAR(number(score_of_a_move({}, {{"drops_work", true}}), "repeated_count"), 100, 35);
  const json both{{"drops_work", true}, {"eager", true}};
  EXPECT_NEAR(number(score_of_a_move({}, both), "repeated_count"), 300, 70);
  const json sink = score_of_a_move({{"file_ms", 100'000}}, {});
  EXPECT_NEAR(number(sink, "repeated_count"), 400, 70);
  EXPECT_NEAR(number(sink, "worst_wait_s"), 120, 3);
}

TEST(Simulate, ADeployDisturbsOnlyTheMembersThatMustMove) {
  const auto deploy = [](const std::string& wait_ms) {
    json group{{"topics", {{"t", {{"partitions", 24}, {"produce_rates", 2}, {"cost_ms", 10}}}}},
               {"options", {{"consumer.successor.wait.ms", wait_ms}}}};
    for (int n = 0; n < 8; ++n) {
      const std::string old_id = "old" + std::to_string(n);
      json member{{"id", "new" + std::to_string(n)}, {"eager", true}, {"revoke_ms", 2000}};
      group["events"].push_back({{"at_ms", 30'000 * (n + 1)}, {"join", member}});
      group["events"].push_back({{"at_ms", 30'000 * (n + 1) + 15'000}, {"leave", old_id}});
      member.update({{"id", old_id}, {"assigned", {{"t", {n, n + 8, n + 16}}}}});
      group["members"].push_back(member);
    }
    return score_of(group.dump());
  };
  const json spared = deploy("0");
  const json succeeded = deploy("20000");
  EXPECT_GT(number(spared, "move_count"), 30);
  EXPECT_LE(number(succeeded, "move_count"), 26);
  EXPECT_LT(number(succeeded, "mean_wait_s"), number(spared, "mean_wait_s"));
  EXPECT_EQ(deploy("10000").at("move_count"), spared.at("move_count")) << "nobody leaves in time";
}

TEST(Simulate, AMemberGivesUpNothingDuringAPoll) {
  const auto moved_s = [](int poll_records) {
    const json score =
        score_of(R"({"topics": {"t": {"partitions": 2, "produce_rates": 0,
        "cost_ms": 100, "committed_offsets": 0, "end_offsets": 5000}},
        "members": [{"id": "a", "assigned": {"t": [0, 1]}, "poll_records": )" +
                 std::to_string(poll_records) + R"(}], "events": [{"at_ms": 1000, "join": "b"}]})");
    return number(score.at("moves").at(0), "at_s");
  };
  EXPECT_LE(moved_s(0), 11);
  EXPECT_NEAR(moved_s(500), 53, 3);
}

TEST(Simulate, AMemberCanStartColdOrHaveAWorkerForEachPartition) {
  const auto final_wait = [](const std::string& keys) {
    return number(
        score_of(R"({"topics": {"t": {"partitions": 4, "produce_rates": 50, "cost_ms": 10}},
        "members": ["a"], "events": [{"at_ms": 0, "leave": "a"},
        {"at_ms": 0, "join": {"id": "b")" +
                 keys + "}}]}"),
        "final_wait_s");
  };
  EXPECT_NEAR(final_wait(""), 150, 5);
  EXPECT_LT(final_wait(R"(, "worker_per_partition": true)"), 2);
  EXPECT_NEAR(final_wait(R"(, "cold": {"cost": 2, "ms": 200000})"), 200, 5);
}

TEST(Simulate, AMemberThatIsThereFromTheStartCanBeCold) {
  const json score = score_of(R"({"topics": {"t": {"partitions": 4, "produce_rates": 50,
      "cost_ms": 10}}, "members": [{"id": "a", "cold": {"cost": 2, "ms": 200000}}]})");
  EXPECT_NEAR(number(score, "final_wait_s"), 200, 5);
}

TEST(Simulate, AllMembersShareALimit) {
  const auto score = [](const std::string& more) {
    return score_of(two_members_with(R"({"at_ms": 0, "shared_limit": 0.2})" + more));
  };
  EXPECT_NEAR(number(score(""), "worst_wait_s"), 150, 5);
  const json ended = score(R"(, {"at_ms": 100000, "shared_limit": "none"})");
  EXPECT_NEAR(number(ended, "worst_wait_s"), 50, 5);
  EXPECT_LT(number(ended, "final_wait_s"), 2);
}

TEST(Simulate, WhatNobodyReadsWaits) {
  const std::string everyone_leaves =
      two_members_with(R"({"at_ms": 100000, "leave": "a"}, {"at_ms": 100000, "leave": "b"})");
  EXPECT_EQ(score_of(everyone_leaves).at("worst_wait_s"), 199.5);
  EXPECT_EQ(score_of(two_members_with(""), flawed("assigns-nothing")).at("worst_wait_s"), 299.5);
}

TEST(Simulate, ABadRecordStopsItsPartitionOrItsOwner) {
  const auto worst_wait = [](const std::string& block) {
    return score_of(R"({"topics": {"t": {"partitions": 2, "produce_rates": 20, "cost_ms": 1,
        "ignored": [0]}}, "members": 1, "events": [
        {"at_ms": 60000, "topic": "t", "block": "none"},
        {"at_ms": 10000, "topic": "t", "partitions": [0], "block": ")" +
                    block + "\"}]}")
        .at("worst_wait_s");
  };
  EXPECT_LE(worst_wait("partition"), 1);  // the time that the unblocked backlog takes
  EXPECT_EQ(worst_wait("owner"), 49.5);
}

TEST(Simulate, APeriodicAssignorGetsItsMemoAndGivesReasons) {
  const Ran ran = simulate(two_members_with(""), flawed("rotates", {"--seconds", "30"}));
  EXPECT_THAT(ran.out, ContainsRegex("\n10 s +t-0 +a +b +run 2\n"));
  EXPECT_THAT(ran.out, ContainsRegex("\n20 s +t-1 +a +b +run 3\n"));
  EXPECT_THAT(ran.out, HasSubstr("lag in records: o flawed, x uniform"));
  const auto moves = [](const std::string& period) {
    const Words flags{"--seconds", "100", "--set", "consumer.assignor.period.ms=" + period};
    return score_of(two_members_with(""), flawed("rotates", flags)).at("move_count");
  };
  EXPECT_EQ(moves("40000"), 4);
  EXPECT_EQ(moves("0"), 0);
}

TEST(Simulate, AHungMemberReleasesNothingAndHoldsUpPeriodicRuns) {
  const json score = score_of(two_members_with(R"({"at_ms": 1000, "hang": "a"})"),
                              flawed("rotates", {"--seconds", "100"}));
  EXPECT_EQ(score.at("move_count"), 0);
  EXPECT_EQ(score.at("counts"), (json{{"a", 1}, {"b", 0}}));
  ASSERT_EQ(score.at("pending_moves").size(), 2U);
  EXPECT_EQ(score.at("pending_moves").at(0).at("reason"), "run 2");
}

TEST(Simulate, AHungMemberCanStillBeGivenPartitions) {
  const json score =
      score_of(two_members_with(R"({"at_ms": 1000, "hang": "a"}, {"at_ms": 9000, "leave": "b"})"));
  EXPECT_EQ(score.at("counts"), (json{{"a", 2}}));
  EXPECT_EQ(score.at("worst_wait_s"), 298.5);
}

TEST(Simulate, AnAssignorSeesTheProgressThatAHostWouldDerive) {
  const Ran ran = simulate(two_members_with(R"({"at_ms": 0, "member": "a", "speed": 0.1})"),
                           flawed("logs-progress", {"--seconds", "101"}));
  EXPECT_THAT(ran.err, ContainsRegex("^log: age -1 s, commit rate -1,"));
  EXPECT_THAT(ran.err, ContainsRegex("log: age (4[7-9]|5[0-7]) s, commit rate 10, flags 0\n$"));
}

TEST(Simulate, OptionsCanDifferBetweenTheAssignors) {
  const Words flags{"--against",     testing::bad_plugin_path("flawed"),
                    "--against-set", "flaw=none",
                    "--seconds",     "20",
                    "--json"};
  const json both = assignors_of(simulate(two_members_with(""), flawed("rotates", flags)));
  EXPECT_EQ(both.at(0).at("move_count"), 2);
  EXPECT_EQ(both.at(1).at("move_count"), 0);
}

TEST(Simulate, CoPartitionedTopicsMoveTogether) {
  const json score =
      assignors_of(
          simulate(flawed("rotates", {"--workload", "joined", "--seconds", "20", "--json"})))
          .at(0)
          .at("seeds")
          .at(0);
  std::map<std::string, std::vector<json>> by_topic;
  for (const json& move : score.at("moves")) {
    by_topic[move.at("topic")].push_back({move.at("partition"), move.at("to"), move.at("reason")});
  }
  EXPECT_FALSE(by_topic["a"].empty());
  EXPECT_EQ(by_topic["a"], by_topic["b"]);
}

TEST(Simulate, TasksWaitForALimitedNumberOfWarmUps) {
  const auto run = [](int warmups) {
    return score_of(R"({"subtopologies": {"0": {"tasks": 4, "stateful": true, "restore_ms": 30000}},
        "members": [{"id": "a", "assigned": {"0": [0, 1, 2, 3]}}, "b"], "num_warmup_replicas": )" +
                        std::to_string(warmups) + "}",
                    {"--assignor", "balanced"});
  };
  const json queued = run(1);
  ASSERT_EQ(queued.at("moves").size(), 2U);
  EXPECT_NEAR(number(queued.at("moves").at(0), "at_s"), 30, 1);
  EXPECT_NEAR(number(queued.at("moves").at(1), "at_s"), 60, 2);
  EXPECT_LT(number(queued, "worst_wait_s"), 3);
  EXPECT_NEAR(number(run(0), "worst_wait_s"), 30, 1);
}

TEST(Simulate, AStandbyTakesOverWithoutAWait) {
  const json score = score_of(R"({"num_standby_replicas": 1,
      "subtopologies": {"0": {"tasks": 1, "stateful": true, "restore_ms": 30000}},
      "members": [{"id": "a", "assigned": {"0": [0]}}, {"id": "b", "standby": {"0": [0]}}],
      "events": [{"at_ms": 5000, "leave": "a"}]})",
                              {"--assignor", "balanced"});
  EXPECT_EQ(score.at("moves").at(0).at("at_s"), 5);
  EXPECT_LT(number(score, "worst_wait_s"), 2);
}

// Member a is 100 s behind. Member b keeps up, but a bad record blocks its partition 4.
constexpr const char* exported = R"({"now_ms": 1000000, "topics": {"t": {"partitions": 6,
    "end_offsets": 100000, "committed_offsets": [96500, 96500, 99990, 99990, 79000, 99000],
    "produce_rates": 35, "commit_rates": [10, 10, 35, 35, 0, 0], "paused": [5],
    "ages_ms": [100000, 100000, 300, 300, 600000, 30000],
    "advanced_ms": [999000, 999000, 999000, 999000, 0, 0]}},
    "members": [{"id": "a", "assigned": {"t": [0, 1]}}, {"id": "b", "assigned": {"t": [2, 3, 4]}}]})";

TEST(Simulate, SaysWhatItAssumesOfAnExport) {
  const Ran ran = simulate(exported, flawed("logs-progress", {"--seconds", "1"}));
  EXPECT_THAT(ran.out, HasSubstr("takes 10 ms: the busiest member that keeps up, b, is 70 %"));
  EXPECT_THAT(ran.out, HasSubstr("can do no more than it commits: a has speed 0.2 (speed)"));
  EXPECT_THAT(ran.out, HasSubstr("stays blocked, and is left out of the figures: t-4"));
  EXPECT_THAT(ran.out, HasSubstr("what is paused"));
  EXPECT_THAT(ran.out, ContainsRegex("worst wait +100 s +100 s"));
  EXPECT_THAT(ran.err, HasSubstr("log: age 100 s, commit rate 10, flags 0"));
  EXPECT_THAT(simulate(R"({"topics": {"t": 1}, "members": 1})", {"--assignor", "range"}).out,
              HasSubstr("gets 10 records a second (produce_rates)"));
}

TEST(Simulate, SaysThatAMemberWithABacklogWasNotMeasured) {
  const Ran ran = simulate(R"({"topics": {"t": {"partitions": 2, "produce_rates": 10,
      "end_offsets": 1000, "committed_offsets": [400, 950]}},
      "members": [{"id": "a", "assigned": {"t": [0]}}, {"id": "b", "assigned": {"t": [1]}}]})",
                           {"--assignor", "range", "--seconds", "1"});
  EXPECT_THAT(ran.out, ContainsRegex("the backlog of a is NOT .*without --sample-ms"));
  EXPECT_THAT(simulate(exported, {"--assignor", "range", "--seconds", "1"}).out,
              ::testing::Not(HasSubstr("--sample-ms")));
}

TEST(Simulate, AFailureIsReportedWithItsTime) {
  const std::string input = two_members_with(R"({"at_ms": 42000, "join": "c"})");
  for (const auto& [flaw, check, at_s] : {std::tuple{"third-run", "completion", 20},
                                          {"hang", "completion", 42},
                                          {"long-memo", "validity", 0}}) {
    const Ran ran = simulate(input, flawed(flaw, {"--json", "--deadline-ms", "1000"}));
    EXPECT_EQ(ran.code, 1);
    EXPECT_THAT(ran.err, HasSubstr("failed the " + std::string(check) + " check at " +
                                   std::to_string(at_s) + " s of 'group' with seed 1: "));
    const json both = ran.json().at("workloads").at(0).at("assignors");
    EXPECT_EQ(both.at(0).at("failure").at("at_s"), at_s);
    EXPECT_EQ(both.at(0).at("worst_wait_s"), nullptr);
    EXPECT_NE(both.at(1).at("worst_wait_s"), nullptr);
  }
  const Ran card = simulate(flawed("third-run", {"--seconds", "30"}));
  EXPECT_EQ(card.code, 1);
  EXPECT_THAT(card.out, ContainsRegex("\neven +failed .*\nskew +- "));
}

TEST(Simulate, GoesOnUntilTwoMinutesAfterTheLastEvent) {
  for (const int at_s : {290, 3600}) {
    const std::string event = json{{"at_ms", at_s * 1000}, {"hang", "a"}}.dump();
    const Ran ran = simulate(two_members_with(event), {"--assignor", "uniform", "--json"});
    EXPECT_EQ(ran.json().at("seconds"), at_s + 120);
    EXPECT_NEAR(number(assignors_of(ran).at(0), "worst_wait_s"), 120, 2);
    EXPECT_EQ(ran.err, "");
  }
}

TEST(Simulate, SaysHowManyEventsTheGivenTimeLeavesOut) {
  const std::string input = two_members_with(R"({"at_ms": 59500, "join": "c"},
      {"at_ms": 59501, "join": "d"}, {"at_ms": 600000, "join": "e"})");
  const Ran ran = simulate(input, {"--assignor", "uniform", "--seconds", "60", "--json"});
  EXPECT_EQ(assignors_of(ran).at(0).at("seeds").at(0).at("counts").size(), 3U);
  EXPECT_EQ(ran.err,
            "note: --seconds 60 leaves out 2 of the file's 3 events; the last is at 600 s\n");
  EXPECT_EQ(simulate(input, {"--assignor", "uniform", "--seconds", "601"}).err, "");
}

TEST(Simulate, RefusesEventsThatItCannotReach) {
  for (const auto& [input, error] : std::map<std::string, std::string>{
           {two_members_with(R"({"at_ms": 86400000, "hang": "a"})"),
            "events: the last is at 86400 s, and a simulation ends before 86400 s"},
           {R"({"topics": {"t": 9999}, "members": ["a"],
                "events": [{"at_ms": 7200000, "hang": "a"}]})",
            "its events need 7320 s, but topics: a group with 10000 partitions and members can be "
            "simulated for at most 3600 s"}}) {
    const Ran ran = simulate(input, {"--assignor", "uniform"});
    EXPECT_EQ(ran.code, 2);
    EXPECT_THAT(ran.err, HasSubstr(error));
  }
}

TEST(Simulate, FailsIfTheFirstAssignorExceedsTheMaximumWait) {
  const auto limited = [](const char* first, const char* second, const char* limit) {
    return simulate({"--assignor", first, "--against", second, "--workload", "even", "--workload",
                     "slow", "--max-wait", limit, "--json"});
  };
  EXPECT_EQ(limited("lag-aware", "uniform", "1m").code, 0);
  const Ran ran = limited("uniform", "lag-aware", "1m");
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.json().at("workloads").size(), 2U);
  EXPECT_THAT(ran.err, ::testing::MatchesRegex("the worst wait of 'uniform' in 'slow' with seed 1 "
                                               "is [0-9.]+ s, which exceeds --max-wait 1m\n"));
  const Ran wrong = limited("uniform", "lag-aware", "60");
  EXPECT_EQ(wrong.code, 2);
  EXPECT_THAT(wrong.err, HasSubstr("--max-wait '60' is not a duration such as 90s"));
}

TEST(Simulate, AWrongEventIsNamed) {
  for (const auto& [events, error] : std::map<std::string, std::string>{
           {R"({"leave": "a"})", "events[0]: the key 'at_ms' is missing"},
           {R"({"at_ms": 1, "leav": "a"})", "events[0]: unknown key 'leav'; did you mean 'leave'"},
           {R"({"at_ms": 1})", "events[0]: an event has exactly one of the keys: join,"},
           {R"({"at_ms": 1, "hang": "a", "topic": "t"})", "events[0]: unknown key 'topic'"},
           {R"({"at_ms": 2, "hang": "a"}, {"at_ms": 1, "leave": "a"})",
            "events[0]: there is no member 'a' at that time"},
           {R"({"at_ms": 1, "join": "a"})", "events[0]: a member has this id already"},
           {R"({"at_ms": 1, "member": "a", "speed": -1})",
            "events[0].speed: expected a number from 0 to 1000000, but found -1"},
           {R"({"at_ms": 1, "shared_limit": "off"})", "events[0].shared_limit: expected a number"},
           {R"({"at_ms": 1, "join": {"id": "c", "cold": {"cost": 2}}})", "the key 'ms' is missing"},
           {R"({"at_ms": 1, "topic": "u", "rates": 1})", "events[0].topic: unknown topic 'u'"},
           {R"({"at_ms": 1, "topic": "t", "rates": [1]})", "events[0].rates: expected 2 values"},
           {R"({"at_ms": 1, "topic": "t", "partitions": [2], "backlog": 1})",
            "events[0].partitions[0]: expected a whole number from 0 to 1"},
           {R"({"at_ms": 1, "topic": "t", "block": "all"})", "events[0].block: expected"}}) {
    const auto read =
        offline::read_group_file(two_members_with(events), offline::GroupType::consumer);
    EXPECT_THAT(read ? "" : read.error(), HasSubstr(error));
  }
}

TEST(Simulate, RefusesWhatItCannotSimulate) {
  for (const auto& [input, error] : std::map<std::string, std::string>{
           {R"({"topics": {"t": {"partitions": 1, "cost_ms": 0}}, "members": 1})",
            "topics.t.cost_ms: expected a number from 0.000001 to 3600000"},
           {R"({"topics": {"t": {"partitions": 1, "produce_rates": 1e300}}, "members": 1})",
            "topics.t.produce_rates: a simulation takes rates up to"},
           {R"({"topics": {"t": 999999}, "members": 1})", "for at most 36 s; lower --seconds"},
           {R"({"type": "share", "topics": {"t": 1}, "members": 1})", "a share group cannot"},
           {R"({"topics": {}, "members": 1, "options": {"consumer.assignor.period.ms": -1}})",
            "options.consumer.assignor.period.ms: expected a whole number"},
           {R"([{"topics": {}, "members": 1}, {"topics": {}, "members": 1}])", "one group"}}) {
    const Ran ran = simulate(input, {"--assignor", "uniform"});
    EXPECT_EQ(ran.code, 2) << input;
    EXPECT_THAT(ran.err, HasSubstr(error));
  }
  for (const auto& [flags, error] : std::map<Words, std::string>{
           {{"--assignor", "simple"}, "a share assignor cannot be simulated"},
           {{"--assignor", "uniform", "--workload", "slwo"}, "did you mean 'slow'?"},
           {{"--assignor", "uniform", "--workload", "streams-even"}, "'uniform'"},
           {{"--assignor", "uniform", "--seconds", "86401"}, "--seconds"},
           {{"--workload", "slow"}, "--assignor"}}) {
    const Ran ran = simulate(flags);
    EXPECT_EQ(ran.code, 2) << error;
    EXPECT_THAT(ran.err, HasSubstr(error));
  }
}

}  // namespace muster::commands::simulate_test
