// A change of configuration does not leave stored state behind silently.
#include <gmock/gmock.h>

#include "heartbeats.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

namespace muster::sockets::left_state_test {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// The parameter is the name of the store or the broker.
class LeftState : public ::testing::TestWithParam<std::string> {
 protected:
  LeftState() {
    const Served host({data_setting});
    Client client(host.port());
    create_topic(client, "t", 1);
    find_loaded_coordinator(client, "g");
    EXPECT_EQ(Beating(host.port(), "g", "uniform").join().message.error_code, 0);
  }

  fs::path renamed_config() const {
    std::string text = testing::contents(config);
    const std::string name = '"' + GetParam() + '"';
    while (text.contains(name)) text.replace(text.find(name), name.size(), "'renamed'");
    return folder.write("renamed.toml", text);
  }

  std::string refusal(const fs::path& file) const {
    const Ended ended = Served::refused({"admin.bind=", data_setting}, file);
    EXPECT_EQ(ended.code, 3);
    return ended.said;
  }

  ScratchFolder folder;
  fs::path config = testing::source_path("config/embedded.toml");
  fs::path data = folder.path() / "data";
  fs::path state = data / GetParam();
  fs::path marker = state.string() + ".in-use";
  std::string data_setting = "host.data_dir=" + data.string();
};

TEST_P(LeftState, ARenamedPluginIsRefusedUntilItsDirectoryIsRenamed) {
  EXPECT_THAT(refusal(renamed_config()), HasSubstr("uses the state in " + state.string()));
  ASSERT_FALSE(fs::exists(data / "renamed"));
  fs::rename(state, data / "renamed");
  const Served host({data_setting}, renamed_config());
  Client client(host.port());
  find_loaded_coordinator(client, "g");
  EXPECT_THAT(host.get("/api/v1/groups/g"), HasSubstr("200 OK"));
}

TEST_P(LeftState, StateWithoutAMarkerIsRecognized) {
  ASSERT_TRUE(fs::remove(marker));
  EXPECT_THAT(refusal(renamed_config()), HasSubstr("uses the state in " + state.string()));
}

TEST_P(LeftState, AMissingDirectoryIsRefusedUntilItsMarkerIsDeleted) {
  fs::remove_all(state);
  fs::create_directories(data / "lost+found" / "unrelated");
  EXPECT_THAT(refusal(config), HasSubstr(state.string() + " is missing"));
  fs::remove(marker);
  EXPECT_TRUE(Served({data_setting}).answers());
}

TEST_P(LeftState, RunningInMemoryWarnsOfIt) {
  const Served host({data_setting, "bind.store=memory", "log.storage=memory"});
  EXPECT_THAT(host.log(), HasSubstr(state.string() + " holds state"));
}

INSTANTIATE_TEST_SUITE_P(, LeftState, ::testing::Values("rocksdb", "embedded"));

}  // namespace muster::sockets::left_state_test
