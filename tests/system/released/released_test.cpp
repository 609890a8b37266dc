// The data of every release, and the plugins of the last one, work with this host.
#include <gmock/gmock.h>

#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>

#include <thread>

#include "access.hpp"
#include "heartbeats.hpp"
#include "state.hpp"
#include "streams_member.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

namespace muster::sockets::released {

// Waits until the assignor that made the group's target is the named one.
void expect_assignor(Client& client, const char* group, std::string_view name) {
  const protocol::DescribeAssignorRequest request{group};
  const auto deadline = std::chrono::steady_clock::now() + patience;
  while (client.ask<protocol::DescribeAssignorResponse>(request, 0).message.name != name) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline) << group << " does not use " << name;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

class Release : public ::testing::TestWithParam<std::string> {
 protected:
  void unpack_data() const {
    const std::string unpack =
        "cd " + folder.path().string() + " && cmake -E tar xf '" +
        testing::source_path("tests/system/released/" + GetParam() + "/data.tar.xz'");
    ASSERT_EQ(std::system(unpack.c_str()), 0);  // NOLINT(concurrency-mt-unsafe): one thread.
  }

  ScratchFolder folder;
};

TEST_P(Release, ItsDataOpensWhole) {
  unpack_data();
  // The second start of each reads what the first one may have migrated.
  for (const char* stopped_by : {"TERM", "TERM", "KILL", "KILL"}) {
    SCOPED_TRACE(stopped_by);
    const Served host({"host.data_dir=" + (folder.path() / stopped_by).string()});
    expect_state(host.port());
  }
}

TEST_P(Release, AnUpgradeRebalancesNoGroupButALaterChangeOfAssignorDoes) {
  unpack_data();
  const std::string data = "host.data_dir=" + (folder.path() / "TERM").string();
  {
    const Served host({data});
    Client client(host.port());
    expect_assignor(client, "consumer", "range");
    expect_assignor(client, "share", "simple");
    EXPECT_THAT(host.log(), ::testing::Not(::testing::HasSubstr("rebalanced")));
  }
  const Served host({data, "group.consumer.assignors=uniform"});
  Client client(host.port());
  expect_assignor(client, "consumer", "uniform");
  EXPECT_THAT(host.log(), ::testing::HasSubstr("cause=assignor-change"));
}

TEST(LastRelease, PluginsBuiltOnItsSdkServe) {
  const ScratchFolder folder;
  const std::string built = testing::build_path("tests/system/released/" LAST_RELEASE "/");
  // That SDK declares this ABI by default, so the host must not refuse a low minor version.
  EXPECT_THAT(testing::contents(built + "memory/plugin.toml"),
              ::testing::HasSubstr("abi = \"0.1\""));
  std::string config = testing::contents(testing::source_path("config/embedded.toml"));
  for (const std::string name : {"assignor-c", "assignor-cpp", "share-assignor-cpp",
                                 "task-assignor-cpp", "memory", "every_kind"}) {
    config += "\n[[plugin]]\nname = 'old-" + name + "'\npath = '" + built + name + "/plugin.so'\n";
  }
  const Served host(
      {"bind.store=old-memory", "bind.groups=offsets,consumer,streams,share,old-every_kind",
       "group.consumer.assignors=round-robin,round-robin-c", "group.share.assignors=at-most",
       "group.streams.assignors=together", "group.streams.initial.rebalance.delay.ms=0",
       "assignor.wait.ms=20000"},
      folder.write("old.toml", config));
  Client client(host.port());
  create_topic(client, "t", 2);
  find_loaded_coordinator(client, "g");
  for (const char* assignor : {"round-robin", "round-robin-c"}) {
    const Heard joined = Beating(host.port(), assignor, assignor).join();
    EXPECT_EQ(joined.message.assignment.value().topic_partitions.at(0).partitions.size(), 2U);
    expect_assignor(client, assignor, assignor);
  }
  EXPECT_EQ(StreamsMember(client, "streams").join().message.active_tasks.value().size(), 1U);
  expect_assignor(client, "streams", "together");

  // The protocol of every_kind stores the request as a record key and reports how many it had.
  for (const char* count : {"0 at ", "1 at "}) {
    ASSERT_TRUE(client.send(request_of({1000, 0, 1, true}, Buffer{0x40, 0, 0, 1, 'k'})));
    const Buffer response = client.receive().value();
    EXPECT_THAT(std::string(response.begin(), response.end()), ::testing::HasSubstr(count));
  }
}

INSTANTIATE_TEST_SUITE_P(, Release, ::testing::Values(RELEASES));

class ReleaseWithAcls : public Release {};

TEST_P(ReleaseWithAcls, ItsAclsAndCredentialsOpenWhole) {
  unpack_data();
  for (int start = 0; start < 2; ++start) {
    const Served host({"host.data_dir=" + (folder.path() / "ACCESS").string(),
                       "authorizer.class.name=standard", "super.users=User:ANONYMOUS"});
    expect_access(host.port());
  }
}

INSTANTIATE_TEST_SUITE_P(, ReleaseWithAcls,
                         ::testing::Values("a4d2570", "7be8ed3e", "19a6d954", "6584f446",
                                           "37e0082f"));

}  // namespace muster::sockets::released
