// What the relay changes in responses, and what it learns from them.
#include "relay_fixture.hpp"

#include <set>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/layout.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/describe_quorum_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>

namespace muster::gateway::responses_test {

namespace api = protocol::api;
using protocol::Buffer;

template <class Node>
std::vector<Node> true_nodes() {
  return {{0, "kafka0", 19092, "a"}, {7, "kafka7", 19092, "b"}, {1001, "kafka1001", 19092, {}}};
}

// Node 7 has no port.
template <class Node>
std::vector<Node> clients_nodes() {
  return {{0, "inner.gateway", 9000, "a"}, {1001, "inner.gateway", 10001, {}}};
}

class RelayedResponse : public RelayFixture {
 protected:
  // Relays a request whose body does not matter, and lets the broker respond with `body`.
  const Outcome& pass(std::int16_t api_key, std::int16_t version, const Buffer& body) {
    const Outcome& outcome = send(api_key, version, Buffer{0xff});
    respond(body);
    finished(outcome);
    return outcome;
  }
  template <class Response>
  void expect_rewritten(const Response& given, const Response& expected,
                        int first = Response::min_version) {
    for (auto version = static_cast<std::int16_t>(first); version <= Response::max_version;
         ++version) {
      EXPECT_EQ(pass(Response::api_key, version, encoded(given, version)).body,
                encoded(expected, version))
          << "version " << version;
      outcomes.clear();
    }
  }
  void respond(const Buffer& body) {
    if (!end) end.emplace(host, broker);
    end->respond(end->receive(), body);
  }

  std::optional<BrokerEnd> end;
};

bool names_a_port(const protocol::StructLayout& layout) {
  return std::ranges::any_of(layout.fields, [](const protocol::FieldLayout& field) {
    return field.name.contains("Port") || field.name.contains("Address") ||
           (field.structure != nullptr && names_a_port(*field.structure));
  });
}

TEST(RelayedApis, OnlyThoseThatAreRewrittenHaveAnAddressInTheirSchema) {
  std::set<std::int16_t> found;
  for (const protocol::ApiInfo& info : known_apis()) {
    if (can_relay(info.key) && names_a_port(*protocol::response_layout(info.key)))
      found.insert(info.key);
  }
  // The streams APIs carry the endpoints of members, and none of a broker.
  EXPECT_EQ(found, (std::set{api::produce, api::fetch, api::metadata, api::find_coordinator,
                             api::describe_quorum, api::describe_cluster, api::share_fetch,
                             api::share_acknowledge, api::streams_group_heartbeat,
                             api::streams_group_describe}));
}

bool names_a_group(const protocol::StructLayout& layout) {
  return std::ranges::any_of(layout.fields, [](const protocol::FieldLayout& field) {
    return field.name.contains("Group") ||
           (field.structure != nullptr && names_a_group(*field.structure));
  });
}

// AddOffsetsToTxn goes to the transaction coordinator, and the other two are relayed in version 0.
TEST(RelayedApis, OnlyThoseThatReachNoGroupCoordinatorHaveAGroupInTheirSchema) {
  std::set<std::int16_t> found;
  for (const muster_api_claim& claim : relayed_apis) {
    if (names_a_group(*protocol::request_layout(claim.key)) ||
        names_a_group(*protocol::response_layout(claim.key))) {
      found.insert(claim.key);
    }
  }
  EXPECT_EQ(found, (std::set{api::offset_commit, api::offset_fetch, api::add_offsets_to_txn}));
}

TEST_F(RelayedResponse, MetadataNamesTheGatewayAndKeepsItsTopics) {
  using Node = protocol::MetadataResponse::MetadataResponseBroker;
  for (const std::size_t partitions : {1U, 2000U}) {
    protocol::MetadataResponse given{5, true_nodes<Node>(), "cluster", 1001};
    given.topics.push_back({.name = "t"});
    given.topics[0].partitions.resize(partitions, {0, 1, 7, 3, {0, 7}, {7}, {}});
    auto expected = given;
    expected.brokers = clients_nodes<Node>();
    expect_rewritten(given, expected);
  }
  EXPECT_EQ(upstream.seen[0], "kafka0:19092");
  EXPECT_EQ(upstream.seen[1001], "kafka1001:19092");
}

TEST_F(RelayedResponse, EachListenerGetsItsOwnAddresses) {
  using Node = protocol::MetadataResponse::MetadataResponseBroker;
  const Buffer body = encoded(protocol::MetadataResponse{0, true_nodes<Node>()}, 12);
  Outcome& outcome = outcomes.emplace_back();
  relay->respond({"outer", api::metadata, 12, body}, sdk::Answer(&outcome.table));
  EXPECT_EQ(protocol::decode<protocol::MetadataResponse>(outcome.body, 12)->brokers[0].host,
            "outer.gateway");
}

TEST_F(RelayedResponse, ALeaderMoveInProduceNamesTheGateway) {
  using Node = protocol::ProduceResponse::NodeEndpoint;
  protocol::ProduceResponse given;
  given.responses.resize(2, {.name = "t"});
  given.responses[1].partition_responses.resize(
      2, {.error_code = protocol::code(protocol::Error::not_leader_or_follower),
          .record_errors = {{1, "bad"}},
          .error_message = "moved",
          .current_leader = {1001, 4}});
  expect_rewritten(given, given);
  auto expected = given;
  given.node_endpoints = true_nodes<Node>();
  expected.node_endpoints = clients_nodes<Node>();
  expect_rewritten(given, expected);
}

TEST_F(RelayedResponse, ALeaderMoveInFetchNamesTheGatewayAndLeavesTheRecordsAlone) {
  using Node = protocol::FetchResponse::NodeEndpoint;
  for (const std::size_t bytes : {0U, 100U, 100'000U}) {
    const Buffer records(bytes, 0xee);
    protocol::FetchResponse given;
    given.responses.resize(2, {.topic = "t"});
    auto& partitions = given.responses[0].partitions;
    partitions.push_back(
        {.aborted_transactions = {{{1, 2}, {3, 4}}}, .records = protocol::Bytes(records)});
    partitions.push_back({.error_code = protocol::code(protocol::Error::not_leader_or_follower),
                          .current_leader = {1001, 4},
                          .aborted_transactions = {},
                          .records = {}});
    expect_rewritten(given, given);
    auto expected = given;
    given.node_endpoints = true_nodes<Node>();
    expected.node_endpoints = clients_nodes<Node>();
    expect_rewritten(given, expected);
  }
}

TEST_F(RelayedResponse, ALeaderMoveInAShareResponseNamesTheGateway) {
  const auto expect_readdressed = [this]<class Response>(Response given) {
    expect_rewritten(given, given);
    Response expected = given;
    given.node_endpoints = true_nodes<typename Response::NodeEndpoint>();
    expected.node_endpoints = clients_nodes<typename Response::NodeEndpoint>();
    expect_rewritten(given, expected);
  };
  expect_readdressed(protocol::ShareAcknowledgeResponse{});
  for (const std::size_t bytes : {0U, 100'000U}) {
    const Buffer records(bytes, 0xee);
    protocol::ShareFetchResponse fetched;
    fetched.responses.resize(2);
    auto& partitions = fetched.responses[0].partitions;
    partitions.push_back(
        {.records = protocol::Bytes(records), .acquired_records = {{1, 2, 3}, {4, 5, 6}}});
    partitions.push_back({.error_message = "moved",
                          .acknowledge_error_message = "too",
                          .current_leader = {1001, 4}});
    expect_readdressed(fetched);
  }
}

TEST_F(RelayedResponse, AnUnknownTaggedFieldIsKeptUnlessItAccompaniesAnAddress) {
  const auto with_tag = [](Buffer body, std::size_t from_end) {
    const auto count = body.end() - static_cast<std::ptrdiff_t>(from_end);
    *count = 1;
    body.insert(count + 1, {9, 2, 'h', 'i'});
    return body;
  };
  const Buffer produced = with_tag(encoded(protocol::ProduceResponse{}, 10), 1);
  EXPECT_EQ(pass(api::produce, 10, produced).body, produced);
  // The broker's entry is followed by the cluster id, the controller id, the topics and the tags.
  const Buffer given = encoded(protocol::MetadataResponse{0, {{0, "kafka0", 1, {}}}}, 12);
  const Buffer expected =
      encoded(protocol::MetadataResponse{0, {{0, "inner.gateway", 9000, {}}}}, 12);
  EXPECT_EQ(pass(api::metadata, 12, with_tag(with_tag(given, 8), 1)).body, with_tag(expected, 1));
}

TEST_F(RelayedResponse, ACoordinatorIsAtTheGatewayOrNotAvailable) {
  using Response = protocol::FindCoordinatorResponse;
  const std::string_view why = "The gateway has no port for the coordinator's node.";
  expect_rewritten(
      Response{0, 0, {}, 1001, "kafka1001", 1, {{"g", 1001, "kafka1001", 1, 0, {}}}},
      Response{
          0, 0, {}, 1001, "inner.gateway", 10001, {{"g", 1001, "inner.gateway", 10001, 0, {}}}});
  expect_rewritten(Response{0, 0, {}, 7, "kafka7", 1, {{"g", 7, "kafka7", 1, 0, {}}}},
                   Response{0, 15, why, -1, "", -1, {{"g", -1, "", -1, 15, why}}});
  expect_rewritten(Response{0, 30, "no", 0, "kafka0", 1, {{"g", 0, "kafka0", 1, 30, "no"}}},
                   Response{0, 30, "no", -1, "", -1, {{"g", -1, "", -1, 30, "no"}}});
}

TEST_F(RelayedResponse, AShareCoordinatorIsNotLookedUp) {
  const Outcome& outcome = send(protocol::FindCoordinatorRequest{{}, 2, {"g:id:0"}}, 6);
  const auto response = protocol::decode<protocol::FindCoordinatorResponse>(outcome.body, 6);
  EXPECT_EQ(response.value().coordinators.at(0).error_code,
            protocol::code(protocol::Error::invalid_request));
  EXPECT_EQ(host.open_watches(), 0U);
}

TEST_F(RelayedResponse, DescribeClusterNamesTheGatewayAndNoControllers) {
  using Node = protocol::DescribeClusterResponse::DescribeClusterBroker;
  protocol::DescribeClusterResponse given{.brokers = true_nodes<Node>()};
  expect_rewritten(given, {.brokers = clients_nodes<Node>()});
  given.endpoint_type = 2;
  expect_rewritten(given, {.endpoint_type = 2}, 1);
}

TEST_F(RelayedResponse, DescribeQuorumHasNoListeners) {
  using Response = protocol::DescribeQuorumResponse;
  expect_rewritten(Response{.nodes = {{1, {{"CONTROLLER", "kafka1", 9093}}}}},
                   Response{.nodes = {{1, {}}}});
}

TEST_F(RelayedResponse, BrokerConfigsThatHoldAddressesAreHidden) {
  protocol::DescribeConfigsResponse given;
  auto& resource = given.results.emplace_back();
  constexpr std::int8_t broker_resource = 4;
  resource.resource_type = broker_resource;
  for (const std::string_view name :
       {"listeners", "advertised.listeners", "controller.quorum.voters",
        "controller.quorum.bootstrap.servers", "zookeeper.connect"}) {
    resource.configs.push_back(
        {.name = name, .value = "kafka0:1", .synonyms = {{name, "kafka0:1", 4}}});
  }
  auto expected = given;
  for (auto& config : expected.results[0].configs) {
    config.value = config.synonyms[0].value = std::nullopt;
    config.is_sensitive = true;
  }
  resource.configs.push_back({.name = "log.dirs", .value = "/data"});
  expected.results[0].configs.push_back(resource.configs.back());
  expect_rewritten(given, expected);
}

// A response in version 0 for broker 1 and a topic, each with the configs "listeners" and "x".
Buffer configs_in_version_0(bool hidden) {
  Buffer body;
  {
    protocol::Writer out(body);
    out.write_int32(0);
    out.write_int32(2);
    for (const bool of_broker : {true, false}) {
      out.write_int16(0);
      out.write_nullable_string(std::nullopt, false);
      out.write_int8(of_broker ? 4 : 2);
      out.write_string("1", false);
      out.write_int32(2);
      for (const std::string_view name : {"listeners", "x"}) {
        const bool hides = hidden && of_broker && name == "listeners";
        out.write_string(name, false);
        out.write_nullable_string(hides ? std::nullopt : std::optional("kafka0:1"), false);
        for (const bool flag : {true, false, hides}) out.write_bool(flag);
      }
    }
  }
  return body;
}

TEST_F(RelayedResponse, BrokerConfigsThatHoldAddressesAreHiddenInVersion0) {
  Buffer given = configs_in_version_0(false);
  EXPECT_EQ(pass(api::describe_configs, 0, given).body, configs_in_version_0(true));
  given.pop_back();
  EXPECT_EQ(pass(api::describe_configs, 0, given).kind, Kind::closed);
}

TEST_F(RelayedResponse, AResponseThatCannotBeRewrittenNeverReachesTheClient) {
  Buffer cut = encoded(protocol::FetchResponse{.node_endpoints = {{0, "kafka0", 1, {}}}}, 16);
  cut.pop_back();
  EXPECT_EQ(pass(api::fetch, 16, cut).kind, Kind::closed);
  EXPECT_TRUE(end->is_closed());
}

TEST_F(RelayedResponse, CreateTopicsWaitsUntilTheHostKnowsTheTopicButNotForEver) {
  protocol::CreateTopicsResponse created;
  created.topics = {
      {.name = "new"},
      {.name = "refused", .error_code = protocol::code(protocol::Error::topic_already_exists)}};
  for (const bool appears : {false, true}) {
    const Outcome& outcome = send(protocol::CreateTopicsRequest{}, 7);
    respond(encoded(created, 7));
    ASSERT_TRUE(host.run_until([&] { return upstream.later != nullptr; }));
    EXPECT_EQ(outcome.kind, Kind::open);
    if (appears) host.topics.put("new");
    int polls = 0;
    for (; upstream.later && polls < 100; ++polls) std::exchange(upstream.later, nullptr)();
    EXPECT_EQ(polls, appears ? 1 : 40);
    EXPECT_EQ(std::exchange(upstream.topic_reports, 0), polls);
    EXPECT_EQ(outcome.body, encoded(created, 7));
  }
}

TEST_F(RelayedResponse, CreateTopicsWaitsInTheVersionsThatKafka4HasDropped) {
  const Buffer in_version_0{0, 0, 0, 2, 0, 1, 'r', 0, 36, 0, 1, '0', 0, 0};
  const Buffer in_version_1{0, 0, 0, 2, 0, 1, 'r', 0, 36, 0, 1, '!', 0, 1, '1', 0, 0, 255, 255};
  for (const std::int16_t version : std::array<std::int16_t, 2>{0, 1}) {
    const Outcome& outcome = send(api::create_topics, version, Buffer{});
    respond(version == 0 ? in_version_0 : in_version_1);
    ASSERT_TRUE(host.run_until([&] { return upstream.later != nullptr; }));
    host.topics.put(std::to_string(version));
    std::exchange(upstream.later, nullptr)();
    EXPECT_EQ(outcome.body, version == 0 ? in_version_0 : in_version_1);
  }
}

TEST_F(RelayedResponse, AValidationOfTopicsInVersion1DoesNotWait) {
  const Buffer request = encoded(protocol::CreateTopicsRequest{.validate_only = true}, 2);
  const Outcome& outcome = send(api::create_topics, 1, request);
  respond({0, 0, 0, 1, 0, 1, 't', 0, 0, 255, 255});
  EXPECT_EQ(finished(outcome), Kind::body);
}

TEST_F(RelayedResponse, AValidationOfTopicsDoesNotWait) {
  const Outcome& outcome = send(protocol::CreateTopicsRequest{.validate_only = true}, 7);
  respond(encoded(protocol::CreateTopicsResponse{0, {{.name = "new"}}}, 7));
  EXPECT_EQ(finished(outcome), Kind::body);
}

TEST_F(RelayedResponse, ChangesOfTopicsAndAclsAreReported) {
  for (const std::int16_t key :
       {api::delete_topics, api::create_partitions, api::create_acls, api::delete_acls}) {
    pass(key, 1, {});
  }
  EXPECT_EQ(upstream.topic_reports, 2);
  EXPECT_EQ(acl_reports, 2);
}

TEST_F(RelayedResponse, ATopicThatOnlyTheClientKnowsIsReportedAtALimitedRate) {
  const Buffer body = encoded(protocol::MetadataResponse{.topics = {{.name = "new"}}}, 12);
  pass(api::metadata, 12, body);
  pass(api::metadata, 12, body);
  EXPECT_EQ(upstream.topic_reports, 1);
  host.advance(250);
  pass(api::metadata, 12, body);
  EXPECT_EQ(upstream.topic_reports, 2);
  host.topics.put("new");
  host.advance(250);
  pass(api::metadata, 12, body);
  EXPECT_EQ(upstream.topic_reports, 2);
}

}  // namespace muster::gateway::responses_test
