// What the command line says about itself: its version, its commands and their completion.
#include "command.hpp"
#include "served.hpp"

#include <gmock/gmock.h>

namespace muster::commands {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

TEST(Usage, TheVersionFlagPrintsWhatTheCommandPrints) {
  const Ran flag = muster({"--version"});
  EXPECT_EQ(flag.code, 0);
  EXPECT_THAT(flag.out, StartsWith("muster "));
  EXPECT_EQ(flag.out, muster({"version"}).out);
}

TEST(Usage, AnUnknownCommandIsNamedWithTheValidOnes) {
  const Ran top = muster({"srve", "my.toml"});
  EXPECT_EQ(top.code, 2);
  EXPECT_THAT(top.err, AllOf(HasSubstr("unknown command 'srve'; did you mean 'serve'?"),
                             HasSubstr("'muster' are: serve, check, ")));
  const Ran nested = muster({"topic", "remove", "t"});
  EXPECT_EQ(nested.code, 2);
  EXPECT_EQ(nested.err,
            "unknown command 'remove'\n"
            "The commands of 'muster topic' are: create, list, describe, add-partitions, delete\n");
  EXPECT_THAT(muster({"topic"}).err, StartsWith("a command is required\n"));
  EXPECT_THAT(muster({"topic", "--list"}).err, StartsWith("a command is required before '--list'"));
}

TEST(Usage, CommandsAndFlagsAreCompleted) {
  EXPECT_EQ(muster({"--complete", "to"}).out, "topic\n");
  EXPECT_EQ(muster({"--complete", "topic", "de"}).out, "describe\ndelete\n");
  EXPECT_EQ(muster({"--complete", "group", "rebalance", "g", "--dr"}).out, "--dry-run\n");
  EXPECT_EQ(muster({"--complete", "group", "reset-offsets", "g", "--to-"}).out,
            "--to-earliest\n--to-latest\n--to-offset\n--to-datetime\n");
  EXPECT_EQ(muster({"--complete", "topic", "add-partitions", "t", "--to"}).out, "--total\n");
  EXPECT_EQ(muster({"--complete", "plugin", "probe", "--he"}).out, "--help\n");
  EXPECT_EQ(muster({"--complete", "state", "import", "f", "--re"}).out, "--replace\n");
  EXPECT_EQ(muster({"--complete", "cluster", ""}).out, "status\n");
  EXPECT_EQ(muster({"--complete", "serve", ""}).out, "");
}

TEST(Usage, AnUnknownStateOrTypeIsNamedWithTheValidOnes) {
  const sockets::Served host;
  const std::string address = "127.0.0.1:" + std::to_string(host.port());
  const auto list = [&](const std::string& flag, const std::string& value) {
    return muster({"group", "list", "--bootstrap-server", address, flag, value});
  };
  EXPECT_EQ(list("--state", "stable, EMPTY").code, 0);
  const Ran state = list("--state", "Empty,Stabel");
  EXPECT_EQ(state.code, 2);
  EXPECT_THAT(state.err,
              AllOf(HasSubstr("unknown group state 'Stabel'; did you mean 'Stable'? The "),
                    HasSubstr("Reconciling")));
  const Ran type = list("--type", "queue");
  EXPECT_EQ(type.code, 2);
  EXPECT_THAT(type.err, HasSubstr("the types are classic, consumer, share, streams"));
}

}  // namespace
}  // namespace muster::commands
