// Short configurations, --plugin, the environment, `check` and `config show`, with the built
// binary.
#include "commands/command.hpp"
#include "heartbeats.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

#include <gmock/gmock.h>

#include <cstdlib>
#include <utility>

namespace muster::commands::config_commands_test {

namespace fs = std::filesystem;
using nlohmann::json;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using Words = std::vector<std::string>;

class Variable {
 public:
  // NOLINTBEGIN(concurrency-mt-unsafe): the tests have one thread
  Variable(const char* name, const std::string& value) : name_(name) {
    ::setenv(name, value.c_str(), 1);
  }
  ~Variable() { ::unsetenv(name_); }
  // NOLINTEND(concurrency-mt-unsafe)
  Variable(const Variable&) = delete;
  Variable& operator=(const Variable&) = delete;

 private:
  const char* name_;
};

class Configured : public ::testing::Test {
 protected:
  // Copies a library into the scratch folder, without its plugin.toml.
  [[nodiscard]] std::string bare(const std::string& library, const std::string& name) const {
    fs::copy_file(library, folder_.path() / name);
    return folder_.path() / name;
  }
  [[nodiscard]] std::string file(const std::string& text) const {
    return folder_.write("c.toml", text);
  }
  static json show(Words words) {
    words.insert(words.begin(), {"config", "show", "--json"});
    return muster(words).json();
  }
  // On free ports and in the scratch folder, unless `words` say otherwise.
  [[nodiscard]] Ran run(const std::string& command, Words words) const {
    words.insert(words.begin(),
                 {command, "--set", "listener.bind=127.0.0.1:0", "--set", "admin.bind=", "--set",
                  "host.data_dir=" + (folder_.path() / "data").string()});
    return muster(words);
  }
  static std::string assignor_of_a_new_group(const sockets::Served& host, const std::string& id) {
    sockets::Client client(host.port());
    sockets::find_loaded_coordinator(client, id);
    protocol::ConsumerGroupHeartbeatRequest join;
    join.group_id = id;
    join.member_id = "m";
    join.rebalance_timeout_ms = 60000;
    join.subscribed_topic_names.emplace().assign({"t"});
    join.topic_partitions.emplace();
    EXPECT_EQ(client.ask<protocol::ConsumerGroupHeartbeatResponse>(join, 1).message.error_code, 0);
    return muster({"group", "describe", id, "--data-dir", host.data_dir()}).out;
  }
  static void create_topic(const sockets::Served& host) {
    sockets::Client client(host.port());
    sockets::create_topic(client, "t", 2);
  }

  sockets::ScratchFolder folder_;
  std::string good_ = testing::bad_plugin_path("no_manifest");
  Words patient_{"assignor.wait.ms=20000", "offsets.topic.num.partitions=1"};
};

TEST_F(Configured, APathAndOneOptionMakeABareLibraryServe) {
  (void)bare(good_, "libmine.so");
  const sockets::Served host(patient_, file("[[plugin]]\npath = 'libmine.so'\n[options]\n"
                                            "group.consumer.assignors = 'no_manifest,range'\n"));
  create_topic(host);
  EXPECT_THAT(assignor_of_a_new_group(host, "g"), HasSubstr("no_manifest"));
  EXPECT_THAT(host.log(), AllOf(HasSubstr("starting Muster version="),
                                HasSubstr("plugin=mine id=org.example.bad.no_manifest"),
                                HasSubstr("store=rocksdb broker=embedded")));

  const std::string valid =
      "the valid names are failover, lag-aware, no_manifest, range, spread, uniform";
  const std::string servers = "127.0.0.2:" + std::to_string(host.port()) +
                              ",PLAINTEXT://127.0.0.1:" + std::to_string(host.port());
  EXPECT_THAT(muster({"group", "rebalance", "g", "--assignor", "x", "--server", servers}).err,
              HasSubstr(valid));
  EXPECT_THAT(
      muster({"group", "config", "g", "--set", "consumer.assignor.name=x", "--server", servers})
          .err,
      HasSubstr(valid));
}

TEST_F(Configured, AnOwnLibraryKeepsTheNameSpread) {
  const std::string library = testing::bad_plugin_path("spread");
  (void)bare(library, "libspread.so");
  (void)bare(library, "mine.so");
  for (const auto& [keys, name] : {std::pair("path = 'libspread.so'", "spread"),
                                   std::pair("name = 'spread'\npath = 'mine.so'", "spread"),
                                   std::pair("path = 'mine.so'", "mine")}) {
    const std::string config = file(std::string("[[plugin]]\n") + keys +
                                    "\n[options]\ngroup.consumer.assignors = 'spread'\n");
    const sockets::Served host(patient_, config);
    create_topic(host);
    EXPECT_THAT(assignor_of_a_new_group(host, "g"), HasSubstr("spread"));
    EXPECT_THAT(host.log(),
                HasSubstr(std::string("plugin=") + name + " id=org.example.bad.spread"));
    EXPECT_THAT(muster({"plugin", "describe", "spread", "--config", config}).out,
                HasSubstr("org.example.bad.spread"));
  }
  EXPECT_NE(run("check", {file("[[plugin]]\nname = 'spread'\npath = 'missing.so'\n")}).code, 0);
}

TEST_F(Configured, PluginOnTheCommandLineIsTheDefaultAcrossAReload) {
  const std::string library = bare(good_, "mine.so");
  const sockets::Served host(patient_, {}, {"sh", "-c", R"(exec "$@" --plugin "$0")", library});
  create_topic(host);
  EXPECT_THAT(host.log(), HasSubstr("group.consumer.assignors=no_manifest,uniform,range"));
  EXPECT_EQ(muster({"reload", "--data-dir", host.data_dir()}).out, "reloaded: nothing to apply\n");
  EXPECT_THAT(assignor_of_a_new_group(host, "g"), HasSubstr("no_manifest"));
}

TEST_F(Configured, PluginLeavesAnExplicitListAlone) {
  const Ran ran = muster(
      {"config", "show", "--json", "--plugin", good_, "--set", "group.consumer.assignors=range"});
  EXPECT_EQ(ran.json()["options"]["group.consumer.assignors"]["value"], json({"range"}));
  EXPECT_THAT(ran.err, HasSubstr("--plugin does not make 'no_manifest' the default assignor"));
}

TEST_F(Configured, ALibraryWithTheIdOfADefaultPluginTakesItsPlace) {
  const std::string library = bare(testing::plugin_path("range"), "other.so");
  json shown = show({"--plugin", library});
  EXPECT_EQ(shown["plugins"]["range"]["value"]["path"], library);
  EXPECT_FALSE(shown["plugins"].contains("other"));
  EXPECT_EQ(shown["options"]["group.consumer.assignors"]["value"], json({"range", "uniform"}));
}

TEST_F(Configured, ListsThePluginsThatItNeedsWithoutLoadingThem) {
  const std::string config =
      file("[[plugin]]\nid = 'org.example.absent'\n[[plugin]]\nname = 'memory'\nenabled = false\n");
  const Ran ran = muster({"config", "plugins", config, "--upstream", "k:9092", "--plugin", good_});
  EXPECT_THAT(ran.out, AllOf(HasSubstr("\norg.muster.broker.gateway\n"),
                             HasSubstr("\norg.example.absent\n"), HasSubstr("\n" + good_ + "\n"),
                             Not(HasSubstr("broker.embedded")), Not(HasSubstr("store.memory"))));
}

TEST_F(Configured, AnInstalledPluginIsTakenByItsNameOrId) {
  for (const char* word : {"range", "org.muster.assignor.range"}) {
    EXPECT_EQ(show({"--plugin", word})["options"]["group.consumer.assignors"]["value"],
              json({"range", "uniform"}));
    EXPECT_THAT(muster({"plugin", "probe", word}).out,
                HasSubstr("good: org.muster.assignor.range"));
    EXPECT_THAT(muster({"plugin", "check", word, "--set", "x=1"}).err,
                HasSubstr("group.consumer.assignor.range.co.partitioned"));
  }
}

TEST_F(Configured, AnAddedGroupProtocolIsBound) {
  const std::string protocol = testing::bad_plugin_path("decide_nothing");
  const json groups{"offsets", "classic", "consumer", "streams", "transactions", "decide_nothing"};
  const std::string no_share = "[[plugin]]\nname = 'share'\nenabled = false\n";
  EXPECT_EQ(show({file(no_share), "--plugin", protocol})["settings"]["bind.groups"]["value"],
            groups);
  EXPECT_EQ(show({file(no_share + "[[plugin]]\npath = '" + protocol +
                       "'\n")})["settings"]["bind.groups"]["value"],
            groups);
}

TEST_F(Configured, AManifestAmongSeveralLibrariesDescribesTheOneWithItsId) {
  const std::string described = bare(testing::bad_plugin_path("assign_fails"), "liba.so");
  const std::string other = bare(good_, "libb.so");
  folder_.write("plugin.toml", "id = 'org.example.bad.assign_fails'\nversion = '9'\n");
  EXPECT_EQ(muster({"plugin", "probe", other}).code, 0);
  EXPECT_THAT(muster({"plugin", "probe", described}).err, HasSubstr("declares version '9'"));
  const std::string crashing = bare(testing::bad_plugin_path("entry_crashes"), "libc.so");
  const Ran ran = run("check", {"--plugin", crashing});
  EXPECT_EQ(ran.code, 4);
  EXPECT_THAT(ran.err, HasSubstr("libc.so: the entry point "));
}

TEST_F(Configured, ShowNamesTheSourceOfEachValue) {
  const Variable assignors("MUSTER_GROUP_CONSUMER_ASSIGNORS", "range,uniform");
  const Variable overridden("MUSTER_NUM_PARTITIONS", "2");
  const Variable feature("MUSTER_FEATURES_SHARE_VERSION", "1");
  const std::string path = file("[options]\nauto.create.topics.enable = 'false'\n");
  json shown = show({path, "--set", "num.partitions=3"});
  const auto entry = [](const json& value, const char* source, const json& origin) {
    return json{{"value", value}, {"source", source}, {"origin", origin}};
  };
  EXPECT_EQ(shown["settings"]["bind.store"], entry("rocksdb", "default", nullptr));
  EXPECT_EQ(shown["options"]["auto.create.topics.enable"], entry(false, "file", path + ":2"));
  EXPECT_EQ(shown["options"]["group.consumer.assignors"],
            entry({"range", "uniform"}, "environment", "MUSTER_GROUP_CONSUMER_ASSIGNORS"));
  EXPECT_EQ(shown["options"]["num.partitions"], entry(3, "command-line", "--set num.partitions=3"));
  EXPECT_EQ(shown["features"]["share.version"]["value"], 1);
  EXPECT_THAT(muster({"config", "show", path}).out,
              ::testing::ContainsRegex("\nnum.partitions +MUSTER_NUM_PARTITIONS +2\n"));
}

TEST_F(Configured, TheDefaultsMeanWhatTheirFileSays) {
  json built_in = show({});
  json from_file = show({testing::source_path("config/embedded.toml")});
  for (const char* section : {"settings", "plugins", "options", "features"}) {
    ASSERT_EQ(built_in[section].size(), from_file[section].size());
    for (const auto& [name, entry] : from_file[section].items()) {
      EXPECT_EQ(built_in[section][name]["value"], entry["value"]) << name;
    }
  }
}

TEST_F(Configured, OnlyANearMissOfAVariableOrPropertyGetsAdvice) {
  const Variable kubernetes("MUSTER_PORT", "tcp://127.0.0.1:9092");
  const Variable service("MUSTER_SERVICE_HOST", "127.0.0.1");
  const Variable without_table("MUSTER_DATA_DIR", "/d");
  const Variable mistyped("MUSTER_GROUP_CONSUMER_ASSIGNOR", "range");
  const std::string path = folder_.write(
      "server.properties", "num.io.threads=8\nnum.partition=2\nprocess.roles=broker\n");
  const Ran ran = run("check", {path});
  EXPECT_EQ(ran.code, 0);
  EXPECT_EQ(ran.err,
            "warning: " + path +
                ":2: ignored 'num.partition'; did you mean 'num.partitions'?\n"
                "warning: ignored the environment variable MUSTER_DATA_DIR; did you mean "
                "MUSTER_HOST_DATA_DIR?\n"
                "warning: ignored the environment variable MUSTER_GROUP_CONSUMER_ASSIGNOR; "
                "did you mean MUSTER_GROUP_CONSUMER_ASSIGNORS?\n"
                "warning: " +
                path + ": ignored what Muster has no option for: num.io.threads, process.roles\n");
}

TEST_F(Configured, CheckRefusesWhatServeRefuses) {
  const std::string plain = folder_.write("plain", "");
  const std::string twice =
      folder_.write("twice.toml", "[[plugin]]\nname = 'again'\nid = 'org.muster.classic-group'\n");
  fs::create_directory(folder_.path() / "lost");
  folder_.write("lost/rocksdb.in-use", "");
  const std::pair<Words, const char*> mistakes[] = {
      {{"--set", "group.consumer.assignors="}, "must name an assignor"},
      {{"--set", "listeners=A://localhost:1,B://127.0.0.1:1"}, "cannot share a port"},
      {{"--set", "listener.bind=127.0.0.1:1", "--set", "admin.bind=127.0.0.1:1"},
       "and the admin listener (127.0.0.1:1) cannot share a port"},
      {{"--set", "listener.bind=no name:0"}, "cannot resolve 'no name'"},
      {{"--set", "log.retention.ms=0"}, "log.retention.ms must be unlimited"},
      {{"--set", "log.dir=" + plain + "/log"}, "Not a directory"},
      {{"--data-dir", plain + "/data"}, "cannot be written: Not a directory"},
      {{"--data-dir", folder_.path() / "lost"}, "the state of plugin 'rocksdb'"},
      {{"--plugin", testing::bad_plugin_path("create_fails")}, "the moon is not full"},
      {{twice}, "'again'"}};
  for (const auto& [words, why] : mistakes) {
    const Ran checked = run("check", words);
    ASSERT_EQ(checked.code, 3) << why << ": " << checked.err;
    EXPECT_THAT(checked.err, HasSubstr(why));
    const Ran served = run("serve", words);
    EXPECT_EQ(served.code, 3);
    EXPECT_THAT(served.err, HasSubstr(why));
  }
}

TEST_F(Configured, CheckCreatesAThirdPartyStoreUnlessItMayReachOutsideData) {
  Words words{"--plugin", testing::bad_plugin_path("store_create_fails")};
  EXPECT_THAT(run("check", words).err, HasSubstr("add --set bind.store=store_create_fails"));
  words.insert(words.end(), {"--set", "bind.store=store_create_fails"});
  EXPECT_THAT(run("check", words).err, HasSubstr("the database is not there"));
  words.insert(words.end(), {"--set", "store.url=somewhere"});
  const Ran ran = run("check", words);
  EXPECT_EQ(ran.code, 0);
  EXPECT_THAT(ran.err, HasSubstr("was not started for this check, because its option 'store.url'"));
}

TEST_F(Configured, CheckSaysThatItLeftOutAFileThatWasNotNamed) {
  folder_.write("muster.toml", "");
  const fs::path before = fs::current_path();
  fs::current_path(folder_.path());
  EXPECT_THAT(run("check", {}).err, HasSubstr("muster.toml was not checked"));
  EXPECT_THAT(run("check", {"muster.toml"}).err, Not(HasSubstr("was not checked")));
  fs::current_path(before);
}

TEST_F(Configured, CheckCreatesNothing) {
  const Variable scratch("TMPDIR", folder_.path());
  EXPECT_EQ(run("check", {"--set", "log.dir=" + (folder_.path() / "log").string()}).code, 0);
  EXPECT_TRUE(fs::is_empty(folder_.path()));
}

TEST_F(Configured, CheckPassesBesideTheRunningHost) {
  const std::string log_dir = "log.dir=" + (folder_.path() / "log").string();
  const sockets::Served host({log_dir});
  const std::string address = "127.0.0.1:" + std::to_string(host.port());
  const Ran ran = run("check", {"--data-dir", host.data_dir(), "--set", log_dir, "--set",
                                "listener.bind=" + address});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.err, HasSubstr("warning: " + address + " is in use now"));
  EXPECT_EQ(testing::contents(host.data_dir() / ".lock"), std::to_string(host.pid()) + "\n");
  create_topic(host);
}

}  // namespace muster::commands::config_commands_test
