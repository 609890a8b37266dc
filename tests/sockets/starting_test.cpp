// What keeps a host from starting: one sentence and the exit code of docs/command-line.md.
#include "served.hpp"

#include <gmock/gmock.h>

#include "support/paths.hpp"

namespace muster::sockets {
namespace {

using ::testing::HasSubstr;

class Starting : public ::testing::Test {
 protected:
  // `muster serve` with the embedded configuration and one more plugin.
  Ended serve_with(const std::string& library, const std::vector<std::string>& sets = {}) {
    return Served::refused(sets, with_assignor(folder_.path(), library, R"(["uniform"])"));
  }
  static std::string bad(const std::string& name) { return muster::testing::bad_plugin_path(name); }

  ScratchFolder folder_;
};

TEST_F(Starting, APluginThatThrowsWhenItIsCreatedIsNamed) {
  const Ended ended = serve_with(bad("create_throws"));
  EXPECT_EQ(ended.code, 3) << ended.said;
  EXPECT_THAT(ended.said, HasSubstr("plugin 'mine'"));
  EXPECT_THAT(ended.said, HasSubstr("create threw an exception"));
}

TEST_F(Starting, ATaskAssignorThatCannotBeCreatedIsNamed) {
  const Ended ended = serve_with(bad("tasks_create_fails"));
  EXPECT_EQ(ended.code, 3) << ended.said;
  EXPECT_THAT(ended.said, HasSubstr("muster.streams.task-assignor/1 'tasks_create_fails' could not "
                                    "be created: the tide is out"));
}

TEST_F(Starting, APluginThatIsNotThereIsRefused) {
  const Ended ended = serve_with("/nowhere/x.so");
  EXPECT_EQ(ended.code, 4) << ended.said;
  EXPECT_THAT(ended.said, HasSubstr("/nowhere/x.so does not exist"));
}

TEST_F(Starting, AnUnknownOptionIsToldWithTheNearestName) {
  const Ended ended = serve_with(bad("assign_sleeps"), {"assignor.wait.mss=1"});
  EXPECT_EQ(ended.code, 3) << ended.said;
  EXPECT_THAT(ended.said, HasSubstr("did you mean 'assignor.wait.ms'?"));
}

TEST_F(Starting, APortThatIsTakenIsNamed) {
  const Served other;
  const std::string taken = "127.0.0.1:" + std::to_string(other.port());
  for (const char* const what : {"listener.bind", "admin.bind"}) {
    const Ended ended = serve_with(bad("assign_sleeps"), {std::string(what) + "=" + taken});
    EXPECT_EQ(ended.code, 1) << ended.said;
    EXPECT_THAT(ended.said, HasSubstr(taken));
  }
}

TEST_F(Starting, ADataFolderThatIsInUseIsToldWithWhoHoldsIt) {
  const Served other;
  const Ended ended =
      serve_with(bad("assign_sleeps"), {"host.data_dir=" + other.data_dir().string()});
  EXPECT_EQ(ended.code, 1) << ended.said;
  EXPECT_THAT(ended.said,
              HasSubstr("the data directory " + other.data_dir().string() +
                        " is in use by the host with pid " + std::to_string(other.pid())));
}

TEST_F(Starting, AHostThatKeepsNothingServesBesideAnotherInItsFolder) {
  const Served other;
  const Served beside(
      {"bind.store=memory", "log.storage=memory", "host.data_dir=" + other.data_dir().string()});
  EXPECT_TRUE(beside.answers());
  EXPECT_TRUE(std::filesystem::is_socket(other.data_dir() / "muster.sock"));
}

TEST_F(Starting, AnotherNumberOfShardsIsToldWithWhatKeepsTheOld) {
  const std::string folder = "host.data_dir=" + (folder_.path() / "data").string();
  {
    const Served first({folder, "offsets.topic.num.partitions=3"});
  }
  const Ended ended = serve_with(bad("assign_sleeps"), {"offsets.topic.num.partitions=4", folder});
  EXPECT_EQ(ended.code, 1) << ended.said;
  EXPECT_THAT(ended.said, HasSubstr("was created with 3 shards and cannot be opened with 4; set "
                                    "offsets.topic.num.partitions to the value"));
}

}  // namespace
}  // namespace muster::sockets
