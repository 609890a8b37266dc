#include <gmock/gmock.h>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <map>
#include <set>
#include <sstream>

#include "commands/command.hpp"
#include "served.hpp"
#include "support/contents.hpp"
#include "support/eventually.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

namespace muster::registration {
namespace {

using ::testing::HasSubstr;
using Words = std::vector<std::string>;

// The build folder of the plugin and the consumer, if they were built out of tree.
std::string outside_build() {
  const char* folder = std::getenv("MUSTER_TEST_REGISTER_BUILD");  // NOLINT(concurrency-mt-unsafe)
  return folder == nullptr ? "" : folder;
}

// A console consumer that appends both of its outputs to a file.
class Console {
 public:
  Console(Words words, const std::filesystem::path& log) {
    const std::string name = "muster-register-consumer";
    words.insert(words.begin(), outside_build().empty() ? testing::program_path(name)
                                                        : outside_build() + "/" + name);
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_addopen(&actions, 1, log.c_str(), O_WRONLY | O_CREAT | O_APPEND,
                                       0644);
    ::posix_spawn_file_actions_adddup2(&actions, 1, 2);
    const int error =
        ::posix_spawn(&pid_, arguments[0], &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) throw std::runtime_error("cannot start " + words[0]);
  }
  ~Console() {
    signal(SIGKILL);
    if (pid_ > 0) wait();
  }
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;

  void signal(int number) const {
    if (pid_ > 0) ::kill(pid_, number);
  }
  // Returns the exit code, or -1 after a signal.
  int wait() {
    int status = 0;
    ::waitpid(std::exchange(pid_, -1), &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

 private:
  pid_t pid_ = -1;
};

class RegisterConsumers : public ::testing::Test {
 protected:
  void TearDown() override {
    if (HasFailure()) std::cerr << log();
  }

  // A restart keeps the port and the data.
  void serve(Words sets = {}, const std::string& more_config = {}) {
    std::string config = testing::contents(testing::source_path("config/register.toml"));
    if (!outside_build().empty()) {
      const std::string id = "id = \"org.muster.register-group\"";
      config.replace(config.find(id), id.size(),
                     "path = \"" + outside_build() + "/plugins/register/register.so\"");
    }
    sets.push_back("host.data_dir=" + (folder.path() / "data").string());
    if (host) sets.push_back("listener.bind=" + address());
    host.emplace(sets, folder.write("register.toml", config + more_config));
  }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(host->port()); }
  [[nodiscard]] std::string log() const { return testing::contents(folder.path() / "log"); }

  Console consume(Words words, const std::string& id = "g") {
    words.insert(words.end(), {"--bootstrap-server", address(), "--group", id, "--details",
                               "--session-timeout-ms=3000", "--heartbeat-frequency=15",
                               "--failed-heartbeat-threshold=15"});
    return {words, folder.path() / "log"};
  }
  commands::Ran group(Words words) {
    words.insert(words.begin(), "group");
    words.insert(words.end(), {"--bootstrap-server", address()});
    return commands::muster(words);
  }

  void create(const std::string& topic, std::int32_t partitions) {
    sockets::Client client(host->port());
    sockets::create_topic(client, topic, partitions);
  }
  // Writes one new value to each partition.
  void produce(const std::string& topic, std::int32_t partitions) {
    sockets::Client client(host->port());
    for (std::int32_t partition = 0; partition < partitions; ++partition) {
      const std::string value = "v" + std::to_string(produced.size());
      protocol::BatchBuilder builder({});
      builder.add({.timestamp = 1'700'000'000'000, .value = protocol::as_bytes(value)});
      protocol::Buffer batch;
      builder.finish(batch);
      protocol::ProduceRequest request{.acks = -1, .timeout_ms = 30'000};
      request.topic_data.push_back({topic, {}, {{partition, protocol::Bytes(batch)}}});
      const auto response = client.ask<protocol::ProduceResponse>(request, 9);
      ASSERT_EQ(response.message.responses.at(0).partition_responses.at(0).error_code, 0);
      produced.insert(value);
    }
  }

  static void await(const std::string& what, const std::function<bool()>& holds) {
    if (!testing::eventually(holds)) throw std::runtime_error("no " + what);
  }
  void await_log(const std::string& text) const {
    await(text, [&] { return log().contains(text); });
  }

  // What the consumers printed. They share one file, so it shows the order of their lines.
  struct History {
    std::map<int, std::set<std::string>> consumers, partitions;  // by generation
    std::set<std::string> values;
  };
  [[nodiscard]] History history() const {
    History out;
    std::map<std::pair<int, std::string>, std::string> owners;
    std::map<std::string, int> newest;  // by partition, the last generation that was given it
    std::istringstream lines(log());
    for (std::string line; std::getline(lines, line) && !lines.eof();) {
      const bool is_assignment = line.starts_with("assigned ");
      if (!is_assignment && !line.contains('\t')) continue;
      std::ranges::replace_if(line, [](char c) { return c == '=' || c == ','; }, ' ');
      std::istringstream words(line);
      std::string skipped, consumer, partition, value;
      int generation = 0;
      if (is_assignment) {
        words >> skipped >> skipped >> consumer >> skipped >> generation >> skipped;
        out.consumers[generation].insert(consumer);
        while (words >> partition) {
          const auto owner = owners.try_emplace({generation, partition}, consumer).first;
          EXPECT_EQ(owner->second, consumer) << partition << " has two owners";
          out.partitions[generation].insert(partition);
          newest[partition] = std::max(newest[partition], generation);
        }
      } else {
        words >> consumer >> generation >> partition >> skipped >> value;
        EXPECT_EQ((owners[{generation, partition}]), consumer) << line;
        EXPECT_EQ(newest[partition], generation) << "read by a former owner: " << line;
        out.values.insert(value);
      }
    }
    return out;
  }
  // Waits until the newest generation has these numbers and every value was printed. Returns it.
  int settle(std::size_t consumers, std::size_t partitions) const {
    int generation = 0;
    await("group of " + std::to_string(consumers) + " that has read everything", [&] {
      History now = history();
      generation = now.consumers.empty() ? 0 : now.consumers.rbegin()->first;
      return now.consumers[generation].size() == consumers &&
             now.partitions[generation].size() == partitions && now.values == produced;
    });
    return generation;
  }

  testing::ScratchFolder folder;
  std::optional<sockets::Served> host;
  std::set<std::string> produced;
};

TEST_F(RegisterConsumers, ReadEveryRecordThroughAJoinADeathNewPartitionsAndAKilledHost) {
  serve();
  create("t", 6);
  produce("t", 6);
  const Console first = consume({"--topic", "t"});
  const Console second = consume({"--topic", "t"});
  settle(2, 6);

  const Console third = consume({"--topic", "t"});
  produce("t", 6);
  settle(3, 6);

  // A stopped process keeps its connection, and believes in its partitions when it continues.
  first.signal(SIGSTOP);
  produce("t", 6);
  settle(2, 6);
  EXPECT_THAT(host->log(), HasSubstr("reason=no-heartbeat"));
  first.signal(SIGCONT);
  await_log("the connection was closed");
  settle(3, 6);

  protocol::CreatePartitionsRequest grow;
  grow.topics.push_back({"t", 9, std::nullopt});
  sockets::Client(host->port()).ask<protocol::CreatePartitionsResponse>(grow, 3);
  produce("t", 9);
  const int generation = settle(3, 9);

  produce("t", 9);
  host->kill();
  serve();
  produce("t", 9);
  EXPECT_EQ(settle(3, 9), generation);
  EXPECT_THAT(log(), HasSubstr(" epoch=1 "));
  EXPECT_THAT(log(), HasSubstr(" epoch=2 generation=" + std::to_string(generation)));
}

TEST_F(RegisterConsumers, WildcardFollowsTopicsAndTheGroupCommandsWork) {
  serve();
  create("app.a", 2);
  create("other", 1);
  Console console = consume({"--include", "app\\..*"});
  settle(1, 2);
  create("app.b", 1);
  produce("app.b", 1);
  settle(1, 3);

  const auto described = group({"describe", "g", "--json"}).json();
  EXPECT_EQ(described.at("type"), "register");
  EXPECT_EQ(described.at("state"), "Stable");
  EXPECT_EQ(described.at("assignor"), "uniform");
  EXPECT_EQ(described.at("members").at(0).at("assigned").dump(), R"({"app.a":[0,1],"app.b":[0]})");
  EXPECT_NE(group({"delete", "g"}).code, 0);

  console.signal(SIGTERM);
  EXPECT_EQ(console.wait(), 0);
  await("empty group", [&] { return group({"list"}).out.contains("Empty"); });
  EXPECT_THAT(host->log(), ::testing::Not(HasSubstr("is dead")));
  EXPECT_EQ(group({"offsets", "g", "--json"}).json().at("offsets").at(0).at("committed"), 1);
  EXPECT_EQ(group({"delete", "g"}).code, 0);
  EXPECT_EQ(group({"list", "--json"}).json().size(), 0U);
}

TEST_F(RegisterConsumers, CrashingAssignorFallsBackAndAGroupConfigSwapsIt) {
  serve({"group.register.assignors=assign_crashes,range"},
        "[[plugin]]\nname = \"mine\"\npath = \"" + testing::bad_plugin_path("assign_crashes") +
            "\"\n");
  create("t", 2);
  produce("t", 2);
  const Console console = consume({"--topic", "t,typo"});
  EXPECT_EQ(settle(1, 2), 1);
  EXPECT_THAT(log(), HasSubstr("topic 'typo' does not exist"));
  EXPECT_THAT(host->log(), HasSubstr("fallback=range"));
  EXPECT_EQ(group({"config", "g", "--set", "register.assignor.name=lag-aware"}).code, 0);
  await_log("generation=2 partitions=t-0,t-1");
  EXPECT_THAT(host->log(), HasSubstr("assignor=lag-aware"));
}

TEST_F(RegisterConsumers, AnAssignorThatMayLeavePartitionsUnassignedHasNoFallback) {
  serve({"group.register.assignors=assign_misbehaves,range"},
        "[[plugin]]\nname = \"mine\"\npath = \"" + testing::bad_plugin_path("assign_misbehaves") +
            "\"\n");
  create("t", 2);
  const Console console = consume({"--topic", "t"}, "nonsense");
  EXPECT_TRUE(testing::eventually([&] { return host->log().contains("unassigned failed"); }));
  EXPECT_THAT(host->log(), ::testing::Not(HasSubstr("assignor=range")));
}

TEST_F(RegisterConsumers, ApiKeysAreOptions) {
  serve({"group.register.lookup.api.key=20000", "host.check_border=on"});
  create("t", 1);
  produce("t", 1);
  produce("t", 1);
  EXPECT_EQ(consume({"--topic", "t"}).wait(), 1);
  EXPECT_THAT(log(), HasSubstr("does not serve API key 30000"));
  for (const std::size_t read : {1U, 2U}) {
    Console console = consume({"--topic=t", "--api-keys=20000,30001,30002", "--max-messages=1"});
    EXPECT_EQ(console.wait(), 0);
    EXPECT_EQ(history().values.size(), read);
  }
}

}  // namespace
}  // namespace muster::registration
