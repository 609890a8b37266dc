// How the gateway routes, splits and translates the host's calls.
#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/list_config_resources_request.hpp>
#include <muster/protocol/messages/list_config_resources_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>

#include "fake_cluster.hpp"
#include "hosted_gateway.hpp"

namespace muster::testing::host_calls_test {
namespace {

using protocol::Error;
using protocol::FetchResponse;
using State = FakeCluster::State;
using ::testing::ElementsAre;
namespace api = protocol::api;

// The topic "t" has partition P on broker P + 1.
class HostCalls : public ::testing::Test {
 protected:
  void SetUp() override {
    fake.change([](State& state) { state.topics["t"] = {fake_topic_id(1), {{1}, {2}, {3}}}; });
    ASSERT_EQ(gateway.start(), "");
  }
  void put(std::size_t partition, const std::string& records) {
    fake.change([&](State& state) { state.topics["t"].partitions[partition].records = records; });
  }
  std::future<HostedGateway::Body> fetch(std::int32_t wait_ms,
                                         const std::vector<std::int32_t>& partitions = {0, 1, 2}) {
    protocol::FetchRequest request{.max_wait_ms = wait_ms, .min_bytes = 1};
    request.topics.push_back({.topic_id = fake_topic_id(1)});
    for (const std::int32_t index : partitions) request.topics[0].partitions.push_back({index});
    return gateway.send(request, 13);
  }
  // The records of each partition, or its error.
  std::vector<std::string> fetched(std::future<HostedGateway::Body> answer) {
    const auto response = gateway.read<FetchResponse>(std::move(answer), 13);
    std::vector<std::string> all;
    for (const auto& data : response.responses.at(0).partitions) {
      all.emplace_back(data.error_code != 0 ? name(Error{data.error_code})
                                            : protocol::as_text(*data.records));
    }
    return all;
  }
  std::vector<std::string> offsets(std::string_view topic,
                                   const std::vector<std::int32_t>& indexes) {
    protocol::ListOffsetsRequest request{.topics = {{topic}}};
    for (const std::int32_t index : indexes) request.topics[0].partitions.push_back({index});
    const auto response = gateway.call<protocol::ListOffsetsResponse>(request, 11);
    std::vector<std::string> all;
    for (const auto& result : response.topics.at(0).partitions) {
      all.push_back(result.error_code != 0 ? std::string(name(Error{result.error_code}))
                                           : std::to_string(result.offset));
    }
    return all;
  }
  Error heartbeat() { return Error{gateway.call<protocol::HeartbeatResponse>(beat, 4).error_code}; }

  const protocol::HeartbeatRequest beat{.group_id = "g"};
  FakeCluster fake;
  HostedGateway gateway{fake.bootstrap()};
};

TEST_F(HostCalls, GroupRequestsFollowTheCoordinator) {
  EXPECT_EQ(heartbeat(), Error::none);
  EXPECT_EQ(heartbeat(), Error::none);
  EXPECT_EQ(fake.state().count(api::find_coordinator), 1);
  fake.change([](State& state) { state.coordinator = 2; });
  EXPECT_EQ(heartbeat(), Error::not_coordinator);
  EXPECT_EQ(heartbeat(), Error::none);
  // Nothing was written to the dead coordinator, so the same call goes to the new one.
  fake.change([](State& state) { state.coordinator = 3; });
  fake.stop(2);
  EXPECT_EQ(heartbeat(), Error::none);
  EXPECT_EQ(fake.state().count(api::heartbeat), 5);
}

TEST_F(HostCalls, AnUnknownOutcomeClosesTheAnswer) {
  fake.change([](State& state) { state.dropped = {{1, api::heartbeat}}; });
  EXPECT_FALSE(gateway.send(beat, 4).get());
  EXPECT_EQ(fake.state().count(api::heartbeat), 1);
  EXPECT_EQ(gateway.observed().metrics["muster_gateway_call_failures_total"], 1);
}

TEST_F(HostCalls, ANewerVersionIsTranslatedForTheUpstream) {
  const auto response =
      gateway.call<protocol::DeleteGroupsResponse>(protocol::DeleteGroupsRequest{{"g"}}, 3);
  EXPECT_EQ(response.results.at(0).group_id, "g");
  EXPECT_EQ(fake.state().count(api::delete_groups, 1), 1);
}

TEST_F(HostCalls, AnUpstreamWithoutATypeOfGroupIsNotMistakenForAnOutage) {
  const auto response = gateway.call<protocol::ShareGroupDescribeResponse>(
      protocol::ShareGroupDescribeRequest{{"g"}}, 1);
  EXPECT_EQ(Error{response.groups.at(0).error_code}, Error::unsupported_version);
}

TEST_F(HostCalls, ARequestForTwoGroupsIsRefused) {
  EXPECT_FALSE(gateway.send(protocol::DeleteGroupsRequest{{"g", "h"}}, 2).get());
  EXPECT_THAT(gateway.observed().log,
              ::testing::Contains(::testing::HasSubstr("must name exactly one group")));
}

TEST_F(HostCalls, ListGroupsAsksTheNamedNodeOrAll) {
  using Response = protocol::ListGroupsResponse;
  const protocol::ListGroupsRequest request;
  EXPECT_EQ(gateway.read<Response>(gateway.send(request, 5, {.node = 2}), 5),
            (Response{0, 0, {{"group-of-2"}}}));
  EXPECT_EQ(gateway.call<Response>(request, 5),
            (Response{0, 0, {{"group-of-1"}, {"group-of-2"}, {"group-of-3"}}}));
  fake.stop(2);
  EXPECT_EQ(
      gateway.call<Response>(request, 5),
      (Response{0, code(Error::coordinator_not_available), {{"group-of-1"}, {"group-of-3"}}}));
}

TEST_F(HostCalls, ListOffsetsIsSplitByLeaderAndKeepsItsOrder) {
  EXPECT_THAT(offsets("t", {2, 0, 7, 1}),
              ElementsAre("302", "100", "UNKNOWN_TOPIC_OR_PARTITION", "201"));
  fake.stop(2);
  EXPECT_THAT(offsets("t", {0, 1, 2}), ElementsAre("100", "NOT_LEADER_OR_FOLLOWER", "302"));
}

TEST_F(HostCalls, ANewTopicIsFoundWithoutWaitingForThePoll) {
  fake.change([](State& state) { state.topics["new"] = {fake_topic_id(2), {{3}}}; });
  EXPECT_THAT(offsets("new", {0}), ElementsAre("300"));
}

TEST_F(HostCalls, NoTopicIsCalledUnknownWhileTheUpstreamIsDown) {
  for (const std::int32_t node : {1, 2, 3}) fake.stop(node);
  EXPECT_FALSE(gateway.send(protocol::ListOffsetsRequest{.topics = {{"other", {{0}}}}}, 7).get());
}

TEST_F(HostCalls, AWrongLeaderRefreshesTheRoutes) {
  fake.change([](State& state) { state.topics["t"].partitions[0] = {.leader = 3, .epoch = 1}; });
  const int polls = fake.state().count(api::metadata);
  EXPECT_THAT(offsets("t", {0}), ElementsAre("NOT_LEADER_OR_FOLLOWER"));
  EXPECT_TRUE(eventually([&] { return offsets("t", {0}).front() == "300"; }));
  EXPECT_GT(fake.state().count(api::metadata), polls);
}

TEST_F(HostCalls, ProduceByIdIsSentByNameAndNeverTwice) {
  fake.change([](State& state) { state.dropped = {{2, api::produce}}; });
  protocol::ProduceRequest request{.acks = -1};
  request.topic_data.push_back(
      {{}, fake_topic_id(1), {{0, protocol::as_bytes("a")}, {1, protocol::as_bytes("b")}}});
  const auto topic = gateway.call<protocol::ProduceResponse>(request, 13).responses.at(0);
  EXPECT_EQ(topic.topic_id, fake_topic_id(1));
  EXPECT_EQ(Error{topic.partition_responses.at(0).error_code}, Error::none);
  EXPECT_EQ(Error{topic.partition_responses.at(1).error_code}, Error::network_exception);
  EXPECT_EQ(fake.state().topics.at("t").partitions[0].records, "a");
  EXPECT_EQ(fake.state().count(api::produce), 2);
}

TEST_F(HostCalls, AFetchTakesTheRecordsAndAbortedTransactionsOfAllLeaders) {
  put(0, "a");
  put(2, "c");
  EXPECT_THAT(fetched(fetch(20'000)), ElementsAre("a", "", "c"));
  EXPECT_THAT(fetched(fetch(20'000, {2})), ElementsAre("c"));
  const auto response = gateway.read<FetchResponse>(fetch(0), 13);
  EXPECT_EQ(response.responses.at(0).partitions.at(2).aborted_transactions->at(0).producer_id, 3);
}

TEST_F(HostCalls, AFetchPollsInShortTurnsUntilAnyLeaderHasRecords) {
  auto answer = fetch(20'000);
  // That is the first request without a wait, and two polls.
  ASSERT_TRUE(fake.await([](const State& state) { return state.count(api::fetch, 2) >= 3; }));
  fake.change([](State& state) { state.held = {{1, api::fetch}, {3, api::fetch}}; });
  put(1, "b");
  EXPECT_THAT(fetched(std::move(answer)), ElementsAre("", "b", ""));
  EXPECT_EQ(fake.state().longest_fetch_wait_ms, 500);
}

TEST_F(HostCalls, AFetchDoesNotWaitLongForALeaderThatHangs) {
  put(0, "a");
  fake.change([](State& state) { state.held = {{2, api::fetch}}; });
  EXPECT_THAT(fetched(fetch(20'000)), ElementsAre("a", "", ""));
}

TEST_F(HostCalls, AFetchReportsALeaderThatIsDownWithoutSpinning) {
  fake.stop(2);
  EXPECT_THAT(fetched(fetch(20'000)), ElementsAre("", "NOT_LEADER_OR_FOLLOWER", ""));
  EXPECT_EQ(fake.state().count(api::fetch, 1), 2);
  put(2, "c");
  EXPECT_THAT(fetched(fetch(20'000)), ElementsAre("", "NOT_LEADER_OR_FOLLOWER", "c"));
}

TEST_F(HostCalls, ConfigResourcesAreListedForAnUpstreamThatLacksTheApi) {
  using Response = protocol::ListConfigResourcesResponse;
  const auto list = [&](const std::vector<std::int8_t>& types, std::int16_t version) {
    return gateway.call<Response>(protocol::ListConfigResourcesRequest{types}, version);
  };
  EXPECT_EQ(list({2, 4}, 1), (Response{0, 0, {{"1", 4}, {"2", 4}, {"3", 4}, {"t", 2}}}));
  EXPECT_EQ(list({}, 1).config_resources.size(), 7U);
  EXPECT_EQ(list({}, 0), Response{});
  EXPECT_EQ(list({2, 64}, 1), (Response{0, code(Error::unsupported_version)}));
}

TEST_F(HostCalls, TheLocalSocketGetsMustersAddresses) {
  const auto response = gateway.read<protocol::MetadataResponse>(
      gateway.send(protocol::MetadataRequest{}, 13, {.connection = 7}), 13);
  std::vector<std::string> addresses;
  addresses.reserve(response.brokers.size());
  for (const auto& broker : response.brokers) {
    addresses.push_back(sdk::text(broker.host, ":", broker.port));
  }
  EXPECT_THAT(addresses, ElementsAre("localhost:9002", "localhost:9003", "localhost:9004"));
}

TEST_F(HostCalls, TheCommandLineGetsVersionsWhileTheUpstreamIsDown) {
  for (const std::int32_t node : {1, 2, 3}) fake.stop(node);
  const auto response = gateway.read<protocol::ApiVersionsResponse>(
      gateway.send(protocol::ApiVersionsRequest{}, 5, {.connection = 7}), 5);
  EXPECT_EQ(response.error_code, 0);
  EXPECT_FALSE(response.api_keys.empty());
}

TEST_F(HostCalls, OnlyTheGroupCoordinatorIsLookedUpInAClientsName) {
  ASSERT_TRUE(eventually([&] {
    return std::ranges::any_of(gateway.observed().log, [](const std::string& line) {
      return line.contains("the upstream has no authorizer");
    });
  }));
  const HostedGateway::Caller alice{.principal = "User:alice"};
  EXPECT_FALSE(gateway.send(beat, 4, alice).get());
  protocol::FindCoordinatorRequest find{.key = "g"};
  EXPECT_TRUE(gateway.send(find, 1, alice).get());
  find.key_type = 1;
  EXPECT_FALSE(gateway.send(find, 1, alice).get());
  EXPECT_EQ(fake.state().count(api::heartbeat), 0);
  EXPECT_EQ(fake.state().count(api::find_coordinator), 1);
}

TEST_F(HostCalls, StoppingEndsTheCallsInFlight) {
  fake.change([](State& state) { state.held = {{1, api::heartbeat}}; });
  auto held = gateway.send(beat, 4);
  auto polling = fetch(20'000);
  ASSERT_TRUE(fake.await([](const State& state) { return state.count(api::heartbeat) == 1; }));
  gateway.stop();
  EXPECT_FALSE(held.get());
  EXPECT_FALSE(polling.get());
}

}  // namespace
}  // namespace muster::testing::host_calls_test
