// The commands against hosts that share the Kafka store. The upstream is a Muster with the
// embedded broker.
#include <gmock/gmock.h>

#include <functional>
#include <list>

#include "commands/command.hpp"
#include "heartbeats.hpp"
#include "streams_member.hpp"
#include "support/eventually.hpp"
#include "topics.hpp"

namespace muster::commands::deployment_test {

using nlohmann::json;
using sockets::Served;
using ::testing::AllOf;
using ::testing::HasSubstr;
using Words = std::vector<std::string>;

Words operator+(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

std::string address_of(const Served& host) { return "127.0.0.1:" + std::to_string(host.port()); }

json ask(const Served& host, const Words& command) {
  const Ran ran = muster(command + Words{"--json", "--server", address_of(host)});
  EXPECT_EQ(ran.code, 0) << command.at(1) << ": " << ran.err;
  return ran.json();
}

void await(const std::function<bool()>& condition) {
  if (!testing::eventually(condition)) throw std::runtime_error("timed out");
}

class Deployment : public ::testing::Test {
 protected:
  Deployment() {
    sockets::Client client(upstream.port());
    sockets::create_topic(client, "t", 2);
  }

  [[nodiscard]] Words settings(const std::string& data, bool is_shared) const {
    const Words gateway{"upstream.bootstrap.servers=" + address_of(upstream),
                        "host.data_dir=" + (folder.path() / data).string(),
                        "offsets.topic.num.partitions=4", "assignor.wait.ms=20000",
                        "group.streams.initial.rebalance.delay.ms=0"};
    return is_shared ? gateway + Words{"cluster.name=test", "peer.bind=127.0.0.1:0"} : gateway;
  }

  [[nodiscard]] Ran run(Words command, const std::string& data, bool is_shared) const {
    for (const std::string& setting : settings(data, is_shared)) {
      command.insert(command.end(), {"--set", setting});
    }
    return muster(command);
  }

  // Returns when every host sees all shards active and evenly spread.
  void start(const Words& directories, bool is_shared) {
    for (const std::string& data : directories) hosts.emplace_back(settings(data, is_shared));
    for (const Served& host : hosts) {
      await([&] {
        const json status = ask(host, {"cluster", "status"});
        std::map<json, std::size_t> active;
        for (const json& shard : status.at("spaces").at(0).at("shards")) {
          if (shard.at("state") == "active") ++active[shard.at("owner")];
        }
        return active.size() == hosts.size() && std::ranges::all_of(active, [&](const auto& of) {
                 return of.second == 4 / hosts.size();
               });
      });
    }
  }

  void set_timeout(const std::string& ms) const {
    ask(hosts.front(), {"group", "config", "g", "--set", "consumer.session.timeout.ms=" + ms});
  }
  [[nodiscard]] std::string configs() const {
    return ask(hosts.back(), {"group", "config", "g"}).dump();
  }

  Served upstream{{"group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1"}};
  testing::ScratchFolder folder;
  std::string file = folder.path() / "file";
  std::list<Served> hosts;
};

// The group is the same each time, so one of the two hosts does not own it.
TEST_F(Deployment, EveryGroupCommandWorksFromEveryHost) {
  start({"a", "b"}, true);
  sockets::Beating(hosts.front().port(), "g", "uniform").join();
  int timeout_ms = 50'000;
  for (const Served& host : hosts) {
    EXPECT_EQ(ask(host, {"group", "list"}).dump(), ask(hosts.front(), {"group", "list"}).dump());
    EXPECT_EQ(ask(host, {"group", "list", "--type", "consumer"}).at(0).at("id"), "g");
    const json described = ask(host, {"group", "describe", "g"});
    EXPECT_EQ(described.at("members").size(), 1U);
    EXPECT_THAT(described.at("assignor").dump(), HasSubstr("uniform"));
    EXPECT_THAT(ask(host, {"group", "offsets", "g"}).dump(), HasSubstr(R"("topic":"t")"));
    EXPECT_EQ(ask(host, {"group", "export", "g", "--sample-ms", "0"}).at("members").size(), 1U);
    EXPECT_THAT(ask(host, {"group", "rebalance", "g"}).dump(), HasSubstr("uniform"));
    EXPECT_THAT(ask(host, {"group", "rebalance", "g", "--dry-run", "--assignor", "range"}).dump(),
                HasSubstr("range"));
    const std::string timeout = std::to_string(++timeout_ms);
    ask(host, {"group", "config", "g", "--set", "consumer.session.timeout.ms=" + timeout});
    EXPECT_THAT(configs(), HasSubstr(timeout));

    sockets::Client client(host.port());
    sockets::StreamsMember member(client, "emptied");
    member.join();
    member.leave();
    EXPECT_EQ(ask(host, {"group", "delete", "emptied"}).at("deleted"), "emptied");
    EXPECT_EQ(ask(host, {"group", "list", "--type", "streams"}).size(), 0U);
  }
}

TEST_F(Deployment, StatusHasEveryHostAndShard) {
  start({"a", "b"}, true);
  const Ran ran = muster({"cluster", "status", "--data-dir", folder.path() / "b"});
  EXPECT_THAT(ran.out,
              AllOf(HasSubstr("deployment  test\nhosts       2 up\nshards      4 active\n\n"),
                    HasSubstr("org.muster.store.kafka")));
  const Ran alone = muster({"cluster", "status", "--server", address_of(upstream)});
  EXPECT_THAT(alone.out,
              AllOf(HasSubstr("a store of its own\nhosts       1 up\nshards      2 active"),
                    HasSubstr("org.muster.store.rocksdb")));
}

TEST_F(Deployment, StateMovesThereAndBackAndNoSwitchLeavesItBehindSilently) {
  const auto expect_refusal = [&](bool is_shared) {
    const Ran ran = run({"check", "--set", "listener.bind=127.0.0.1:0", "--set", "admin.bind="},
                        "a", is_shared);
    EXPECT_NE(ran.code, 0);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("muster state export"), HasSubstr("muster state import")));
  };
  start({"a"}, false);
  set_timeout("51000");
  hosts.clear();
  expect_refusal(true);
  ASSERT_EQ(run({"state", "export", file}, "a", false).err, "");
  ASSERT_EQ(run({"state", "import", file}, "a", true).err, "");
  start({"a", "b"}, true);
  EXPECT_THAT(configs(), HasSubstr("51000"));

  set_timeout("52000");
  const json owners = ask(hosts.front(), {"cluster", "status"}).at("spaces");
  ASSERT_EQ(run({"state", "export", file}, "a", true).err, "");
  EXPECT_THAT(run({"state", "import", file, "--replace"}, "elsewhere", true).err,
              HasSubstr("nothing was imported"));
  EXPECT_EQ(ask(hosts.front(), {"cluster", "status"}).at("spaces"), owners);
  hosts.clear();

  expect_refusal(false);
  ASSERT_EQ(run({"state", "import", file, "--replace"}, "a", false).err, "");
  expect_refusal(true);
  start({"a"}, false);
  EXPECT_THAT(configs(), HasSubstr("52000"));
}

}  // namespace muster::commands::deployment_test
