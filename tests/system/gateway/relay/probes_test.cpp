// Which probes a batch of questions becomes, and which responses grant a right.
#include "relay_fixture.hpp"

#include <set>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/end_txn_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/read_share_group_state_summary_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>

namespace muster::gateway::probes_test {

namespace api = protocol::api;
using probes::Plan;
using probes::Question;
using sdk::Operation;
using sdk::Resource;
using sdk::Verdict;
using Verdicts = std::vector<Verdict>;

constexpr std::int32_t all_operations = 0xffff;

protocol::MetadataResponse listing(std::string_view topic, std::int16_t error, std::int32_t bits) {
  return {.brokers = {{0, "broker", 9092}},
          .topics = {{.error_code = error, .name = topic, .topic_authorized_operations = bits}}};
}

protocol::Buffer response_to(const client::Call& call, std::string_view name, std::int16_t error) {
  const auto body = [&](const auto& response) { return encoded(response, call.version); };
  switch (call.api_key) {
    case api::heartbeat: return body(protocol::HeartbeatResponse{0, error});
    case api::offset_fetch:
      return body(protocol::OffsetFetchResponse{.groups = {{name, {}, error}}});
    case api::offset_delete: return body(protocol::OffsetDeleteResponse{error});
    case api::describe_configs:
      return body(protocol::DescribeConfigsResponse{0, {{error, {}, 0, name}}});
    case api::incremental_alter_configs:
      return body(protocol::IncrementalAlterConfigsResponse{0, {{error, {}, 0, name}}});
    case api::read_share_group_state_summary:
      return body(protocol::ReadShareGroupStateSummaryResponse{{{protocol::Uuid{}, {{0, error}}}}});
    case api::end_txn: return body(protocol::EndTxnResponse{0, error});
    case api::metadata: return body(listing(name, error, all_operations));
    case api::create_topics: return body(protocol::CreateTopicsResponse{0, {{name, {}, error}}});
    default:
      return body(protocol::DescribeClusterResponse{
          .error_code = error, .cluster_authorized_operations = all_operations});
  }
}

struct Row {
  Question question;
  std::set<int> allowing;
  std::optional<int> denying;
};

std::vector<Row> rows() {
  return {{{Operation::read, Resource::group, "n"}, {0, 14, 15, 16, 24, 25}, 30},
          {{Operation::describe, Resource::group, "n"}, {0, 14, 15, 16}, 30},
          {{Operation::remove, Resource::group, "n"}, {0, 14, 15, 16, 24, 68, 69}, 30},
          {{Operation::describe_configs, Resource::group, "n"}, {0}, 30},
          {{Operation::alter_configs, Resource::group, "n"}, {0}, 30},
          {{Operation::write, Resource::transactional_id, "n"}, {14, 15, 16, 49}, 53},
          {{Operation::describe, Resource::topic, "n"}, {0, 3, 17}, 29},
          {{Operation::read, Resource::topic, "n"}, {0, 3, 17}, 29},
          {{Operation::create, Resource::topic, "n"}, {17, 36, 37}, 29},
          {{Operation::describe, Resource::cluster, ""}, {0}, std::nullopt},
          {{Operation::cluster_action, Resource::cluster, ""}, {3, 14, 15, 16}, 31},
          {{Operation::describe_configs, Resource::cluster, ""}, {0}, 31}};
}

TEST(Probes, OnlyTheListedCodesAllowAndOnlyARefusalDenies) {
  for (const auto& [question, allowing, denying] : rows()) {
    for (std::int16_t error = -2; error < 300; ++error) {
      Plan plan({question});
      const client::Call call = plan.probes().at(0).call;
      plan.read(0, response_to(call, question.name, error));
      const Verdict otherwise = error == denying ? Verdict::denied : Verdict::unknown;
      EXPECT_EQ(plan.verdicts().at(0), allowing.contains(error) ? Verdict::allowed : otherwise)
          << client::api_name(call.api_key) << " with error " << error;
    }
  }
}

TEST(Probes, AResponseThatIsCutOffOrAboutAnotherNameDecidesNothing) {
  for (const Row& row : rows()) {
    Plan plan({row.question});
    const client::Call call = plan.probes().at(0).call;
    const auto error = static_cast<std::int16_t>(*row.allowing.begin());
    const protocol::Buffer whole = response_to(call, row.question.name, error);
    for (std::size_t size = 0; size < whole.size(); ++size) {
      plan.read(0, protocol::Bytes(whole).first(size));
      EXPECT_EQ(plan.verdicts().at(0), Verdict::unknown);
    }
    const protocol::Buffer other = response_to(call, "other", error);
    plan.read(0, other);
    EXPECT_EQ(plan.verdicts().at(0), other == whole ? Verdict::allowed : Verdict::unknown);
  }
}

TEST(Probes, OneResponseDecidesAllRightsOnATopic) {
  Plan plan({{Operation::read, Resource::topic, "t"},
             {Operation::write, Resource::topic, "t"},
             {Operation::describe, Resource::topic, "t"}});
  ASSERT_EQ(plan.probes().size(), 1U);
  const auto request =
      protocol::decode<protocol::MetadataRequest>(plan.probes()[0].body, 12).value();
  EXPECT_EQ(request.topics.value().size(), 1U);
  EXPECT_FALSE(request.allow_auto_topic_creation);
  plan.read(0, encoded(listing("t", 0, 1 << 3), 12));
  EXPECT_EQ(plan.verdicts(), (Verdicts{Verdict::allowed, Verdict::denied, Verdict::allowed}));
  plan.read(0, encoded(listing("t", 0, INT32_MIN), 12));
  EXPECT_EQ(plan.verdicts(), (Verdicts{Verdict::unknown, Verdict::unknown, Verdict::allowed}));
}

TEST(Probes, ManyTopicsThatExistAreListedAndTheOthersNamed) {
  std::vector<Question> questions{{Operation::describe, Resource::topic, "absent"}};
  while (questions.size() <= Plan::listed_topics_min) {
    questions.push_back({Operation::describe, Resource::topic, sdk::text(questions.size())});
  }
  Plan plan(questions, {.has_topic = [](std::string_view topic) { return topic != "absent"; }});
  ASSERT_EQ(plan.probes().size(), 2U);
  EXPECT_FALSE(
      protocol::decode<protocol::MetadataRequest>(plan.probes()[1].body, 12).value().topics);
  plan.read(1, encoded(protocol::MetadataResponse{}, 12));
  EXPECT_EQ(plan.verdicts(), Verdicts(questions.size(), Verdict::unknown));
  plan.read(1, encoded(listing("1", 0, 0), 12));
  Verdicts expected{Verdict::unknown, Verdict::allowed};
  expected.resize(questions.size(), Verdict::denied);
  EXPECT_EQ(plan.verdicts(), expected);
}

TEST(Probes, AProbeNamesALimitedNumberOfGroups) {
  std::vector<Question> questions;
  while (questions.size() <= Plan::names_per_probe_max) {
    questions.push_back({Operation::describe, Resource::group, sdk::text(questions.size())});
  }
  EXPECT_EQ(Plan(questions).probes().size(), 2U);
}

TEST(Probes, WithoutGroupConfigsOtherRightsStandForTheirs) {
  EXPECT_EQ(probes::has_group_configs(
                response_to(probes::group_configs_probe().call, "muster-probe", 42)),
            false);
  const Plan plan({{Operation::describe_configs, Resource::group, "g"},
                   {Operation::alter_configs, Resource::group, "g"}},
                  {.has_group_configs = false});
  EXPECT_EQ(plan.probes().at(0).call.api_key, api::offset_fetch);
  EXPECT_EQ(plan.probes().at(1).call.api_key, api::offset_delete);
}

TEST(Probes, ARightThatNoProbeShowsIsDenied) {
  const Plan plan({{Operation::write, Resource::group, "g"},
                   {Operation{40}, Resource::topic, "t"},
                   {Operation::read, Resource{9}, "t"},
                   {Operation::remove, Resource::group, std::string(40'000, 'g')}});
  EXPECT_TRUE(plan.probes().empty());
  EXPECT_EQ(plan.verdicts(), Verdicts(4, Verdict::denied));
}

// The echoes are those of Java 17.
TEST(Probes, ANameThatIsNotUtf8GetsTheVerdictOfKafkasEcho) {
  const std::map<std::string, std::string> echoes{{"gr\xF6\xDF", "gr\uFFFD\uFFFD"},
                                                  {"\xE2\x82-", "\uFFFD-"},
                                                  {"\xED\xA0\x80", "\uFFFD"},
                                                  {"\xE0\x80", "\uFFFD\uFFFD"},
                                                  {"\U0001F600\xF0\x9F\x98", "\U0001F600\uFFFD"}};
  for (const Row& row : rows()) {
    const auto& [operation, type, name] = row.question;
    if (type == Resource::cluster) continue;
    for (const auto& [bytes, echo] : echoes) {
      Plan plan({{operation, type, bytes},
                 {operation, type, echo},
                 {operation, type, std::string(11'000, '\xFF')}});
      ASSERT_EQ(plan.probes().size(), 1U);
      plan.read(0, response_to(plan.probes()[0].call, echo,
                               static_cast<std::int16_t>(*row.allowing.begin())));
      EXPECT_EQ(plan.verdicts(), (Verdicts{Verdict::allowed, Verdict::allowed, Verdict::denied}));
    }
  }
}

TEST(Probes, ANameThatFailsItsWholeBatchIsIsolated) {
  std::vector<Question> questions;
  while (questions.size() < Plan::names_per_probe_max) {
    questions.push_back({Operation::describe, Resource::group, sdk::text(questions.size())});
  }
  Plan plan(questions);
  for (std::size_t at = 0; at < plan.probes().size() || plan.extend(); ++at) {
    const auto request =
        protocol::decode<protocol::OffsetFetchRequest>(plan.probes()[at].body, 8).value();
    const bool fails = std::ranges::any_of(
        request.groups, [](const auto& group) { return group.group_id == "77"; });
    protocol::OffsetFetchResponse response;
    for (const auto& group : request.groups) {
      response.groups.push_back({group.group_id, {}, static_cast<std::int16_t>(fails ? -1 : 0)});
    }
    plan.read(at, encoded(response, 8));
  }
  Verdicts expected(questions.size(), Verdict::allowed);
  expected[77] = Verdict::unknown;
  EXPECT_EQ(plan.verdicts(), expected);
  EXPECT_EQ(plan.probes().size(), 31U);
}

class RelayedProbes : public RelayFixture {
 protected:
  void ask(std::vector<Question> questions = {{Operation::read, Resource::group, "a"},
                                              {Operation::read, Resource::group, "b"}}) {
    Plan plan(std::move(questions));
    relay->ask(sdk::Request(&next), {std::move(plan), [this](std::span<const Verdict> given) {
                                       verdicts.assign(given.begin(), given.end());
                                     }});
  }
  static void respond(BrokerEnd& end, std::int16_t error) {
    const BrokerEnd::Received probe = end.receive();
    EXPECT_EQ(probe.client_id, "app");
    end.respond(probe, encoded(protocol::HeartbeatResponse{0, error}, probe.version));
  }

  Verdicts verdicts;
};

TEST_F(RelayedProbes, OpenTheConnectionAndShareItWithTheClientsRequests) {
  ask();
  BrokerEnd end(host, broker);
  respond(end, 25);
  const Outcome& relayed = send(api::api_versions, 0, {});
  EXPECT_TRUE(verdicts.empty());
  respond(end, 30);
  end.respond(end.receive(), protocol::Buffer{0, 0});
  EXPECT_EQ(finished(relayed), Kind::body);
  EXPECT_EQ(verdicts, (Verdicts{Verdict::allowed, Verdict::denied}));
}

TEST_F(RelayedProbes, AFetchDecidesReadOnATopicThatMayNotBeDescribed) {
  std::optional<BrokerEnd> end;
  for (std::int16_t error = -1; error < 140; ++error) {
    ask({{Operation::read, Resource::topic, "t"}, {Operation::describe, Resource::topic, "t"}});
    if (!end) end.emplace(host, broker);
    end->respond(end->receive(), encoded(listing("t", 29, INT32_MIN), 12));
    const BrokerEnd::Received probe = end->receive();
    ASSERT_EQ(probe.api_key, api::fetch);
    const protocol::FetchResponse response{
        .responses = {{.topic = "t", .partitions = {{INT32_MAX, error}}}}};
    end->respond(probe, encoded(response, probe.version));
    const Verdict otherwise = error == 29 ? Verdict::denied : Verdict::unknown;
    EXPECT_EQ(verdicts, (Verdicts{error == 3 ? Verdict::allowed : otherwise, Verdict::denied}));
  }
}

TEST_F(RelayedProbes, GiveNoVerdictIfTheBrokerClosesOrStaysSilent) {
  for (const bool closes : {true, false}) {
    host.closed_connections.clear();
    ++next.connection;
    ask();
    BrokerEnd end(host, broker);
    respond(end, 25);
    closes ? end.close() : host.advance(60'000);
    EXPECT_TRUE(client_was_closed());
    EXPECT_TRUE(verdicts.empty());
  }
}

TEST_F(RelayedProbes, MoveToAnotherBrokerWithTheReadsOfABootstrapConnection) {
  const FakeBroker other;
  other.listen();
  upstream.nodes[1] = other.address(1);
  next.node = client::any_node;
  const Outcome& relayed = send(api::api_versions, 0, {});
  ask({{Operation::read, Resource::group, "a"}});
  BrokerEnd silent(host, broker);
  EXPECT_EQ(silent.receive().api_key, api::api_versions);
  EXPECT_EQ(silent.receive().api_key, api::heartbeat);
  host.advance(1'000);
  EXPECT_TRUE(silent.is_quiet());
  upstream.liveness[0] = client::Liveness::silent;
  host.advance(250);
  BrokerEnd end(host, other);
  end.respond(end.receive(), protocol::Buffer{0, 0});
  respond(end, 25);
  EXPECT_EQ(finished(relayed), Kind::body);
  EXPECT_EQ(verdicts, Verdicts{Verdict::allowed});
  EXPECT_TRUE(silent.is_closed());
  EXPECT_TRUE(host.closed_connections.empty());
}

TEST_F(RelayedProbes, NeverMoveAwayFromTheirLogin) {
  upstream.sasl = true;
  next.node = client::any_node;
  send(protocol::SaslHandshakeRequest{"PLAIN"}, 1);
  ask();
  BrokerEnd end(host, broker);
  EXPECT_EQ(end.receive().api_key, api::sasl_handshake);
  upstream.liveness[0] = client::Liveness::silent;
  host.advance(2'000);
  EXPECT_TRUE(host.closed_connections.empty());
  host.advance(1'000);
  EXPECT_TRUE(client_was_closed());
  EXPECT_LT(broker.accept().get(), 0);
}

TEST_F(RelayedProbes, BehindAWriteOrOnANodesPortWaitUntilTheBrokerIsDropped) {
  for (const std::int32_t node : {0, client::any_node}) {
    host.closed_connections.clear();
    ++next.connection;
    next.node = node;
    send(node == 0 ? api::api_versions : api::delete_topics, 1, {});
    ask();
    BrokerEnd end(host, broker);
    end.receive();
    upstream.liveness[0] = client::Liveness::silent;
    host.advance(8'000);
    EXPECT_TRUE(host.closed_connections.empty());
    EXPECT_LT(broker.accept().get(), 0);
    upstream.liveness[0] = client::Liveness::dropped;
    host.advance(250);
    EXPECT_TRUE(client_was_closed());
  }
}

}  // namespace muster::gateway::probes_test
