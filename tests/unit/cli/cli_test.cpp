// The commands, from arguments to output and exit code.
#include "cli/cli.hpp"

#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

#include <iterator>
#include <sstream>

#include "support/paths.hpp"

namespace muster::host {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;
using CommandLine = std::vector<std::string>;

const std::string bad = muster::testing::build_path("bad_plugins");

// Fixtures that load well stand for a whole host.
std::string good_config(const std::string& more = "") {
  return "defaults = false\n[[plugin]]\nname = \"s\"\npath = \"" + bad +
         "/store_fences/store_fences.so\"\n" + "[[plugin]]\nname = \"b\"\npath = \"" + bad +
         "/store_fences/store_fences.so\"\n" + "[bind]\nstore = \"s\"\nbroker = \"b\"\n" + more;
}

class Cli : public ::testing::Test {
 protected:
  int run(std::vector<std::string> arguments) {
    out_.str("");
    err_.str("");
    std::vector<const char*> argv{"muster"};
    for (const std::string& argument : arguments) argv.push_back(argument.c_str());
    CliHooks hooks;
    hooks.serve = [this](const HostConfig& config) {
      served_ = config;
      return 7;
    };
    hooks.out = &out_;
    hooks.err = &err_;
    return run_cli(static_cast<int>(argv.size()), argv.data(), hooks);
  }
  [[nodiscard]] std::string out() const { return out_.str(); }
  [[nodiscard]] std::string err() const { return err_.str(); }

  std::optional<HostConfig> served_;
  std::ostringstream out_;
  std::ostringstream err_;
  muster::testing::ScratchFolder folder_;
};

TEST_F(Cli, VersionIsTheProjects) {
  EXPECT_EQ(run({"version"}), 0);
  EXPECT_THAT(out(), ::testing::MatchesRegex("muster " MUSTER_VERSION
                                             "( [(]commit [0-9a-f]{8}(-dirty)?[)])?\n"));
}

TEST_F(Cli, NothingAndNonsenseAreUsageErrors) {
  EXPECT_EQ(run({}), 2);
  EXPECT_EQ(run({"srve"}), 2);
  EXPECT_EQ(run({"serve", "--what"}), 2);
  EXPECT_EQ(run({"plugin"}), 2);
  EXPECT_EQ(run({"plugin", "describe"}), 2);
  EXPECT_THAT(err(), HasSubstr("PLUGIN is required"));
}

TEST_F(Cli, AMisspeltFlagOrCommandGetsASuggestion) {
  const auto error = [&](const CommandLine& words) {
    EXPECT_EQ(run(words), 2);
    return err();
  };
  EXPECT_EQ(error({"serve", "--upstraem=a:1"}),
            "unknown flag '--upstraem'; did you mean '--upstream'?\n");
  EXPECT_THAT(error({"--verison"}), HasSubstr("did you mean '--version'?"));
  EXPECT_THAT(error({"assign", "--inptu", "f"}), HasSubstr("did you mean '--input'?"));
  EXPECT_THAT(error({"group", "rebalance", "g", "--dry"}), HasSubstr("did you mean '--dry-run'?"));
  EXPECT_THAT(error({"topic", "list", "-json"}), HasSubstr("did you mean '--json'?"));
  EXPECT_THAT(error({"group", "reset", "g"}), HasSubstr("did you mean 'reset-offsets'?"));
  EXPECT_THAT(error({"plugn", "check", "a", "b"}), HasSubstr("'plugn'; did you mean 'plugin'?"));
  EXPECT_THAT(error({"serve", "--frobnicate"}),
              AllOf(HasSubstr("--frobnicate"), Not(HasSubstr("mean"))));
  EXPECT_THAT(error({"plugin", "probe", "p", "--hree"}), Not(HasSubstr("--here")));
}

TEST_F(Cli, HelpIsNoError) {
  EXPECT_EQ(run({"--help"}), 0);
  EXPECT_THAT(out(), AllOf(HasSubstr("serve"), HasSubstr("check"), HasSubstr("plugin")));
  EXPECT_EQ(run({"plugin", "probe", "--help"}), 0);
  EXPECT_THAT(out(), ::testing::Not(HasSubstr("--here")));
}

TEST_F(Cli, TheHelpCommandPrintsWhatTheFlagDoes) {
  for (CommandLine words : {CommandLine{}, {"serve"}, {"group"}, {"group", "describe", "g"}}) {
    words.emplace_back("--help");
    ASSERT_EQ(run(words), 0);
    const std::string expected = out();
    words.pop_back();
    words.insert(words.begin(), "help");
    EXPECT_EQ(run(words), 0);
    EXPECT_EQ(out(), expected);
  }
  EXPECT_EQ(run({"help", "group", "lst"}), 2);
  EXPECT_THAT(err(), StartsWith("unknown command 'lst'; did you mean 'list'?\n"));
}

TEST_F(Cli, ListenSetsTheAddressOfTheListener) {
  EXPECT_EQ(run({"serve", folder_.write("c.toml", good_config()), "--listen", "127.0.0.2:19"}), 7);
  ASSERT_TRUE(served_);
  EXPECT_EQ(served_->listeners[0].bind.host, "127.0.0.2");
  EXPECT_EQ(served_->listeners[0].bind.port, 19);
}

TEST_F(Cli, APluginInPlaceOfTheConfigurationGetsASuggestion) {
  for (const std::string& plugin :
       CommandLine{folder_.write("mine.py", "import sys\n"), folder_.write("mine.jar", "PK"),
                   bad + "/store_fences/store_fences.so", bad + "/store_fences"}) {
    const std::string advice = "; did you mean '--plugin " + plugin + "'?\n";
    for (CommandLine words : {CommandLine{"serve"}, {"check"}, {"config", "plugins"}}) {
      words.push_back(plugin);
      EXPECT_EQ(run(words), 3);
      EXPECT_THAT(err(), HasSubstr(": this is not a configuration file" + advice));
    }
    EXPECT_EQ(run({"serve", "c.toml", plugin}), 2);
    EXPECT_THAT(err(), HasSubstr(advice));
  }
  EXPECT_EQ(run({"serve", folder_.write("config.py", good_config())}), 7);
}

TEST_F(Cli, TheManualHasEveryCommandWithItsFlags) {
  ASSERT_EQ(run({"manual"}), 0);
  std::string manual = out();
  EXPECT_THAT(manual, AllOf(StartsWith(".TH MUSTER 1 "), HasSubstr("\n.SH EXIT STATUS\n")));
  std::erase_if(manual, [](char c) { return c == '\\' || c == '&'; });
  const auto completions = [&](CommandLine words, const char* start) {
    words.front() = "--complete";
    words.emplace_back(start);
    run(words);
    std::istringstream lines(out());
    return CommandLine(std::istream_iterator<std::string>(lines), {});
  };
  std::vector<CommandLine> commands{{"muster"}};
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const CommandLine command = commands[i];
    const CommandLine names = completions(command, "");
    for (const std::string& name : names) commands.emplace_back(command).push_back(name);
    if (!names.empty()) continue;
    std::string title;
    for (const std::string& word : command) title += (title.empty() ? ".SS \"" : " ") + word;
    const std::size_t start = manual.find(title);
    ASSERT_NE(start, std::string::npos) << title;
    const std::string entry = manual.substr(start, manual.find("\n.S", start) - start);
    for (const std::string& flag : completions(command, "--")) {
      EXPECT_TRUE(flag == "--help" || entry.contains(flag)) << title << " " << flag;
    }
  }
  EXPECT_GT(commands.size(), 30U);
  EXPECT_THAT(manual, Not(HasSubstr("--here")));
}

TEST_F(Cli, ServeHandsOverTheConfigurationAndReturnsTheCode) {
  const auto file = folder_.write("c.toml", good_config());
  EXPECT_EQ(run({"serve", file, "--set", "listener.bind=127.0.0.1:0", "--set", "node.id=4"}), 7);
  ASSERT_TRUE(served_);
  EXPECT_EQ(served_->listeners[0].bind.port, 0);
  EXPECT_EQ(served_->node_id, 4);
}

TEST_F(Cli, ServeWithoutAFileUsesTheBuiltInConfiguration) {
  EXPECT_EQ(run({"serve"}), 7);
  ASSERT_TRUE(served_);
  EXPECT_EQ(served_->source, "(built-in)");
}

TEST_F(Cli, EveryCommandThatReadsAConfigurationTakesItWithTheSameFlags) {
  const std::string file = folder_.write("c.toml", "[log]\nlevel = 1\n");
  const std::vector<CommandLine> commands{{"serve"},
                                          {"check"},
                                          {"config", "show"},
                                          {"config", "plugins"},
                                          {"data", "verify"},
                                          {"state", "export", "s"},
                                          {"reload"},
                                          {"cluster", "status"},
                                          {"group", "list"},
                                          {"group", "config", "g"},
                                          {"topic", "create", "t", "--config", "a=b"},
                                          {"plugin", "list"},
                                          {"plugin", "options", "p"}};
  for (const char* flag : {"--config", "--config-file"}) {
    for (CommandLine words : commands) {
      SCOPED_TRACE(words.front() + " " + flag);
      words.insert(words.end(), {flag, file, "--config", file});
      EXPECT_EQ(run(words), 3);
      EXPECT_THAT(err(), HasSubstr("c.toml:2: 'log.level'"));
      words.insert(words.end(), {"--config-file", "other.toml"});
      EXPECT_EQ(run(words), 2);
      EXPECT_THAT(err(), AllOf(StartsWith("two configuration files"), HasSubstr("other.toml")));
    }
  }
  EXPECT_EQ(run({"serve", file, "--config", file}), 3);
  EXPECT_EQ(run({"serve", "other.toml", "--config", file}), 2);
  EXPECT_EQ(run({"topic", "create", "t", "--config", file, "--data-dir", "d"}), 2);
  EXPECT_EQ(run({"serve", "--set", "ssl.key.password", "hunter2", "--config", file}), 2);
  EXPECT_THAT(err(), Not(HasSubstr("hunter2")));
}

TEST_F(Cli, ReloadTakesAServerOrADataDirectory) {
  EXPECT_EQ(run({"reload", "--help"}), 0);
  EXPECT_THAT(out(), AllOf(HasSubstr("--data-dir"), HasSubstr("--server requires this")));
  EXPECT_EQ(run({"reload", "--server", "9092"}), 2);
  EXPECT_THAT(err(), StartsWith("--server must be HOST:PORT"));
  EXPECT_EQ(run({"reload", "--server", "127.0.0.1:1", "--data-dir", "d"}), 2);
  EXPECT_THAT(err(), StartsWith("--server excludes --data-dir"));
}

TEST_F(Cli, WrongConfigurationIsCodeThreeAndOneLineAMistake) {
  const auto file = folder_.write("c.toml", good_config("[log]\nlevel = 1\nformat = \"x\"\n"));
  EXPECT_EQ(run({"serve", file}), 3);
  EXPECT_FALSE(served_);
  EXPECT_EQ(err(), file.string() + ":12: 'log.level' must be a string, but is an integer\n" +
                       file.string() + ":13: 'log.format' must be one of text, json, but is 'x'\n");
}

TEST_F(Cli, CheckGoesAsFarAsThePluginsAndTheirOptions) {
  EXPECT_EQ(run({"check", folder_.write("c.toml", good_config())}), 3);
  EXPECT_THAT(err(), HasSubstr("plugin 'b' exports no muster.broker/1"));
}

TEST_F(Cli, CheckOfARefusedPluginIsCodeFour) {
  const auto file = folder_.write("c.toml", good_config("[[plugin]]\nname = \"x\"\npath = \"" +
                                                        bad + "/null_slot/null_slot.so\"\n"));
  EXPECT_EQ(run({"check", file}), 4);
  EXPECT_THAT(err(), HasSubstr("c.toml:11: plugin 'x' was rejected: "));
}

TEST_F(Cli, ListShowsWhatIsOnTheSearchPathWithoutRunningIt) {
  EXPECT_EQ(run({"plugin", "list", "--folder", bad}), 0);
  EXPECT_THAT(out(), HasSubstr("org.example.bad.entry_crashes"));
  EXPECT_THAT(out(), HasSubstr("muster.store/1 store_fences"));
  EXPECT_THAT(err(), HasSubstr("bad_manifest/plugin.toml:1: "));
}

TEST_F(Cli, ListOfAConfigurationShowsStates) {
  const auto file = folder_.write(
      "c.toml", "[[plugin]]\nname = \"s\"\nenabled = false\npath = \"" + bad +
                    "/store_fences/store_fences.so\"\n[[plugin]]\nname = \"x\"\noptional = true\n"
                    "path = \"" +
                    bad +
                    "/null_slot/null_slot.so\"\n"
                    "[bind]\nstore = \"s\"\nbroker = \"s\"\n");
  EXPECT_EQ(run({"plugin", "list", "--config", file}), 0);
  EXPECT_THAT(out(), HasSubstr("disabled"));
  EXPECT_THAT(out(), HasSubstr("refused"));
  EXPECT_THAT(out(), HasSubstr("callback 'assign' is NULL"));
}

TEST_F(Cli, DescribeKnowsOnePlugin) {
  EXPECT_EQ(run({"plugin", "describe", "org.example.bad.store_fences", "--folder", bad}), 0);
  EXPECT_THAT(out(), HasSubstr("export   muster.store/1 store_fences, 0 options\n"));
  EXPECT_EQ(run({"plugin", "describe", "org.example.bad.store_fence", "--folder", bad}), 1);
  EXPECT_THAT(err(), AllOf(StartsWith("no plugin has the name, id or path "
                                      "'org.example.bad.store_fence'; did you mean "),
                           HasSubstr("'org.example.bad.store_fences'? The plugins are: ")));
}

TEST_F(Cli, APluginIsFoundByItsNameIdOrPath) {
  const std::string file = folder_.write("c.toml", good_config());
  for (const std::string& word :
       CommandLine{"s", "store_fences", "org.example.bad.store_fences", bad + "/store_fences",
                   bad + "/store_fences/store_fences.so"}) {
    EXPECT_EQ(run({"plugin", "describe", word, "--config", file}), 0) << err();
    EXPECT_THAT(out(), StartsWith("id       org.example.bad.store_fences\n"));
  }
}

TEST_F(Cli, AnAmbiguousPluginNameIsRefusedWithTheIds) {
  const auto install = [&](const std::string& plugin, const std::string& folder) {
    std::filesystem::copy(bad + "/" + plugin, folder_.path() / folder);
    std::filesystem::rename(folder_.path() / folder / (plugin + ".so"),
                            folder_.path() / folder / "twin.so");
  };
  install("store_fences", "a");
  install("assign_twice", "b");
  EXPECT_EQ(run({"plugin", "describe", "twin", "--folder", folder_.path()}), 1);
  EXPECT_THAT(err(),
              HasSubstr("id of one: org.example.bad.assign_twice, org.example.bad.store_fences"));
  EXPECT_EQ(run({"plugin", "describe", "assign_twice", "--folder", folder_.path()}), 0) << err();
  EXPECT_THAT(out(), HasSubstr("b/twin.so"));
}

TEST_F(Cli, ServeLooksUpAPluginOnTheSearchPathOfItsConfiguration) {
  EXPECT_EQ(run({"serve", "--set", "plugins.search_path=" + bad, "--plugin", "assign_twice"}), 7);
  ASSERT_TRUE(served_);
  EXPECT_EQ(served_->plugins.back().path, bad + "/assign_twice/assign_twice.so");
  EXPECT_EQ(run({"serve", "--set", "plugins.search_path=" + bad, "--plugin", "assign_twcie"}), 4);
  EXPECT_THAT(err(), HasSubstr("did you mean 'assign_twice'?"));
}

TEST_F(Cli, OptionsAreListedWithTheirBounds) {
  EXPECT_EQ(run({"plugin", "options", "org.example.bad.bad_option", "--folder", bad}), 0);
  EXPECT_THAT(out(), StartsWith("bad.option.number (int64, host): default many"));
}

TEST_F(Cli, ProbeOfAGoodPluginSaysWhatItIs) {
  EXPECT_EQ(run({"plugin", "probe", bad + "/assign_twice/assign_twice.so"}), 0) << err();
  EXPECT_THAT(out(), HasSubstr("good: org.example.bad.assign_twice 0.1.0"));
}

TEST_F(Cli, ProbeOfABadPluginIsCodeFour) {
  EXPECT_EQ(run({"plugin", "probe", bad + "/entry_crashes/entry_crashes.so"}), 4);
  EXPECT_THAT(err(), HasSubstr("entry_crashes.so: the entry point "));
  EXPECT_EQ(run({"plugin", "probe", bad + "/lying_id/lying_id.so"}), 4);
  EXPECT_THAT(err(), HasSubstr("org.example.honest"));
  EXPECT_EQ(run({"plugin", "probe", "/nowhere.so"}), 4);
  EXPECT_EQ(err(), "/nowhere.so does not exist\n");
  EXPECT_THAT(out(), IsEmpty());
}

}  // namespace
}  // namespace muster::host
