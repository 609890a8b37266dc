// `muster plugin check`.
#include "author/offline/generator.hpp"
#include "author/offline/group_file.hpp"
#include "command.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

#include <iterator>
#include <set>
#include <sstream>

namespace muster::commands::check_test {

using nlohmann::json;
using testing::bad_plugin_path;
using ::testing::HasSubstr;
using testing::plugin_path;
using Words = std::vector<std::string>;

Ran check(const std::string& library, Words more = {}) {
  more.insert(more.begin(), {"plugin", "check", library});
  return muster(more);
}

// Checks every shipped library that has an export of such an interface, and returns their ids.
// The Kafka store needs a cluster, so tests/system/cluster/store checks it.
std::set<std::string> check_shipped(const std::string& interface_end, const Words& flags) {
  std::set<std::string> ids;
  for (const auto& folder : std::filesystem::directory_iterator(testing::build_path("plugins"))) {
    const auto manifest = folder.path() / "plugin.toml";
    if (!exists(manifest) || folder.path().filename() == "kafka") continue;
    if (!testing::contents(manifest).contains(interface_end + "\"\nname = ")) continue;
    const Ran ran = check(folder.path(), flags);
    EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
    ids.insert(ran.json().at("id").get<std::string>());
  }
  return ids;
}

TEST(PluginCheck, PassesEveryShippedAssignor) {
  EXPECT_GE(check_shipped("assignor/1", {"--json"}).size(), 8U);
}

TEST(PluginCheckSlow, PassesEveryShippedAssignorWithOtherSeedsAndOptions) {
  for (const char* seed : {"2", "3", "4"}) {
    EXPECT_GE(check_shipped("assignor/1", {"--json", "--seed", seed}).size(), 8U);
  }
  for (const char* name : {"uniform", "range"}) {
    const Ran ran = check(plugin_path(name), {"--set", "consumer.assignor.rack.aware=true"});
    EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  }
}

TEST(PluginCheckSlow, PassesEveryShippedStore) {
  EXPECT_GE(check_shipped("muster.store/1", {"--json"}).size(), 2U);
}

TEST(PluginCheck, ReportsTheChecksOfAStore) {
  const Ran good = check(plugin_path("memory"));
  EXPECT_EQ(good.code, 0) << good.out << good.err;
  EXPECT_THAT(good.out, ::testing::ContainsRegex("fencing +passed\n"));
  EXPECT_THAT(good.out, ::testing::ContainsRegex("restart +not applicable: "));
  const Ran bad = check(bad_plugin_path("store_commit_fails"), {"--json"});
  EXPECT_EQ(bad.code, 1);
  EXPECT_EQ(bad.json().at("exports").at(0).at("result"), "failed");
}

TEST(PluginCheckSlow, MeasuresTellAssignorsApart) {
  const auto measures = [](const char* name) {
    return check(plugin_path(name), {"--json"}).json().at("exports").at(0);
  };
  const json uniform = measures("uniform");
  const json failover = measures("failover");
  EXPECT_EQ(uniform.at("balance").at("max_spread"), 1);
  EXPECT_EQ(uniform.at("balance").at("balanced_runs"), uniform.at("balance").at("runs"));
  EXPECT_EQ(uniform.at("stickiness").at("moves_without_change"), 0);
  EXPECT_LT(uniform.at("stickiness").at("kept"), uniform.at("stickiness").at("held"));
  EXPECT_GT(failover.at("balance").at("max_spread"), 20);
  EXPECT_EQ(failover.at("stickiness").at("kept"), failover.at("stickiness").at("held"));
}

TEST(PluginCheckSlow, ChecksEachExportOfABareLibrary) {
  const json report = check(bad_plugin_path("digest"), {"--json"}).json();
  EXPECT_EQ(report.at("result"), "passed");
  ASSERT_EQ(report.at("exports").size(), 3U);
  for (const json& one : report.at("exports")) EXPECT_EQ(one.at("coverage").at("unassigned"), 0);
  EXPECT_EQ(check(bad_plugin_path("flawed"), {"--set", "flaw=metadata"}).code, 0);
}

TEST(PluginCheckSlow, CountsStandbysAndUnassignedPartitions) {
  const json none = check(bad_plugin_path("digest"), {"--json"}).json().at("exports").at(2);
  EXPECT_EQ(none.at("standbys").at("placed"), 0);
  EXPECT_GT(none.at("standbys").at("possible"), 0);
  const json sticky = check(plugin_path("sticky"), {"--json"}).json().at("exports").at(0);
  EXPECT_EQ(sticky.at("standbys").at("placed"), sticky.at("standbys").at("possible"));
  EXPECT_THAT(check(bad_plugin_path("flawed"), {"--set", "flaw=assigns-nothing"}).out,
              ::testing::ContainsRegex("unassigned +[1-9][0-9]* of [1-9]"));
}

TEST(PluginCheck, WarnsIfNothingWasEverAssigned) {
  const Ran ran = check(bad_plugin_path("flawed"), {"--set", "flaw=assigns-nothing"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_THAT(ran.out, ::testing::ContainsRegex("warning +no run assigned any partitions"));
}

TEST(PluginCheck, ChecksOnlyTheExportOfAFullName) {
  const json exports = check("task-balance/balanced", {"--json"}).json().at("exports");
  ASSERT_EQ(exports.size(), 1U);
  EXPECT_EQ(exports.at(0).at("name"), "balanced");
  EXPECT_EQ(exports.at(0).at("warning"), nullptr);
  for (const char* verb : {"check", "describe", "options", "probe"}) {
    EXPECT_THAT(muster({"plugin", verb, "task-balance/balancd"}).err,
                HasSubstr("has no export 'balancd'; did you mean 'balanced'?"));
  }
}

// The copies of pod-1 must not collide with pod-11.
constexpr const char* pods = R"({"topics": {"t": 1}, "members": [
    {"id": "m1", "instance_id": "pod-1", "client_id": "app", "tags": {"colour": "blue"},
     "user_data": "aGk="},
    {"id": "m11", "instance_id": "pod-11", "client_id": "app", "tags": {"colour": "green"},
     "user_data": "aGk="}]})";

Ran check_with_pods(const std::string& flaw, const testing::ScratchFolder& folder) {
  return check(bad_plugin_path("flawed"),
               {"--json", "--set", "flaw=" + flaw, "--failure-dir", folder.path(), "--members",
                folder.write("pods.json", pods)});
}

TEST(PluginCheck, TakesTheMembersOfAFile) {
  const testing::ScratchFolder folder;
  const Words without{"--set", "flaw=needs-pods", "--failure-dir", folder.path()};
  EXPECT_EQ(check(bad_plugin_path("flawed"), without).code, 1);
  const Ran ran = check_with_pods("needs-pods", folder);
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;

  const Ran wrong = check(plugin_path("range"), {"--members", folder.write("wrong.json", "{}")});
  EXPECT_EQ(wrong.code, 2);
  EXPECT_THAT(wrong.err, HasSubstr("wrong.json: "));
}

TEST(PluginCheck, AShrunkInputKeepsWhatItsMembersGotFromTheFile) {
  const testing::ScratchFolder folder;
  const json report = check_with_pods("three-pods", folder).json().at("exports").at(0);
  const json input = json::parse(testing::contents(report.at("input").get<std::string>()));
  ASSERT_EQ(input.at("members").size(), 3U) << input;
  for (const json& member : input.at("members")) EXPECT_EQ(member.at("user_data"), "aGk=");
}

TEST(PluginCheck, GroupsWithTheMembersOfAFileAreValidForEveryType) {
  namespace offline = host::offline;
  const auto file = offline::read_group_file(pods, offline::GroupType::consumer).value();
  for (const auto type :
       {offline::GroupType::consumer, offline::GroupType::share, offline::GroupType::streams}) {
    std::vector<offline::Group> groups = offline::varied_groups(type, 1);
    groups.push_back(offline::large_group(type));
    offline::take_identities(groups, file.front().members, 1);
    const auto read = offline::read_group_file(offline::write_group_file(groups), type);
    EXPECT_EQ(read ? std::string() : read.error(), "");
    EXPECT_EQ(groups.back().members.back().client_id, "app");
  }
}

TEST(PluginCheck, SaysWhenNothingWasChecked) {
  const Ran ran = check(plugin_path("bridge"));
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.out, HasSubstr("nothing was checked"));
  EXPECT_EQ(check(plugin_path("bridge"), {"--json"}).json().at("result"), "not_checked");
}

TEST(PluginCheck, RefusesWhatTheHostRefuses) {
  for (const auto& [name, cause] :
       {std::pair{"create_crashes", "crashed"}, std::pair{"entry_crashes", "crashed"},
        std::pair{"lying_version", "version"}, std::pair{"missing", "does not exist"}}) {
    const Ran ran = check(bad_plugin_path(name), {"--json"});
    EXPECT_EQ(ran.code, 4) << name;
    EXPECT_THAT(ran.json().at("error").get<std::string>(), HasSubstr(cause));
  }
}

TEST(PluginCheck, RefusesWrongOptions) {
  for (const auto& [set, cause] :
       {std::pair{"bad.txt=1", "did you mean 'bad.text'?"}, std::pair{"bad.long=x", "bad.long"},
        std::pair{"bad.text=typo", "is misspelled"}, std::pair{"bad.text", "NAME=VALUE"}}) {
    const Ran ran = check(bad_plugin_path("assign_misbehaves"), {"--set", set});
    EXPECT_EQ(ran.code, 3) << set;
    EXPECT_THAT(ran.err, HasSubstr(cause));
  }
}

TEST(PluginCheck, ASeedDecidesTheFailure) {
  const testing::ScratchFolder folder;
  const auto report = [&](const char* seed) {
    return check(bad_plugin_path("assign_to_non_subscriber"),
                 {"--json", "--seed", seed, "--failure-dir", folder.path()})
        .json()
        .at("exports");
  };
  EXPECT_EQ(report("7"), report("7"));
  EXPECT_NE(report("7"), report("8"));
}

struct Flaw {
  std::string name;  // of a library in tests/bad_plugins, or "flaw=..." for flawed.cpp
  std::string check;
  std::string reason;
  std::size_t members;  // at most, in the shrunk input
  std::uint32_t units;
};

class Flaws : public ::testing::TestWithParam<Flaw> {};

TEST_P(Flaws, AreFoundShrunkAndReproduced) {
  const Flaw& flaw = GetParam();
  const testing::ScratchFolder folder;
  Words flags{"--json", "--failure-dir", folder.path()};
  const bool by_option = flaw.name.starts_with("flaw=");
  if (by_option) flags.insert(flags.end(), {"--set", flaw.name});
  if (flaw.name == "flaw=hang") flags.insert(flags.end(), {"--deadline-ms", "1000"});
  const Ran ran = check(bad_plugin_path(by_option ? "flawed" : flaw.name), flags);
  ASSERT_EQ(ran.code, 1) << ran.out << ran.err;
  const json report = ran.json().at("exports").at(0);
  const json& checks = report.at("checks");
  const auto failed = std::find_if(checks.begin(), checks.end(),
                                   [](const json& one) { return one.at("result") == "failed"; });
  ASSERT_NE(failed, checks.end());
  EXPECT_EQ(failed->at("name"), flaw.check);
  EXPECT_THAT(failed->at("reason").get<std::string>(), HasSubstr(flaw.reason));

  const std::string input = testing::contents(report.at("input").get<std::string>());
  std::size_t members = 0;
  std::uint32_t units = 0;
  const auto groups = host::offline::read_group_file(input, host::offline::GroupType::consumer);
  for (const auto& group : groups.value()) {
    members += group.members.size();
    for (const auto& [name, topic] : group.topics) units += topic.size;
  }
  EXPECT_LE(members, flaw.members) << input;
  EXPECT_LE(units, flaw.units) << input;

  std::istringstream command(report.at("reproduce").get<std::string>());
  const Ran again = muster({std::next(std::istream_iterator<std::string>(command)), {}});
  EXPECT_EQ(again.code, 1) << command.str() << "\n" << input;
  EXPECT_THAT(again.err, HasSubstr("failed the " + flaw.check + " check"));
  EXPECT_THAT(again.err, HasSubstr(flaw.reason));
}

std::string name_of(const ::testing::TestParamInfo<Flaw>& flaw) {
  std::string name = flaw.param.name;
  std::ranges::replace_if(name, [](char c) { return c == '=' || c == '-'; }, '_');
  return name;
}

const std::vector<Flaw> one_of_each_check{
    {"assign_crashes", "completion", "SIGSEGV", 1, 0},
    {"assign_to_non_subscriber", "validity", "does not subscribe", 2, 1},
    {"shares_not_assignable", "validity", "is not assignable", 1, 1},
    {"tasks_to_who_cannot_run", "validity", "cannot run it", 2, 1},
    {"flaw=every-call", "determinism", "in the same instance", 4, 40}};
INSTANTIATE_TEST_SUITE_P(PluginCheck, Flaws, ::testing::ValuesIn(one_of_each_check), name_of);

const std::vector<Flaw> further_flaws{
    // Chance decides whether the same instance or another one is the first to differ.
    {"flaw=random", "determinism", "the same input, repeated in ", 4, 40},
    {"create_fails", "completion", "the moon is not full", 1, 0},
    {"assign_fails", "completion", "no assignment today", 1, 0},
    {"assign_throws", "completion", "thrown by assign", 1, 0},
    {"assign_unknown_code", "completion", "code 77", 1, 0},
    {"assign_incomplete", "validity", "no owner", 1, 1},
    {"assign_twice", "validity", "two members", 2, 1},
    {"assign_member_out_of_range", "validity", "member 1 of 1", 1, 1},
    {"assign_partition_out_of_range", "validity", "does not exist", 1, 1},
    {"shares_incomplete", "validity", "no member", 1, 1},
    {"shares_twice", "validity", "twice", 1, 1},
    {"tasks_standby_beside_active", "validity", "", 1, 1},
    {"tasks_stateless_standby", "validity", "", 2, 1},
    {"tasks_too_many_warmups", "validity", "", 3, 4},
    {"flaw=exit", "completion", "exited with status 0", 1, 0},
    {"flaw=hang", "completion", "did not return within 1000 ms", 3, 2},
    {"flaw=no-topics", "completion", "status 70", 1, 0},
    {"flaw=idle-members", "completion", "status 70", 3, 2},
    {"flaw=no-rack", "completion", "status 70", 2, 4},
    {"flaw=static", "completion", "status 70", 2, 0},
    {"flaw=unknown-load", "completion", "status 70", 1, 2},
    {"flaw=former-subscriber", "completion", "status 70", 2, 1},
    {"flaw=paused", "completion", "status 70", 1, 1},
    {"flaw=third-run", "completion", "status 70", 1, 0},
    {"flaw=long-memo", "validity", "the memo has", 1, 0},
    {"flaw=random-memo", "determinism", "a different memo", 1, 0},
    {"flaw=newcomer", "completion", "status 70", 1, 0},
    {"flaw=tagged", "completion", "status 70", 1, 0},
    {"flaw=user-data", "completion", "status 70", 1, 0},
    {"flaw=second-group", "completion", "status 70", 2, 0},
    {"flaw=large", "completion", "status 70", 1, 1001},
    {"flaw=per-process", "determinism", "in another instance", 4, 40},
    {"flaw=call-order", "determinism", "a different assignment", 4, 8}};
INSTANTIATE_TEST_SUITE_P(PluginCheckSlow, Flaws, ::testing::ValuesIn(further_flaws), name_of);

}  // namespace muster::commands::check_test
