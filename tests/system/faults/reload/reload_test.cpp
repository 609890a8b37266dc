// Reloading a running host, and the validation of assignors' options.
#include "heartbeats.hpp"
#include "support/contents.hpp"
#include "support/eventually.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/reload_request.hpp>
#include <muster/protocol/messages/reload_response.hpp>

#include <gmock/gmock.h>

#include <sys/wait.h>

#include <csignal>
#include <cstdio>
#include <fstream>

namespace muster::sockets {
namespace {

namespace fs = std::filesystem;
using muster::testing::contents;
using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using AlterResponse = protocol::IncrementalAlterConfigsResponse;

constexpr const char* listed = "group.consumer.assignors = ['tunable', 'uniform']\n";

using testing::eventually;

// Returns the output of `muster ARGUMENTS`, followed by "exit CODE".
std::string run_muster(const std::string& arguments) {
  const std::string command = "'" + testing::program_path("muster") + "' " + arguments + " 2>&1";
  std::FILE* pipe = ::popen(command.c_str(), "r");
  if (pipe == nullptr) return "cannot run " + command;
  std::string output;
  for (int byte = 0; (byte = std::fgetc(pipe)) != EOF;) output += static_cast<char>(byte);
  const int status = ::pclose(pipe);
  return output + "exit " + std::to_string(WEXITSTATUS(status));
}

protocol::IncrementalAlterConfigsRequest setting(std::string_view name, std::string_view value) {
  protocol::IncrementalAlterConfigsRequest alter;
  auto& resource = alter.resources.emplace_back();
  constexpr std::int8_t group_resource = 32;
  resource.resource_type = group_resource;
  resource.resource_name = "g";
  resource.configs.push_back({name, 0, value});
  return alter;
}

class Reload : public ::testing::Test {
 protected:
  Reload() {
    fs::create_directories(library.parent_path());
    write_manifest("0.1.0");
    install(1);
  }

  void write_manifest(const std::string& version) const {
    std::ofstream(library.parent_path() / "plugin.toml")
        << "id = 'org.example.bad.tunable'\nversion = '" << version << "'\n[[export]]\n"
        << "interface = 'muster.consumer.partition-assignor/1'\nname = 'tunable'\n";
  }
  static std::string built(const std::string& name) {
    return testing::build_path("tests/system/faults/reload/" + name);
  }
  // Overwrites the library in place, as cp does.
  void install(int build) const {
    std::ofstream(library) << contents(built("libtunable" + std::to_string(build) + ".so"));
  }
  [[nodiscard]] std::string mine() const {
    return "[[plugin]]\nname = 'mine'\npath = 'mine/tunable.so'\n" + plugin_keys;
  }
  // `rest` continues the table [options].
  void configure(const std::string& rest) const {
    std::ofstream out(file);
    out << "defaults = false\n";
    for (const char* id : {"consumer-group", "offsets", "assignor.uniform", "assignor.range",
                           "store.memory", "broker.embedded"}) {
      out << "[[plugin]]\nname = '" << id << "'\nid = 'org.muster." << id << "'\n";
    }
    out << "[bind]\ngroups = ['offsets', 'consumer-group']\nstore = 'store.memory'\n"
        << "broker = 'broker.embedded'\n[options]\n"
        << rest;
  }
  void start(const std::string& rest) {
    configure(rest);
    host.emplace(std::vector<std::string>{"offsets.topic.num.partitions=2"}, file,
                 std::vector<std::string>{"env", "XDG_CACHE_HOME=" + folder.path().string()});
    client.emplace(host->port());
    create_topic(*client, "t", 4);
    find_loaded_coordinator(*client, "g");
  }
  [[nodiscard]] std::string reload() const { return command("reload"); }
  [[nodiscard]] std::string reload(const std::string& rest) const {
    configure(rest);
    return reload();
  }
  [[nodiscard]] std::string command(const std::string& words) const {
    return run_muster(words + " --data-dir '" + host->data_dir().string() + "'");
  }
  // A second build of the same assignor.
  [[nodiscard]] static std::string next() {
    return "[[plugin]]\nname = 'next'\npath = '" + built("libtunable2.so") + "'\n";
  }
  // Sets a config of the group "g" and returns the error message.
  std::string alter(std::string_view name, std::string_view value) {
    const auto response = client->ask<AlterResponse>(setting(name, value), 1);
    const auto& result = response.message.responses.at(0);
    return result.error_code == 0 ? "" : std::string(result.error_message.value_or("error"));
  }
  void expect_run(const std::string& group, const std::string& how) const {
    EXPECT_EQ(Beating(host->port(), group, "tunable").join().message.error_code, 0);
    EXPECT_TRUE(eventually([&] { return host->log().contains("ran for " + group + ": "); }));
    EXPECT_THAT(host->log(), HasSubstr("ran for " + group + ": " + how));
  }
  [[nodiscard]] fs::path process() const { return "/proc/" + std::to_string(host->pid()); }

  ScratchFolder folder;
  fs::path file = folder.path() / "muster.toml";
  fs::path library = folder.path() / "mine" / "tunable.so";
  std::string plugin_keys;
  std::optional<Served> host;
  std::optional<Client> client;
};

class ReloadWithIsolation : public Reload, public ::testing::WithParamInterface<std::string> {
 protected:
  ReloadWithIsolation() { plugin_keys = "isolation = '" + GetParam() + "'\n"; }
};

INSTANTIATE_TEST_SUITE_P(Each, ReloadWithIsolation, ::testing::Values("process", "none"));

TEST_P(ReloadWithIsolation, OverwrittenLibraryTakesEffectOnlyOnReload) {
  start(listed + mine());
  EXPECT_EQ(reload(), "reloaded: nothing to apply\nexit 0");
  install(2);
  expect_run("a", "build 1, plain");
  EXPECT_THAT(reload(),
              ::testing::MatchesRegex(
                  "tried assignor mine/tunable on 1 of 1 live groups\n"
                  "replaced assignor mine/tunable 0.1.0 .library changed. from .{8} to .{8}\n"
                  "1 group will be reassigned\nreloaded\nexit 0"));
  expect_run("b", "build 2, plain");
  EXPECT_THAT(reload(listed + ("group.tunable.word = 'new'\n" + mine())),
              AllOf(HasSubstr("group.tunable.word = new"), HasSubstr("(options changed)")));
  expect_run("c", "build 2, new");
  EXPECT_EQ(contents(process() / "maps").contains("tunable.so"), GetParam() == "none");
}

TEST_P(ReloadWithIsolation, LibraryFindsDependenciesRelativeToItself) {
  fs::create_directory(folder.path() / "lib");
  const fs::path dependency = folder.path() / "lib" / "libtunable_number.so";
  fs::copy_file(built("libtunable_number.so"), dependency);
  install(3);
  start(listed + mine());
  expect_run("g", "build 3, plain");
  EXPECT_THAT(host->log(), HasSubstr("mine: " + library.string())) << "what dladdr returned";
  host.reset();
  EXPECT_TRUE(fs::exists(dependency));
}

TEST_P(ReloadWithIsolation, AssignorValidatesGroupConfigsInTheirOrder) {
  start(listed + mine());
  client->send(joined({request(setting("tunable.word", "slow"), 1, 1),
                       request(setting("tunable.word", "last"), 1, 2)}));
  for (const int id : {1, 2}) {
    EXPECT_EQ(client->receive_as<AlterResponse>(1, id).message.responses.at(0).error_code, 0);
  }
  EXPECT_EQ(alter("tunable.word", "typo"),
            "assignor 'mine/tunable' rejects its options: no such word");
  expect_run("g", "build 1, last");
}

TEST_F(Reload, AddedAssignorCanBeListedAndRetired) {
  start("");
  EXPECT_THAT(reload(listed + mine()), HasSubstr("added assignor mine/tunable 0.1.0 (isolated)"));
  EXPECT_THAT(host->get("/api/v1/plugins"), HasSubstr(R"("isolation": "process")"));
  expect_run("g", "build 1, plain");
  EXPECT_THAT(reload(""), HasSubstr("retired assignor mine/tunable"));
  EXPECT_THAT(host->get("/api/v1/plugins"), Not(HasSubstr("tunable")));
}

TEST_F(Reload, StoredGroupConfigOutlivesItsAssignorAndBlocksNothing) {
  start(listed + mine());
  EXPECT_EQ(alter("tunable.word", "own"), "");
  EXPECT_THAT(reload(""), EndsWith("exit 0"));
  EXPECT_EQ(alter("consumer.session.timeout.ms", "50000"), "");
  EXPECT_EQ(alter("tunable.word", "own"), "Unknown group config name: tunable.word");
  EXPECT_THAT(reload(listed + mine()), EndsWith("exit 0"));
  expect_run("g", "build 1, own");
}

TEST_F(Reload, GroupGoesBackToItsAssignorWhenThatReturns) {
  start(mine());
  EXPECT_EQ(alter("consumer.assignor.name", "tunable"), "");
  EXPECT_THAT(reload(""), AllOf(HasSubstr("do not exist:\n  group 'g' names"), EndsWith("exit 0")));
  EXPECT_EQ(alter("consumer.session.timeout.ms", "50000"), "");
  EXPECT_EQ(Beating(host->port(), "g", "uniform").join().message.error_code, 0);
  EXPECT_THAT(host->log(), HasSubstr("consumer.assignor.name = tunable: using the default"));
  EXPECT_THAT(reload(mine()), EndsWith("exit 0"));
  EXPECT_TRUE(eventually([&] { return host->log().contains("ran for g: build 1"); }));
}

TEST_F(Reload, SecondBuildLeavesAGroupOnTheFirst) {
  start(mine());
  EXPECT_EQ(alter("consumer.assignor.name", "tunable"), "");
  EXPECT_EQ(Beating(host->port(), "g", "uniform").join().message.error_code, 0);
  EXPECT_THAT(reload(next() + mine()),
              AllOf(HasSubstr("group 'g' names the assignor mine/tunable"), EndsWith("exit 3")));
  EXPECT_THAT(reload(mine() + next()), EndsWith("0 groups will be reassigned\nreloaded\nexit 0"));
  EXPECT_THAT(command("group rebalance g"), EndsWith("exit 0"));
  EXPECT_THAT(host->log(), AllOf(HasSubstr("means mine/tunable, not next/tunable"),
                                 HasSubstr("ran for g: build 1"), Not(HasSubstr("build 2"))));
  EXPECT_THAT(command("group config g --set consumer.assignor.shadow=tunable"),
              AllOf(HasSubstr("means mine/tunable, not next/tunable"), EndsWith("exit 0")));
}

TEST_F(Reload, GroupLosesTheAssignorOfItsConfigOnlyByForce) {
  start(mine());
  EXPECT_EQ(Beating(host->port(), "g", "uniform").join().message.error_code, 0);
  const std::string renamed = "[[plugin]]\nname = 'other'\npath = 'mine/tunable.so'\n";
  for (const std::string config : {"consumer.assignor.shadow", "consumer.assignor.name"}) {
    EXPECT_EQ(alter(config, "mine/tunable"), "");
    for (const std::string& rest : {std::string(), renamed, mine() + "enabled = false\n"}) {
      EXPECT_THAT(reload(rest), AllOf(HasSubstr("mine/tunable in " + config), EndsWith("exit 3")));
    }
  }
  EXPECT_TRUE(eventually([&] { return host->log().contains("assignor=tunable moves"); }));
  EXPECT_THAT(command("reload --force --json"),
              AllOf(HasSubstr("group 'g' names"), HasSubstr(R"("reassigned_groups": 1)")));
}

TEST_F(Reload, RenamedPluginStillServesAShortName) {
  start(mine());
  EXPECT_EQ(alter("consumer.assignor.name", "tunable"), "");
  EXPECT_EQ(Beating(host->port(), "g", "uniform").join().message.error_code, 0);
  EXPECT_THAT(reload("[[plugin]]\nname = 'other'\npath = 'mine/tunable.so'\n"),
              EndsWith("0 groups will be reassigned\nreloaded\nexit 0"));
}

TEST_F(Reload, ListKeepsAnEntryThatMembersAskFor) {
  start("");
  EXPECT_EQ(Beating(host->port(), "g", "range").join().message.error_code, 0);
  const std::string only_uniform = "group.consumer.assignors = ['uniform']\n";
  EXPECT_THAT(reload(only_uniform),
              AllOf(HasSubstr("the members of group 'g' ask for"), EndsWith("exit 3")));
  EXPECT_EQ(alter("consumer.assignor.name", "range"), "");
  EXPECT_THAT(reload(), EndsWith("0 groups will be reassigned\nreloaded\nexit 0"));
}

TEST_F(Reload, AnyErrorLeavesEverythingAsItWas) {
  plugin_keys = "optional = true\n";
  start(listed + mine());
  install(2);
  const auto refused = [](const char* why) { return AllOf(HasSubstr(why), EndsWith("exit 3")); };
  EXPECT_THAT(reload("= ="), refused("muster.toml:"));
  EXPECT_THAT(reload(listed), refused("no loaded plugin exports 'tunable'"));
  EXPECT_THAT(reload("group.consumer.assignors = []\n"), refused("group.consumer.assignors"));
  EXPECT_THAT(reload(mine() + "isolation = 'thread'\n"), refused("must be one of process, none"));
  EXPECT_THAT(reload(mine() + "memory_mb = 0\n"), refused("must be between 16 and"));
  EXPECT_THAT(reload("group.tunable.word = 'typo'\n" + mine()), refused("no such word"));
  EXPECT_THAT(run_muster("check '" + file.string() + "'"), refused("no such word"));
  write_manifest("0.0.9");
  EXPECT_THAT(reload(mine()), refused("install the plugin.toml"));
  fs::resize_file(library, 2000);
  EXPECT_THAT(reload(), refused("tunable.so: the library is truncated"));
  fs::resize_file(library, 0);
  EXPECT_THAT(reload(), AllOf(refused("file too short"), Not(HasSubstr("/proc/"))));
  EXPECT_EQ(host->metric("muster_reload_last_successful"), 0);
  expect_run("g", "build 1, plain");
}

TEST_F(Reload, OtherChangesAreNamedAndNotApplied) {
  start("");
  const std::string restart =
      "needs a restart: host.workers\nneeds a restart: plugin 'disk' (added)\n"
      "needs a restart: group.consumer.heartbeat.interval.ms\n";
  EXPECT_EQ(reload("group.consumer.heartbeat.interval.ms = 6000\nstore.sync = 'os'\n"
                   "[host]\nworkers = 3\nthreads = 0\n[log]\nlevel = 'warn'\n"
                   "[[plugin]]\nname = 'disk'\nid = 'org.muster.store.rocksdb'\n"),
            "log.level = warn\n" + restart + "reloaded\nexit 0");
  EXPECT_EQ(reload(), restart + "reloaded: nothing to apply\nexit 0");
  EXPECT_THAT(host->log(), Not(HasSubstr("reloaded")));
  EXPECT_LE(Beating(host->port(), "g", "uniform").join().message.heartbeat_interval_ms, 5000);
  EXPECT_EQ(host->metric("muster_reload_restart_needed"), 3);
}

TEST_F(Reload, IsRefusedOverTcp) {
  start("");
  EXPECT_EQ(client->ask<protocol::ReloadResponse>(protocol::ReloadRequest{}, 0).message.error_code,
            protocol::code(protocol::Error::cluster_authorization_failed));
}

TEST_F(Reload, ValidationThatCrashesOrHangsRefusesTheConfig) {
  plugin_keys = "deadline_ms = 1500\n";
  start(listed + mine());
  EXPECT_THAT(alter("tunable.word", "hang"), HasSubstr("could not validate"));
  EXPECT_THAT(alter("tunable.word", "crash"), HasSubstr("could not validate"));
  EXPECT_EQ(alter("consumer.session.timeout.ms", "50000"), "");
}

TEST_F(Reload, HundredSighupsLeakNoDescriptorsOrChildren) {
  start(listed + mine());
  const auto resources = [&] {
    auto count = std::distance(fs::directory_iterator(process() / "fd"), {});
    for (const auto& task : fs::directory_iterator(process() / "task")) {
      std::ifstream children(task.path() / "children");
      for (int pid = 0; children >> pid;) ++count;
    }
    return count;
  };
  const auto before = resources();
  for (int round = 1; round <= 100; ++round) {
    install(1 + round % 2);
    ::kill(host->pid(), SIGHUP);
    ASSERT_TRUE(eventually(
        [&] { return host->metric(R"(muster_reloads_total{result="applied"})") == round; }));
  }
  // The copy of the library that the host started with stays open.
  EXPECT_TRUE(eventually([&] { return resources() <= before + 1; })) << resources() - before;
  EXPECT_EQ(alter("tunable.word", "still-connected"), "");
  expect_run("g", "build 1, still-connected");
}

}  // namespace
}  // namespace muster::sockets
