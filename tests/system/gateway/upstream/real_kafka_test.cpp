// The service principal against a real cluster from with-kafka.sh, which names it in the
// environment.
#include <unistd.h>

#include <client/sasl.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/alter_user_scram_credentials_request.hpp>
#include <muster/protocol/messages/create_acls_request.hpp>
#include <muster/protocol/messages/create_acls_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/list_config_resources_request.hpp>
#include <muster/protocol/messages/list_config_resources_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>
#include <tuple>

#include "hosted_gateway.hpp"

namespace muster::testing::real_kafka_test {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

std::string environment(const char* name) {
  const char* const value = ::secure_getenv(name);
  if (value == nullptr) throw std::runtime_error(std::string(name) + " is not set");
  return value;
}

std::string unique(std::string_view name) { return sdk::text("upstream-", ::getpid(), "-", name); }

class RealCluster : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(gateway.start(), ""); }
  protocol::Uuid create(std::string_view topic, std::int32_t partitions) {
    const protocol::CreateTopicsRequest request{.topics = {{topic, partitions, 1}}};
    const auto result = gateway.call<protocol::CreateTopicsResponse>(request, 7).topics.at(0);
    EXPECT_EQ(result.error_code, 0);
    protocol::ListOffsetsRequest list{.replica_id = -1, .topics = {{topic}}};
    for (std::int32_t p = 0; p < partitions; ++p) list.topics[0].partitions.push_back({p, -1, -1});
    EXPECT_TRUE(eventually([&] {
      const auto response = gateway.call<protocol::ListOffsetsResponse>(list, 11);
      return std::ranges::all_of(response.topics.at(0).partitions,
                                 [](const auto& partition) { return partition.offset == 0; });
    }));
    return result.topic_id;
  }

  HostedGateway gateway{environment("KAFKA_UPSTREAM")};
};

TEST_F(RealCluster, RecordsAreWrittenReadAndDeletedAtTheirLeaders) {
  constexpr std::int32_t partitions = 6;
  const std::string topic = unique("records");
  const protocol::Uuid id = create(topic, partitions);
  protocol::BatchBuilder builder({});
  builder.add({.timestamp = std::time(nullptr) * 1000, .value = protocol::as_bytes("value")});
  protocol::Buffer batch;
  builder.finish(batch);
  protocol::ProduceRequest produce{.acks = -1, .timeout_ms = 20'000, .topic_data = {{{}, id}}};
  protocol::FetchRequest fetch{.max_wait_ms = 20'000, .min_bytes = 1, .topics = {{{}, id}}};
  protocol::DeleteRecordsRequest remove{{{topic}}, 20'000};
  for (std::int32_t p = 0; p < partitions; ++p) {
    produce.topic_data[0].partition_data.push_back({p, protocol::Bytes(batch)});
    fetch.topics[0].partitions.push_back({.partition = p, .partition_max_bytes = 1 << 20});
    remove.topics[0].partitions.push_back({p, 1});
  }
  auto polling = gateway.send(fetch, 18);
  const auto written = gateway.call<protocol::ProduceResponse>(produce, 13).responses.at(0);
  const auto polled = gateway.read<protocol::FetchResponse>(std::move(polling), 18).responses.at(0);
  EXPECT_TRUE(std::ranges::any_of(polled.partitions,
                                  [](const auto& data) { return !data.records->empty(); }));
  EXPECT_TRUE(eventually([&] {
    const auto read = gateway.call<protocol::FetchResponse>(fetch, 13).responses.at(0);
    return std::ranges::all_of(
        read.partitions, [&](const auto& data) { return data.records->size() == batch.size(); });
  }));
  const auto removed = gateway.call<protocol::DeleteRecordsResponse>(remove, 2).topics.at(0);
  for (std::size_t p = 0; p < partitions; ++p) {
    EXPECT_EQ(written.partition_responses.at(p).base_offset, 0);
    EXPECT_EQ(removed.partitions.at(p).low_watermark, 1);
  }
  EXPECT_THAT(gateway.observed().changes, Contains(HasSubstr("created " + topic + " 6")));
}

TEST_F(RealCluster, OffsetsReachTheCoordinatorThatFindCoordinatorNames) {
  const std::string topic = unique("offsets");
  create(topic, 1);
  // The second has the smallest hash of Java's strings, and the third is not ASCII.
  std::vector<std::string> groups{unique("first"), "polygenelubricants", unique("größe-😀")};
  for (int i = 0; i < 20; ++i) groups.push_back(unique(std::to_string(i)));
  for (const std::string& group : groups) {
    const protocol::OffsetCommitRequest commit{.group_id = group,
                                               .topics = {{topic, {}, {{0, 42}}}}};
    // A coordinator that has just been elected is still loading.
    ASSERT_TRUE(eventually([&] {
      const auto response = gateway.call<protocol::OffsetCommitResponse>(commit, 8);
      return response.topics.at(0).partitions.at(0).error_code == 0;
    }));
    const protocol::OffsetFetchRequest fetch{.group_id = group, .topics = {{{topic, {0}}}}};
    const auto fetched = gateway.call<protocol::OffsetFetchResponse>(fetch, 7);
    EXPECT_EQ(fetched.topics.at(0).partitions.at(0).committed_offset, 42);
  }
  ASSERT_TRUE(eventually([&] { return gateway.coordinator("any") != MUSTER_NO_NODE; }));
  for (const std::string& group : groups) {
    const auto found = gateway.call<protocol::FindCoordinatorResponse>(
        protocol::FindCoordinatorRequest{.key = group}, 3);
    EXPECT_EQ(gateway.coordinator(group), found.node_id) << group;
  }
  EXPECT_THAT(gateway.check(), IsEmpty());
}

TEST_F(RealCluster, ConfigResourcesIncludeTheTopics) {
  using Response = protocol::ListConfigResourcesResponse;
  const std::string topic = unique("listed");
  create(topic, 1);
  EXPECT_TRUE(eventually([&] {
    const auto response = gateway.call<Response>(protocol::ListConfigResourcesRequest{{2, 16}}, 1);
    return std::ranges::count(response.config_resources, Response::ConfigResource{topic, 2}) == 1;
  }));
}

class RealSecuredCluster : public ::testing::Test {
 protected:
  RealSecuredCluster() {
    secured.options.set("upstream.ssl.ca.location", certificates + "/ca.pem");
  }
  void log_in_as(const std::string& user) { secured.use_sasl("SASL_SSL", user, user + "-secret"); }

  const std::string certificates = environment("KAFKA_CERTS");
  HostedGateway secured{environment("KAFKA_SECURED")};
};

TEST_F(RealSecuredCluster, ASuperUserPassesWithEachMechanism) {
  log_in_as("admin");
  for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    secured.options.set("upstream.sasl.mechanism", mechanism);
    EXPECT_THAT(secured.check(), IsEmpty()) << mechanism;
  }
  EXPECT_EQ(secured.start(), "");
  EXPECT_TRUE(eventually([&] { return secured.not_ready().empty(); })) << secured.not_ready();
}

TEST_F(RealSecuredCluster, AWrongPasswordIsNamedAndNotShown) {
  secured.use_sasl("SASL_SSL", "admin", "not-the-password");
  EXPECT_THAT(secured.start(), AllOf(HasSubstr("cannot log in"), Not(HasSubstr("not-the-pass"))));
}

TEST_F(RealSecuredCluster, AnUntrustedCertificateIsNamed) {
  log_in_as("admin");
  secured.options.set("upstream.ssl.ca.location", "");
  EXPECT_THAT(secured.start(), HasSubstr("certificate"));
  EXPECT_THAT(secured.check(), Contains(AllOf(HasSubstr("error: "), HasSubstr("certificate"))));
}

TEST_F(RealSecuredCluster, AWrongSecurityProtocolIsNamed) {
  secured.options.set("upstream.security.protocol", "SSL");
  EXPECT_THAT(secured.start(), HasSubstr("requires a SASL login"));
  HostedGateway plain(environment("KAFKA_SECURED"));
  EXPECT_THAT(plain.start(), HasSubstr("TLS"));
}

// The service principal is a new user, who has no rights at first.
class RealRights : public RealSecuredCluster {
 protected:
  void SetUp() override {
    ASSERT_EQ(admin.start(), "");
    const std::string salted =
        client::salted_password(client::Mechanism::scram_sha_256, user + "-secret", "salt", 4096);
    const protocol::AlterUserScramCredentialsRequest create{
        {}, {{user, 1, 4096, protocol::as_bytes("salt"), protocol::as_bytes(salted)}}};
    ASSERT_TRUE(admin.send(create, 0).get());
    log_in_as(user);
    secured.options.set("upstream.sasl.mechanism", "SCRAM-SHA-256");
  }
  void grant(sdk::Resource type, std::string_view name, sdk::Operation operation) {
    constexpr std::int8_t literal = 3, prefixed = 4, allow = 3;
    const std::string principal = "User:" + user;
    const protocol::CreateAclsRequest request{
        {{static_cast<std::int8_t>(type), name, name.ends_with('-') ? prefixed : literal, principal,
          "*", static_cast<std::int8_t>(operation), allow}}};
    ASSERT_EQ(admin.call<protocol::CreateAclsResponse>(request, 3).results.at(0).error_code, 0);
  }
  // Brokers apply ACLs and credentials a moment after the response.
  void expect_findings(const ::testing::Matcher<std::vector<std::string>>& expected) {
    std::vector<std::string> findings;
    std::ignore = eventually([&] { return expected.Matches(findings = secured.check()); });
    EXPECT_THAT(findings, expected);
  }

  const std::string user = unique("service");
  HostedGateway admin{environment("KAFKA_UPSTREAM")};
};

TEST_F(RealRights, EachMissingRightIsNamedUntilAllAreGranted) {
  using enum sdk::Operation;
  using sdk::Resource;
  expect_findings(
      AllOf(Contains(HasSubstr("lacks READ on groups for every name that was tried")),
            Contains(HasSubstr("cannot read the configs")),
            Contains(AllOf(HasSubstr("error: "), HasSubstr("lacks DESCRIBE on the cluster")))));
  // Only a copy of the ACLs also needs DESCRIBE_CONFIGS there.
  secured.options.set("upstream.authorization", "acls");
  expect_findings(Contains(AllOf(HasSubstr("error: "), HasSubstr("DESCRIBE on the cluster"))));
  EXPECT_THAT(secured.start(), HasSubstr("DESCRIBE on the cluster"));
  grant(Resource::cluster, "kafka-cluster", describe);
  expect_findings(Contains(HasSubstr("DESCRIBE_CONFIGS on the cluster")));
  grant(Resource::cluster, "kafka-cluster", describe_configs);
  const auto lacks = [](const std::string& right) {
    return HasSubstr("error: the service principal lacks " + right);
  };
  expect_findings(::testing::ElementsAre(
      lacks("READ on groups"), lacks("DELETE on groups"), lacks("DESCRIBE_CONFIGS on groups"),
      lacks("READ on topics"), lacks("CREATE on topics"), lacks("DESCRIBE_CONFIGS on topics"),
      lacks("WRITE on transactional ids"), HasSubstr("DESCRIBE on the topic __consumer_offsets")));

  const auto grant_all_on = [&](std::string_view name) {
    for (const auto operation : {read, remove, describe_configs})
      grant(Resource::group, name, operation);
    for (const auto operation : {read, create, describe_configs}) {
      grant(Resource::topic, name, operation);
    }
    grant(Resource::transactional_id, name, write);
  };
  grant_all_on("shop-");
  expect_findings(AllOf(Contains(HasSubstr("only for some names, such as 'shop-'")).Times(7),
                        Not(Contains(HasSubstr("error: ")))));
  grant_all_on("*");
  expect_findings(IsEmpty());
  ASSERT_EQ(secured.start(), "");

  // Muster lists config resources with its own rights, so it must check those of the client.
  const auto list_as = [&](std::string_view principal) {
    auto answer = secured.send(protocol::ListConfigResourcesRequest{{2}}, 1,
                               {.connection = 7, .principal = principal});
    return protocol::Error{
        secured.read<protocol::ListConfigResourcesResponse>(std::move(answer), 1).error_code};
  };
  EXPECT_EQ(list_as("User:" + user), protocol::Error::none);
  EXPECT_EQ(list_as("User:nobody"), protocol::Error::cluster_authorization_failed);
}

}  // namespace
}  // namespace muster::testing::real_kafka_test
