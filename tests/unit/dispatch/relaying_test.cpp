// The dispatcher with a broker that relays to an upstream, authenticates and decides ACLs.
#include "dispatch/api_versions.hpp"
#include "dispatch/configs_route.hpp"
#include "dispatch/dispatcher.hpp"
#include "dispatch/old_commit.hpp"

#include "support/error_text.hpp"
#include "support/manual_store.hpp"
#include "support/manual_world.hpp"
#include "support/script_protocol.hpp"
#include "support/space_context.hpp"

#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/list_config_resources_request.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace muster::host::relaying_test {
namespace {

using protocol::ApiVersionsResponse;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

constexpr std::int16_t produce = 0;
constexpr std::int16_t offset_commit = 8;
constexpr std::int16_t find_coordinator = 10;
constexpr std::int16_t sasl_handshake = 17;
constexpr std::int16_t api_versions = 18;
constexpr std::int16_t only_ours = 60;
constexpr std::int16_t group_api = 900;

template <class Message>
std::string encoded(const Message& message, std::int16_t version) {
  Buffer body;
  protocol::encode(message, version, body);
  return {body.begin(), body.end()};
}

Bytes bytes_of(const std::string& text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

class Relaying : public ::testing::Test {
 public:
  Relaying() {
    table.struct_size = sizeof table;
    table.apis = claims.data();
    table.api_count = static_cast<std::uint32_t>(claims.size());
    table.flags = MUSTER_BROKER_RELAYS;
    table.handle = [](void* self, const muster_request* request, const muster_answer* answer) {
      auto& test = *static_cast<Relaying*>(self);
      test.relayed.push_back(std::to_string(request->api_key) + " " +
                             std::string(from_abi(request->client_id)) + " " +
                             std::to_string(request->node));
      if (!test.upstream) return answer->close(answer->self);
      answer->body(answer->self, to_abi(bytes_of(*test.upstream)));
    };
    table.acls_ready = [](void* self) -> std::int32_t {
      return static_cast<Relaying*>(self)->has_acls ? 1 : 0;
    };
    EXPECT_EQ(protocols.add({"a", script.table(), &script}), "");
    offsets.table()->apis = &commit_claim;
    EXPECT_EQ(protocols.add({"offsets", offsets.table(), &offsets}), "");
    SpaceContext context = testing::space_context(*this);
    context.store = store.table();
    context.awaits_metadata = true;
    space = std::make_unique<Space>(std::move(context));
    dispatcher.emplace(
        DispatcherParts{{"gateway", &table, this}, &metadata, &ids, &versions, nullptr, {}});
    dispatcher->add_sasl_listener("SECURED");
    EXPECT_EQ(dispatcher->add_space(*space), "");
    EXPECT_EQ(muster::testing::error_text(dispatcher->finish()), "");
    metadata.on_change([this](const auto& change) { space->metadata_changed(change); });
    EXPECT_EQ(space->open(), "");
    executor.settle();
  }

  void announce_no_topics() {
    metadata.events()->changed(metadata.events()->self, nullptr, nullptr, 0);
    executor.settle();
  }

  std::string ask(std::int16_t key, std::int16_t version, const std::string& body) {
    muster_request request{};
    request.struct_size = sizeof request;
    request.api_key = key;
    request.version = version;
    request.body = to_abi(bytes_of(body));
    request.id = ++ids;
    request.connection = 1;
    request.principal = to_abi(principal);
    request.listener = to_abi(listener);
    request.node = 2;
    dispatcher->dispatch(request, {answers, request.id});
    executor.settle();
    return answers->of(request.id);
  }
  std::string ask_versions() {
    protocol::ApiVersionsRequest request;
    request.client_software_name = "test";
    request.client_software_version = "1";
    return ask(api_versions, 4, encoded(request, 4));
  }

  std::vector<muster_api_claim> claims{{produce, 3, 13, 9, MUSTER_SCOPE_BROKER, 0},
                                       {offset_commit, 0, 0, 8, MUSTER_SCOPE_BROKER, 0},
                                       {find_coordinator, 0, 6, 3, MUSTER_SCOPE_BROKER, 0},
                                       {sasl_handshake, 0, 1, 32767, MUSTER_SCOPE_BROKER, 0},
                                       {api_versions, 0, 5, 3, MUSTER_SCOPE_BROKER, 0},
                                       {only_ours, 0, 1, 0, MUSTER_SCOPE_BROKER, 0},
                                       {group_api, 0, 7, 0, MUSTER_SCOPE_BROKER, 0}};
  muster_broker_v1 table{};
  std::optional<std::string> upstream = "relayed";  // nothing: it is down
  std::vector<std::string> relayed;
  bool has_acls = true;
  std::string_view principal = "User:alice";
  std::string_view listener = "PLAINTEXT";

  testing::ScriptProtocol script{{0x4000, group_api, true}};
  testing::ScriptProtocol offsets{{0x4001, offset_commit, true}};
  muster_api_claim commit_claim{offset_commit, 2, 10, 8, MUSTER_SCOPE_GROUP, 1};
  ProtocolSet protocols;
  testing::ManualStore store;
  testing::ManualClock clock;
  testing::ManualExecutor executor;
  testing::RecordingCaller caller;
  testing::RecordingObserver observer;
  Metadata metadata;
  AssignorSet assignors;
  std::atomic<std::uint64_t> ids{0};
  FeatureLevels features{{{"group.version", 0, 1, 1},
                          {"metadata.version", 7, 33, 33},
                          {"transaction.version", 0, 2, 2}}};
  ApiVersions versions{features, "", 0};
  std::unique_ptr<Space> space;
  std::optional<Dispatcher> dispatcher;
  std::shared_ptr<testing::Answers> answers = std::make_shared<testing::Answers>();
};

TEST_F(Relaying, ShardsLoadOnlyAfterTheFirstMetadata) {
  EXPECT_EQ(space->active(), 0U);
  announce_no_topics();
  EXPECT_EQ(space->active(), 1U);
  EXPECT_EQ(ask(group_api, 0, "g\nrespond ours"), "ours");
}

TEST_F(Relaying, TheBrokerGetsFindCoordinatorAndTheClientsNode) {
  EXPECT_EQ(ask(find_coordinator, 4, ""), "relayed");
  EXPECT_THAT(relayed, ElementsAre("10  2"));
}

TEST_F(Relaying, ACallToTheBrokerBypassesTheGroupProtocolAndIsNoAdminClient) {
  InternalCall call;
  call.api_key = group_api;
  call.to_broker = true;
  call.node = 7;
  dispatcher->call(call, {answers, 1});
  EXPECT_THAT(relayed, ElementsAre("900 muster 7"));
}

TEST_F(Relaying, VersionsAreIntersectedAndOnlyGroupFeaturesAreOurs) {
  ApiVersionsResponse theirs;
  theirs.api_keys = {{produce, 0, 11}, {api_versions, 0, 4}, {group_api, 0, 0}, {77, 0, 1}};
  theirs.finalized_features_epoch = 99;
  theirs.supported_features = {{"metadata.version", 1, 21}, {"group.version", 0, 0}};
  theirs.finalized_features = {{"metadata.version", 21, 21}};
  upstream = encoded(theirs, 4);

  const std::string body = ask_versions();
  const auto merged = protocol::decode<ApiVersionsResponse>(bytes_of(body), 4).value();

  std::vector<std::array<int, 3>> ranges;
  ranges.reserve(merged.api_keys.size());
  for (const auto& api : merged.api_keys) {
    ranges.push_back({api.api_key, api.min_version, api.max_version});
  }
  // The upstream lacks FindCoordinator, SaslHandshake and key 60. The host serves key 36 here.
  EXPECT_EQ(ranges, (std::vector<std::array<int, 3>>{{produce, 3, 11},
                                                     {offset_commit, 2, 10},
                                                     {api_versions, 0, 4},
                                                     {36, 0, 2},
                                                     {group_api, 0, 1}}));
  std::vector<std::string> levels;
  levels.reserve(merged.finalized_features.size());
  for (const auto& feature : merged.finalized_features) {
    levels.push_back(std::string(feature.name) + "=" + std::to_string(feature.max_version_level));
  }
  EXPECT_THAT(levels, UnorderedElementsAre("metadata.version=21", "group.version=1"));
  EXPECT_EQ(merged.supported_features.size(), 2U);
  EXPECT_EQ(merged.finalized_features_epoch, 99);
}

TEST_F(Relaying, AProtocolsVersionsBeginWithTheUpstreamsIfThoseAreOlder) {
  for (const std::int16_t oldest : std::array<std::int16_t, 4>{0, 1, 2, 5}) {
    ApiVersionsResponse theirs;
    theirs.api_keys = {{offset_commit, oldest, 9}};
    upstream = encoded(theirs, 4);
    const std::string body = ask_versions();
    const auto merged = protocol::decode<ApiVersionsResponse>(bytes_of(body), 4).value();
    EXPECT_EQ(merged.api_keys.at(0), (ApiVersionsResponse::ApiVersion{
                                         offset_commit, std::min<std::int16_t>(oldest, 2), 10}));
  }
}

TEST_F(Relaying, OnlyVersion0OfACommitIsRelayed) {
  announce_no_topics();
  EXPECT_EQ(ask(offset_commit, 0, "g\nrespond ours"), "relayed");
  EXPECT_EQ(ask(offset_commit, 1, "malformed"), "(close)");
  EXPECT_EQ(ask(offset_commit, 2, "g\nrespond ours"), "ours");
  EXPECT_EQ(relayed.size(), 1U);
}

TEST(OldCommit, KeepsAllButTheTimestampsAndFailsIfItIsCut) {
  const auto int64 = [](char low) { return std::string(7, '\0') + low; };
  using std::string_literals::operator""s;
  const std::string version_1 = "\0\1g\0\0\0\3\0\1m\0\0\0\1\0\1t\0\0\0\2"s +     //
                                "\0\0\0\4"s + int64(7) + int64(99) + "\0\1x"s +  //
                                "\0\0\0\5"s + int64(8) + int64(99) + "\377\377"s;
  protocol::OffsetCommitRequest expected{"g", 3, "m"};
  expected.topics = {{"t", {}, {{4, 7, -1, "x"}, {5, 8, -1, std::nullopt}}}};
  EXPECT_EQ(commit_in_version_2(bytes_of(version_1)), encode_message(expected, 2));
  for (std::size_t size = 0; size < version_1.size(); ++size) {
    EXPECT_FALSE(commit_in_version_2(bytes_of(version_1).first(size))) << size;
  }
}

TEST_F(Relaying, TheUpstreamsVersionErrorIsPassedOnUnchanged) {
  ApiVersionsResponse theirs;
  theirs.error_code = code_of(Error::unsupported_version);
  theirs.api_keys = {{api_versions, 0, 3}};
  upstream = encoded(theirs, 0);
  EXPECT_EQ(ask_versions(), *upstream);
  EXPECT_EQ(relayed.size(), 1U);
}

TEST_F(Relaying, WithoutAnUpstreamOnlyTheLocalSocketGetsVersions) {
  upstream.reset();
  EXPECT_EQ(ask_versions(), "(close)");
  principal = MUSTER_HOST_PRINCIPAL;
  const std::string body = ask_versions();
  EXPECT_FALSE(protocol::decode<ApiVersionsResponse>(bytes_of(body), 4).value().api_keys.empty());
}

TEST_F(Relaying, SaslReachesTheBrokerOnlyFromClientsOfASaslListener) {
  const std::string handshake = encoded(protocol::SaslHandshakeRequest(), 1);
  EXPECT_NE(ask(sasl_handshake, 1, handshake), "relayed");
  listener = "SECURED";
  EXPECT_EQ(ask(sasl_handshake, 1, handshake), "relayed");
  principal = MUSTER_HOST_PRINCIPAL;
  EXPECT_NE(ask(sasl_handshake, 1, handshake), "relayed");
}

TEST_F(Relaying, StaleAclsGiveClientsARetriableErrorAndSpareTheHost) {
  announce_no_topics();
  has_acls = false;
  EXPECT_THAT(ask(group_api, 0, "g\nrespond ours"),
              HasSubstr(std::to_string(code_of(Error::coordinator_not_available))));
  principal = MUSTER_HOST_PRINCIPAL;
  EXPECT_EQ(ask(group_api, 0, "g\nrespond ours"), "ours");
}

// Each part as "KEY:BODY". A request that stays whole has only its key.
template <class Request>
std::vector<std::string> relayed_parts(const Request& message) {
  const std::string body = encoded(message, 1);
  muster_request request{};
  request.api_key = Request::api_key;
  request.version = 1;
  request.body = to_abi(bytes_of(body));
  const RequestLimits limits;
  RouteParts routed(limits);
  EXPECT_EQ(route_configs(request, {1, true}, *routed.sink()), MUSTER_OK);
  if (routed.whole()) return {std::string(routed.key())};
  std::vector<std::string> parts;
  for (const RoutePart& part : routed.parts()) {
    parts.push_back(part.key + ":" + std::string(part.body.begin(), part.body.end()));
  }
  return parts;
}

TEST(RelayedConfigs, ARequestWithoutGroupsStaysWhole) {
  protocol::DescribeConfigsRequest request;
  request.resources = {{2, "t", {}}, {4, "1", {}}};
  EXPECT_THAT(relayed_parts(request), ElementsAre("2/"));
  request.resources.push_back({32, "g", {}});
  EXPECT_THAT(relayed_parts(request),
              ElementsAre(HasSubstr("2/t:"), HasSubstr("4/1:"), HasSubstr("32/g:")));
}

TEST(RelayedConfigs, ShardsListGroupsAndTheUpstreamListsTheRest) {
  const auto listing = [](std::vector<std::int8_t> types) {
    protocol::ListConfigResourcesRequest request;
    request.resource_types = std::move(types);
    return request;
  };
  const std::string of_groups = "groups:" + encoded(listing({32}), 1);
  EXPECT_THAT(relayed_parts(listing({})),
              ElementsAre("2/:" + encoded(listing({2, 4, 8, 16}), 1), of_groups));
  EXPECT_THAT(relayed_parts(listing({32})), ElementsAre(of_groups));
  EXPECT_THAT(relayed_parts(listing({4})), ElementsAre("2/"));
}

}  // namespace
}  // namespace muster::host::relaying_test
