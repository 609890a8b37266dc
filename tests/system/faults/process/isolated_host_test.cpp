// A live host with a third-party assignor that crashes, hangs, exits, leaks or returns nonsense.
#include <gmock/gmock.h>

#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>

#include <csignal>
#include <fstream>

#include "children.hpp"
#include "heartbeats.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

namespace muster::sockets::isolated_host_test {

using testing::eventually;
using ::testing::HasSubstr;

const std::string bad = "assign_misbehaves";

struct FaultyHost {
  explicit FaultyHost(int deadline_ms = 100'000)
      : served({"group.consumer.assignors=" + bad + ",range,uniform", "host.threads=1",
                "offsets.topic.num.partitions=1", "assignor.wait.ms=100",
                "group.consumer.assignor.on.failure=fallback"},
               folder.write("bad.toml",
                            testing::contents(testing::source_path("config/embedded.toml")) +
                                "\n[[plugin]]\nname = 'bad'\npath = '" +
                                testing::bad_plugin_path(bad) +
                                "'\nmemory_mb = " + std::to_string(testing::child_memory_mb) +
                                "\ndeadline_ms = " + std::to_string(deadline_ms) + "\n")) {
    create_topic(client, "t", 4);
    find_loaded_coordinator(client, "g");
  }

  void join(const std::string& group) const {
    EXPECT_EQ(Beating(served.port(), group, bad).join().message.error_code, 0);
  }
  // The assignor that gave the group's member all partitions, or an empty string.
  std::string assignor_of(const std::string& group) {
    protocol::ConsumerGroupDescribeRequest describe;
    describe.group_ids.push_back(group);
    EXPECT_TRUE(client.send(request(describe, 0, 1)));
    const auto response = client.receive_as<protocol::ConsumerGroupDescribeResponse>(0, 1);
    const auto& described = response.message.groups[0];
    for (const auto& member : described.members) {
      for (const auto& topic : member.target_assignment.topic_partitions) {
        if (topic.partitions.size() == 4) return std::string(described.assignor_name);
      }
    }
    return {};
  }
  bool is_served_by(const std::string& group, const std::string& assignor) {
    return eventually([&] { return assignor_of(group) == assignor; });
  }
  bool logs(const std::string& text) const {
    return eventually([&] { return served.log().contains(text); });
  }
  void cure() const { std::ofstream(served.data_dir() / "bad/cured").put('x'); }
  pid_t only_child() const {
    std::set<pid_t> children;
    if (!eventually([&] { return (children = testing::children_of(served.pid())).size() == 1; })) {
      throw std::runtime_error("the host does not have exactly one child");
    }
    return *children.begin();
  }

  ScratchFolder folder;
  Served served;
  Client client{served.port()};
};

TEST(IsolatedAssignor, AFaultyGroupUsesTheFallbackUntilTheAssignorWorksAgain) {
  // The hoarding child must reach its limit before the deadline.
  const int deadline_ms = 1000 * testing::child_memory_mb / 64;
  const std::pair<std::string, std::string> faults[] = {
      {"hang", "did not return within " + std::to_string(deadline_ms) + " ms"},
      {"crash", "killed by SIGSEGV"},
      {"exit", "exited with status 3"},
      {"hoard", testing::memory_limit_text()},
      {"nonsense", "assigned to two members"},
      {"overflow", "partition that does not exist"}};
  FaultyHost host(deadline_ms);
  for (const auto& [group, cause] : faults) {
    host.join(group);
    EXPECT_TRUE(host.is_served_by(group, "range")) << group;
    EXPECT_TRUE(host.logs(cause)) << cause;
  }
  host.join("healthy");
  EXPECT_TRUE(host.is_served_by("healthy", bad));
  host.cure();
  for (const auto& [group, cause] : faults) EXPECT_TRUE(host.is_served_by(group, bad)) << group;
}

TEST(IsolatedAssignor, RunsOfDifferentGroupsDoNotAffectEachOther) {
  FaultyHost host;
  for (const char* group : {"hang-1", "hang-2", "hang-3", "crash", "healthy"}) host.join(group);
  EXPECT_TRUE(host.is_served_by("crash", "range"));
  EXPECT_TRUE(host.is_served_by("healthy", bad));
  // The hanging runs were neither waited for nor ended by the crash.
  EXPECT_EQ(host.assignor_of("hang-1"), "");
  host.cure();
  for (const char* group : {"hang-1", "hang-2", "hang-3"})
    EXPECT_TRUE(host.is_served_by(group, bad));
}

TEST(IsolatedAssignor, RunsTakeTurnsIfNoSecondChildStarts) {
  for (const char* obstacle : {"bad/broken", "bad/hold"}) {
    FaultyHost host;
    ASSERT_TRUE(std::ofstream(host.served.data_dir() / obstacle));
    host.join("hang");
    ASSERT_TRUE(host.logs("about to hang"));
    host.join("healthy");
    host.cure();
    EXPECT_TRUE(host.is_served_by("healthy", bad));
    EXPECT_THAT(host.served.log(), ::testing::Not(HasSubstr("an assignor failed")));
  }
}

TEST(IsolatedAssignor, ItReachesTheServicesOfTheHost) {
  const FaultyHost host;
  host.join("services-node");
  host.join("print");
  const std::string port = std::to_string(host.served.port());
  EXPECT_TRUE(host.logs("advertised=" + port + " owner=" + port));
  EXPECT_THAT(host.served.log(), HasSubstr("text=plain list=b long=-7 double=0.500000 bool=1 "
                                           "partitions=4 racks= allowed=1 clock_and_random=1"));
  EXPECT_TRUE(host.logs("noise"));
  EXPECT_GE(host.served.metric("bad_starts_total"), 1);
}

TEST(IsolatedAssignor, AChildThatIsKilledWhileIdleFailsNoRun) {
  FaultyHost host;
  ::kill(host.only_child(), SIGKILL);
  EXPECT_TRUE(host.logs("killed by SIGKILL between runs"));
  host.join("healthy");
  EXPECT_TRUE(host.is_served_by("healthy", bad));
  EXPECT_THAT(host.served.log(), ::testing::Not(HasSubstr("an assignor failed")));
}

TEST(IsolatedAssignor, AHangingChildHoldsNoFileOfTheHostAndDiesWithIt) {
  FaultyHost host;
  host.join("hang");
  ASSERT_TRUE(host.logs("about to hang"));
  const pid_t child = host.only_child();
  EXPECT_EQ(testing::open_files_of(child), 9);  // the standard streams, and those of channel.hpp
  host.served.kill();
  EXPECT_TRUE(eventually([&] {
    std::error_code gone;
    return !std::filesystem::exists(testing::proc_of(child) / "exe", gone);
  }));
}

TEST(IsolatedAssignor, ACleanShutdownCallsDestroy) {
  FaultyHost host;
  const auto file = host.served.data_dir() / "bad/until_destroy";
  ASSERT_TRUE(std::ofstream(file));
  host.served.terminate();
  EXPECT_EQ(host.served.wait(), 0);
  EXPECT_FALSE(std::filesystem::exists(file));
}

}  // namespace muster::sockets::isolated_host_test
