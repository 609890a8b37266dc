// `muster assign` and its file format.
#include "author/offline/generator.hpp"
#include "author/offline/group_file.hpp"
#include "command.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

#include <map>
#include <regex>

namespace muster::commands::assign_test {

namespace offline = host::offline;
using nlohmann::json;
using ::testing::HasSubstr;
using Words = std::vector<std::string>;

Ran assign(const std::string& input, Words flags) {
  const testing::ScratchFolder folder;
  flags.insert(flags.begin(), {"assign", "--input", folder.write("group.json", input)});
  return muster(flags);
}

json group_after(const std::string& input, Words flags) {
  flags.emplace_back("--json");
  return assign(input, flags).json().at("assignors").at(0).at("groups").at(0);
}

json each(const json& list, const char* key) {
  json values = json::array();
  for (const json& item : list) values.push_back(item.at(key));
  return values;
}

constexpr const char* two_members = R"({"topics": {"a": 3, "b": 3}, "members": ["x", "y"]})";

TEST(Assign, ShowsTwoAssignorsSideBySide) {
  const Ran ran = assign(two_members, {"--plugin", testing::plugin_path("range"), "--against",
                                       "failover", "--join", "z", "--leave", "x"});
  EXPECT_EQ(std::regex_replace(std::regex_replace(ran.out, std::regex(", [0-9.]+ ms"), ""),
                               std::regex("  +"), " | "),
            "consumer group 'group'\n\n"
            "STEP | range | failover\n"
            "start | 6 moves, 2 to 4 per member | 6 moves, 0 to 6 per member\n"
            "join z | 4 moves, 2 per member | 0 moves, 0 to 6 per member\n"
            "leave x | 2 moves, 2 to 4 per member | 6 moves, 0 to 6 per member\n"
            "total | 12 moves | 12 moves\n\n"
            "MEMBER | range | failover\n"
            "y | a 0-1; b 0-1 | a 0-2; b 0-2\n"
            "z | a 2; b 2 | -\n")
      << ran.err;
}

TEST(Assign, CountsMovesFromTheCurrentAssignment) {
  const std::string input = R"({"topics": {"a": 2}, "members":
      [{"id": "y", "assigned": {"a": [0, 1]}}, "x"]})";
  EXPECT_EQ(group_after(input, {"--assignor", "range"}).at("first_moves"),
            json::parse(R"([{"topic": "a", "partition": 0, "from": "y", "to": "x"}])"));
  EXPECT_THAT(assign(input, {"--assignor", "range"}).out,
              HasSubstr("FROM  TO  PARTITIONS\ny     x   a 0\n"));
}

TEST(Assign, CarriesTheMemoFromStepToStepAndShowsReasons) {
  const std::string input =
      R"({"topics": {"a": 1}, "members": 2, "memo": "eHg=", "steps": ["rebalance"]})";
  const Words flags{"--plugin", testing::bad_plugin_path("flawed"), "--set", "flaw=rotates",
                    "--repeat"};
  const json group = group_after(input, flags);
  EXPECT_EQ(group.at("memo"), "eHh4eA==");
  EXPECT_EQ(group.at("runs").at(0).at("reasons"),
            json::parse(R"([{"topic": "a", "partition": 0, "text": "run 3"}])"));
  EXPECT_THAT(assign(input, flags).out, HasSubstr("\nrebalance  a-0        run 4\n"));
}

TEST(Assign, PassesTheProgressOnAndIgnoresTheKeysOfASimulation) {
  const Ran ran =
      assign(R"({"topics": {"a": {"partitions": 1, "ages_ms": 7000, "commit_rates": 3,
      "paused": [0], "age_at_least": [0], "cost_ms": 5}}, "members": [{"id": "x", "speed": 2}],
      "events": [{"at_ms": 5, "leave": "x"}]})",
             {"--plugin", testing::bad_plugin_path("flawed"), "--set", "flaw=logs-progress"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_EQ(ran.err, "log: age 7 s, commit rate 3, flags 3\n");
}

TEST(Assign, ARollingRestartMovesNothingOfStaticMembers) {
  const Words flags{"--assignor", "range", "--rolling-restart"};
  const json dynamic = group_after(R"({"topics": {"a": 2}, "members": 2})", flags).at("runs");
  EXPECT_EQ(each(dynamic, "step"), (json{"start", "leave", "join", "leave", "join"}));
  EXPECT_EQ(each(dynamic, "move_count"), (json{2, 1, 1, 1, 1}));
  const json fixed = group_after(R"({"topics": {"a": 4}, "members":
      [{"id": "x", "instance_id": "2"}, {"id": "y", "instance_id": "1"}]})",
                                 flags);
  EXPECT_EQ(each(fixed.at("runs"), "move_count"), (json{4, 0, 0}));
}

TEST(Assign, StepsOfTheCommandLineFollowThoseOfTheFile) {
  const std::string input = R"({"subtopologies": {"0": {"tasks": 4, "stateful": true}}, "members":
      [{"id": "x", "assigned": {"0": [1, 2]}}, {"id": "y", "assigned": {"0": [0, 3]}}],
      "steps": [{"restart": "x"}]})";
  const json restarted = group_after(input, {"--assignor", "sticky"});
  EXPECT_EQ(each(restarted.at("runs"), "move_count"), (json{0, 2, 2}));
  const json emptied =
      group_after(input, {"--assignor", "sticky", "--leave", "x", "--leave", "y", "--join", "z"});
  EXPECT_EQ(each(emptied.at("runs"), "move_count"), (json{0, 2, 2, 2, 0, 4}));
}

TEST(Assign, CountsStandbysAndShowsTheFirstStepApartFromTheResult) {
  const std::string input = R"({"subtopologies": {"0": {"tasks": 4, "stateful": true}}, "members":
      [{"id": "x", "assigned": {"0": [0, 1, 2, 3]}}, "y"], "num_standby_replicas": 2})";
  const Words flags{"--assignor", "sticky", "--join", "z"};
  const std::string text = assign(input, flags).out;
  EXPECT_THAT(text, HasSubstr("2 moves, 2 per member, 4 of 8 standbys, "));
  EXPECT_THAT(text, HasSubstr("at first  0 moves, 0 to 4 per member, 2 to warm up\n"));
  EXPECT_EQ(each(group_after(input, flags).at("runs"), "standbys"), (json{4, 8}));
}

TEST(Assign, AMoveWaitsOnlyForStateThatIsMissing) {
  const auto first_step = [](const std::string& y, const std::string& settings = "") {
    return group_after("{" + settings + R"("subtopologies": {"0": {"tasks": 2, "stateful": true}},
        "members": [{"id": "x", "assigned": {"0": [0, 1]}}, {"id": "y", )" +
                           y + "}]}",
                       {"--assignor", "sticky"})
        .at("runs")
        .at(0)
        .at("first_step");
  };
  const std::string behind = R"("task_offsets": {"0_0": 5, "0_1": 5},
      "task_end_offsets": {"0_0": 10, "0_1": 10})";
  EXPECT_EQ(first_step(behind, R"("acceptable_recovery_lag": 4, )").at("waiting"), 1);
  EXPECT_EQ(first_step(behind, R"("acceptable_recovery_lag": 5, )"), nullptr);
  EXPECT_EQ(first_step(R"("process": "y")", R"("num_warmup_replicas": 0, )"), nullptr);
  EXPECT_EQ(first_step(R"("process": "x")"), nullptr);
}

TEST(Assign, TakesTheTypeFromTheAssignor) {
  const json group =
      group_after(R"({"topics": {"a": {"partitions": 2, "unassignable": [1]}}, "members": 2})",
                  {"--plugin", testing::plugin_path("share-simple")});
  EXPECT_EQ(each(group.at("members"), "assigned"), json::parse(R"([{"a": [0]}, {"a": [0]}])"));
  EXPECT_EQ(group.at("runs").at(0).at("unassigned"), 1);
}

TEST(Assign, TakesAPluginByItsNameIdOrPath) {
  for (const std::string& word : Words{"simple", "share-simple", "org.muster.assignor.share-simple",
                                       testing::plugin_path("share-simple")}) {
    for (const char* flag : {"--plugin", "--assignor"}) {
      const Ran ran = assign(two_members, {flag, word, "--against", word});
      EXPECT_THAT(ran.out, HasSubstr("simple (against)")) << flag << " " << word << ran.err;
    }
  }
  const Ran unknown = assign(two_members, {"--plugin", "rnage"});
  EXPECT_EQ(unknown.code, 4);
  EXPECT_THAT(unknown.err, HasSubstr("did you mean 'range'?"));
}

constexpr const char* two_tasks = R"({"subtopologies": {"0": 2}, "members": 2})";

TEST(Assign, TakesAFullName) {
  const std::string name = "task-balance/lag-aware";
  for (const Words& flags : {Words{"--assignor", name}, Words{"--plugin", name},
                             Words{"--plugin", "task-balance", "--assignor", name},
                             Words{"--assignor", "sticky", "--against", name}}) {
    const Ran ran = assign(two_tasks, flags);
    EXPECT_EQ(ran.code, 0) << flags[0] << ran.err;
    EXPECT_THAT(ran.out, HasSubstr("lag-aware"));
  }
  for (const char* share : {"share-simple/simple", "org.muster.assignor.share-simple/simple"}) {
    EXPECT_THAT(assign(two_members, {"--assignor", share}).out, HasSubstr("share group"));
  }
}

TEST(Assign, RefusesAFullNameThatItsPluginDoesNotHave) {
  const Ran other = assign(two_tasks, {"--assignor", "sticky/balanced"});
  EXPECT_EQ(other.code, 2);
  EXPECT_THAT(other.err, HasSubstr("unknown assignor 'sticky/balanced'"));
  EXPECT_THAT(assign(two_tasks, {"--assignor", "task-balance/balancd"}).err,
              HasSubstr("did you mean 'task-balance/balanced'?"));
  EXPECT_THAT(assign(two_tasks, {"--plugin", "task-balance", "--assignor", "sticky/balanced"}).err,
              HasSubstr("exports no streams assignor 'sticky/balanced'"));
}

TEST(Assign, PassesOptionsRacksAndLoads) {
  const std::string weighted = R"({"topics": {"a": 6}, "members": ["x", "y"],
      "options": {"consumer.assignor.weighted.weights": ["x=2"]}})";
  EXPECT_EQ(group_after(weighted, {"--assignor", "weighted"}).at("runs").at(0).at("most"), 4);
  const Words heavier{"--assignor", "weighted", "--set", "consumer.assignor.weighted.weights=x=5"};
  EXPECT_EQ(group_after(weighted, heavier).at("runs").at(0).at("most"), 5);
  EXPECT_THAT(assign(weighted, {"--assignor", "range"}).err, HasSubstr("ignored the option"));

  const json racks =
      group_after(R"({"topics": {"a": {"partitions": 4, "racks": [["e"], ["w"]]}},
      "members": [{"id": "x", "rack": "w"}, {"id": "y", "rack": "e"}]})",
                  {"--assignor", "uniform", "--set", "group.consumer.assignor.rack.aware=true"});
  EXPECT_EQ(racks.at("members").at(0).at("assigned").at("a"), (json{1, 3}));

  const json loads = group_after(R"({"members": 2, "topics": {"a": {"partitions": 4,
      "committed_offsets": 0, "end_offsets": 0, "produce_rates": [1, 1, 900, 1]}}})",
                                 {"--assignor", "lag-aware"});
  EXPECT_THAT(each(loads.at("members"), "assigned"), ::testing::Contains(json{{"a", {2}}}));
}

TEST(Assign, ShowsTheLogAndTheOtherAssignorOfOneThatFails) {
  const std::string flawed = testing::bad_plugin_path("flawed");
  EXPECT_EQ(assign(two_members, {"--plugin", flawed, "--set", "flaw=logs"}).err,
            "log: assigning\n");
  const Ran ran =
      assign(two_members, {"--plugin", flawed, "--set", "flaw=exit", "--against", "range"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.out, HasSubstr("x       (failed)  a 0-1; b 0-1\n"));
}

TEST(Assign, NamesTheValidChoices) {
  const auto error = [](const Words& flags) {
    const Ran ran = assign(two_members, flags);
    EXPECT_EQ(ran.code, 2);
    return ran.err;
  };
  EXPECT_THAT(
      error({"--assignor", "range", "--against", "unifrom"}),
      HasSubstr("'unifrom'; did you mean 'uniform'? The installed consumer assignors are: "));
  EXPECT_THAT(error({"--plugin", testing::plugin_path("sticky")}),
              HasSubstr("no consumer assignor, which the input needs; its assignors are: sticky"));
  EXPECT_THAT(error({"--assignor", "range", "--leave", "z"}), HasSubstr("the members are: x, y"));
  EXPECT_THAT(error({}), HasSubstr("--plugin"));
}

TEST(GroupSteps, ARestartedMemberKeepsItsProcessAndReportsItsState) {
  const auto read = offline::read_group_file(R"({"steps": [{"restart": "x"}], "members": ["x"],
      "subtopologies": {"0": {"tasks": 1, "stateful": true}, "1": 1}})",
                                             offline::GroupType::consumer);
  offline::Member last;
  ASSERT_TRUE(walk(read.value().at(0), [&](const offline::Event& event, offline::Group& group) {
    if (event.change == offline::Change::start)
      adopt(group, {offline::Holdings{{{"0", {0}}, {"1", {0}}}, {}, {}}});
    if (event.change == offline::Change::join) last = group.members.at(0);
    return true;
  }));
  EXPECT_THAT(last.id, ::testing::EndsWith("-x"));
  EXPECT_EQ(last.process, "x");
  EXPECT_EQ(last.holds, offline::Holdings());
  EXPECT_EQ(last.task_offsets, (offline::TaskOffsets{{{"0", 0}, 0}}));
}

TEST(GroupSteps, AdvanceTheClockAndOnlyAStaticMemberKeepsItsJoinTime) {
  const auto read = offline::read_group_file(R"({"topics": {}, "now_ms": 5000, "members":
      [{"id": "x", "joined_ms": 1}, {"id": "y", "joined_ms": 2, "instance_id": "i"}], "steps":
      [{"join": "z"}, "rebalance", {"wait_ms": 50}, {"restart": "x"}, {"restart": "y"}]})",
                                             offline::GroupType::consumer);
  std::vector<std::int64_t> times;
  std::map<char, std::int64_t> joined;
  ASSERT_TRUE(walk(read.value().at(0), [&](const offline::Event&, offline::Group& group) {
    times.push_back(group.now_ms);
    for (const auto& member : group.members) joined[member.id.back()] = member.joined_ms.value();
    return true;
  }));
  EXPECT_THAT(times, ::testing::ElementsAre(5000, 6000, 6000, 6050, 7050, 8050, 9050));
  EXPECT_EQ(joined, (std::map<char, std::int64_t>{{'x', 8050}, {'y', 2}, {'z', 6000}}));
}

TEST(Assign, PassesTimesTagsAndUserData) {
  const std::string input = R"({"topics": {"a": 1}, "now_ms": 9, "members":
      ["x", {"id": "y", "joined_ms": 4, "tags": {"b": "c", "zone": "e"}, "user_data": "aGk="}]})";
  const Ran ran =
      assign(input, {"--plugin", testing::bad_plugin_path("flawed"), "--set", "flaw=logs-members"});
  EXPECT_THAT(ran.err, HasSubstr("at 9: joined 0, zone none, data ''"));
  EXPECT_THAT(ran.err, HasSubstr("at 9: joined 4, zone e, data 'hi'"));
}

TEST(GroupFile, ErrorsNameThePlace) {
  const auto with = [](const std::string& members, const std::string& topic = "2") {
    return R"({"topics": {"a": )" + topic + R"(}, "members": )" + members + "}";
  };
  const std::vector<std::pair<std::string, std::string>> cases{
      {"", "the file is empty"},
      {"{\n\"topics\" 1}", "line 2"},
      {std::string(100'000, '['), "nested too deeply"},
      {"[]", "no groups"},
      {R"({"topics": {"a": 1, "a": 2}})", "topics: the key 'a' appears twice"},
      {R"({"topic": {}})", "did you mean 'topics'?"},
      {R"({"topics": {}})", "the key 'members' is missing"},
      {with("1", R"("2")"),
       R"(topics.a: expected a whole number from 1 to 1000000, but found "2")"},
      {with("1", R"({"partitions": 2, "end_offsets": [1]})"), "topics.a.end_offsets: expected 2"},
      {with("1", R"({"partitions": 2, "racks": ["e"]})"), "topics.a.racks[0]: expected the list"},
      {with("1", R"({"partitions": 2, "unassignable": []})"), "a topic (type consumer)"},
      {with("1", R"(1000000, "b": 1)"), "at most 1000000 partitions"},
      {with("10001"), "from 1 to 10000"},
      {with(R"(1, "steps": )" + json(Words(10'000, "rebalance")).dump()), "more than 10000 runs"},
      {with(R"(["x", "x"])"), "members[1]: another member has the id 'x'"},
      {with(R"([{"id": "x", "rak": "e"}])"), "members[0]: unknown key 'rak'"},
      {with(R"([{"id": "x", "user_data": "hi"}])"), "members[0].user_data: expected Base64"},
      {with(R"([{"id": "x", "joined_ms": -1}])"), "members[0].joined_ms: expected a whole"},
      {with(R"(1, "steps": [{"wait_ms": "1s"}])"), "steps[0].wait_ms: expected a whole"},
      {with(R"([{"id": "x", "topics": ["b"]}])"), "members[0].topics: unknown topic 'b'"},
      {with(R"([{"id": "x", "assigned": {"a": [2]}}])"), "members[0].assigned.a[0]: expected"},
      {with(R"([{"id": "x", "assigned": {"a": [1]}}, {"id": "y", "assigned": {"a": [1]}}])"),
       "a-1 is assigned to another member"},
      {with(R"(["x"], "steps": [{"join": "x"}])"), "step 1 (join x): a member has this id"},
      {R"({"subtopologies": {"0": 1}, "members": [{"id": "x", "task_offsets": {"0_1": 5}}]})",
       "there is no task 0_1"}};
  for (const auto& [text, expected] : cases) {
    const auto read = offline::read_group_file(text, offline::GroupType::consumer);
    ASSERT_FALSE(read) << text;
    EXPECT_THAT(read.error(), HasSubstr(expected));
  }
}

TEST(GroupFile, ASmallFileThatExpandsToTooMuchIsRefused) {
  const std::string long_name(30'000, 'n');
  const auto with_racks = [](const Words& racks) {
    return json{{"topics", {{"a", {{"partitions", 1'000'000}, {"racks", json::array({racks})}}}}},
                {"members", 1}};
  };
  json share{{"type", "share"}, {"members", {{{"id", "x"}, {"topics", {"0"}}}}}};
  for (int i = 0; i < 2000; ++i) {
    share["topics"][std::to_string(i)] = 1;
    share["members"].push_back(std::to_string(i));
  }
  const std::vector<std::pair<json, std::string>> cases{
      {{{"topics", {{long_name, 100'000}}}, {"members", 2}}, "more than 128 MiB"},
      {{{"topics", {{"a", 100'000}}}, {"members", Words{long_name}}}, "more than 128 MiB"},
      {{{"topics", {{long_name, 1}}}, {"members", 1}, {"steps", Words(9000, "rebalance")}},
       "more than 128 MiB"},
      {with_racks({long_name}), "more than 128 MiB"},
      {with_racks({"a", "b", "c", "d", "e"}), "at most 4000000 racks"},
      {json::parse(R"({"subtopologies": {"0": {"tasks": 1000000, "stateful": true}},
                       "members": 9, "num_standby_replicas": 3})"),
       "counting standbys"},
      {share, "each member that shares a partition"}};
  for (const auto& [file, expected] : cases) {
    const Ran ran = assign(file.dump(), {"--assignor", "range"});
    EXPECT_EQ(ran.code, 2);
    EXPECT_THAT(ran.err, HasSubstr(expected));
  }
  EXPECT_THAT(assign(R"({"topics": {"a": 100000}, "members": 100})",
                     {"--assignor", "range", "--rolling-restart", "--repeat"})
                  .err,
              HasSubstr("--repeat keeps the input of every run"));
}

TEST(GroupFile, EqualSubscriptionsShareOneList) {
  const auto read = offline::read_group_file(R"({"topics": {"a": 1, "b": 1}, "members": [
      {"id": "x", "topics": ["a", "b"]}, {"id": "y", "topics": ["b", "a"]}, {"id": "z", "topics": "a"}]})",
                                             offline::GroupType::consumer);
  EXPECT_EQ(offline::subscribed_lists(read.value().at(0).members).size(), 2U);
}

TEST(GroupFile, TakesComments) {
  const auto read = offline::read_group_file("// mine\r\n{\"topics\": {\"a\": 2}, \"members\": 10}",
                                             offline::GroupType::share);
  EXPECT_EQ(read.value().at(0).members.at(0).id, "m01");
}

TEST(GroupFile, GeneratedGroupsAreReadBackUnchanged) {
  using enum offline::GroupType;
  for (const offline::GroupType type : {consumer, share, streams}) {
    const std::string text = offline::write_group_file(offline::varied_groups(type, 5));
    const auto read = offline::read_group_file(text, consumer);
    ASSERT_TRUE(read) << read.error();
    EXPECT_TRUE(offline::write_group_file(*read) == text);
  }
}

}  // namespace muster::commands::assign_test
