// A streams group that exceeds the task limit when it joins, or later because of its source topic.
#include "served.hpp"
#include "topics.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

#include <deque>

namespace muster::sockets::large_topologies_test {

using protocol::Error;

class LargeTopology : public ::testing::Test {
 protected:
  LargeTopology() { restart(); }

  void restart() {
    client.reset();
    host.emplace(std::vector<std::string>{"host.data_dir=" + (folder.path() / "data").string(),
                                          "group.streams.initial.rebalance.delay.ms=0"});
    find_loaded_coordinator(client.emplace(host->port()), "g");
  }

  // A join carries 500 subtopologies that all read topic "t".
  Error heartbeat(std::int32_t member_epoch) {
    protocol::StreamsGroupHeartbeatRequest request;
    request.group_id = "g";
    request.member_id = "m";
    request.member_epoch = member_epoch;
    std::deque<std::string> ids;
    if (member_epoch == 0) {
      request.rebalance_timeout_ms = 60'000;
      request.process_id = "p";
      request.active_tasks = request.standby_tasks = request.warmup_tasks.emplace();
      request.topology.emplace().subtopologies.resize(500);
      for (auto& subtopology : request.topology->subtopologies) {
        subtopology.subtopology_id = ids.emplace_back(std::to_string(ids.size()));
        subtopology.source_topics = {"t"};
      }
    }
    const auto response = client->ask<protocol::StreamsGroupHeartbeatResponse>(request, 0);
    if (response.message.error_code == 0) epoch = response.message.member_epoch;
    message = response.message.error_message.value_or("");
    return static_cast<Error>(response.message.error_code);
  }

  // Twice, because the first refusal must not put the group on the fast path of steady heartbeats.
  void expect_refused() {
    for (int i = 0; i < 2; ++i) {
      EXPECT_EQ(heartbeat(epoch), Error::streams_invalid_topology);
      EXPECT_EQ(message, "The topology has 250500 tasks, but the limit is 250000.");
    }
  }

  ScratchFolder folder;
  std::optional<Served> host;
  std::optional<Client> client;
  std::int32_t epoch = 0;
  std::string message;
};

TEST_F(LargeTopology, ARefusedJoinCreatesNoGroup) {
  create_topic(*client, "t", 501);
  expect_refused();
  const auto listed = client->ask<protocol::ListGroupsResponse>(protocol::ListGroupsRequest{}, 5);
  EXPECT_EQ(listed.message.error_code, 0);
  EXPECT_TRUE(listed.message.groups.empty());
}

TEST_F(LargeTopology, IsRefusedWhenItsSourceTopicAppears) {
  ASSERT_EQ(heartbeat(0), Error::none);
  create_topic(*client, "t", 501);
  expect_refused();
}

TEST_F(LargeTopology, IsRefusedWhenItsSourceTopicGrowsAndStillLoads) {
  create_topic(*client, "t", 1);
  ASSERT_EQ(heartbeat(0), Error::none);
  ASSERT_EQ(heartbeat(epoch), Error::none);
  protocol::CreatePartitionsRequest grow;
  grow.topics.push_back({"t", 501, std::nullopt});
  ASSERT_EQ(
      client->ask<protocol::CreatePartitionsResponse>(grow, 3).message.results.at(0).error_code, 0);
  expect_refused();
  restart();
  expect_refused();
  EXPECT_EQ(heartbeat(-1), Error::none);
}

}  // namespace muster::sockets::large_topologies_test
