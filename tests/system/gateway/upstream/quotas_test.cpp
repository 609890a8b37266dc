// One client id's throttle or backlog does not delay another's calls. A long throttle outlasts the
// test, so nothing here depends on timing.
#include <client/cluster.hpp>
#include <client/throttle_time.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

#include "fake_cluster.hpp"
#include "hosted_gateway.hpp"

namespace muster::testing::quotas_test {
namespace {

using client::CallResult;
using protocol::Error;
using State = FakeCluster::State;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using namespace std::chrono_literals;
namespace api = protocol::api;

constexpr std::int32_t long_throttle_ms = 29'000;

std::vector<std::string> ids_of(const State& state, std::int16_t api_key) {
  std::vector<std::string> ids;
  for (const FakeCluster::Seen& seen : state.seen) {
    if (seen.api_key == api_key) ids.push_back(seen.client_id);
  }
  return ids;
}

template <class Response>
void expect_throttle_time(Response response, std::int16_t first_version) {
  response.throttle_time_ms = 1234;
  for (std::int16_t version = Response::min_version; version <= Response::max_version; ++version) {
    protocol::Buffer body;
    protocol::encode(response, version, body);
    EXPECT_EQ(client::throttle_time(Response::api_key, version, body).count(),
              version < first_version ? 0 : 1234)
        << Response::api_key << " v" << version;
    body.resize(2);
    EXPECT_EQ(client::throttle_time(Response::api_key, version, body), 0ms);
  }
}

TEST(ThrottleTime, IsFoundWhereverAResponseHasIt) {
  expect_throttle_time(
      protocol::HeartbeatResponse{.error_code = protocol::code(Error::rebalance_in_progress)}, 1);
  expect_throttle_time(
      protocol::OffsetDeleteResponse{.error_code = protocol::code(Error::group_id_not_found)}, 0);
  expect_throttle_time(protocol::ApiVersionsResponse{.api_keys = {{0, 3, 9}, {1, 4, 12}}}, 1);
  protocol::ProduceResponse produced{.responses = {{"a"}, {"b"}}};
  produced.responses[0].partition_responses.push_back(
      {.record_errors = {{1, "why"}}, .error_message = "text", .current_leader = {1, 2}});
  expect_throttle_time(produced, 1);
  protocol::Buffer without;
  protocol::encode(protocol::SaslHandshakeResponse{33, {"PLAIN"}}, 1, without);
  EXPECT_EQ(client::throttle_time(api::sasl_handshake, 1, without), 0ms);
}

class ClusterQuotas : public ::testing::Test {
 protected:
  ClusterQuotas() { cluster.learn_broker(1, fake.address(1)); }

  template <class Request = protocol::HeartbeatRequest>
  std::future<CallResult> send(const std::string& client_id,
                               std::chrono::milliseconds timeout = 50s) {
    client::ClusterCall call = client::cluster_call(Request{}, 4, 4);
    call.client_id = client_id;
    call.timeout = timeout;
    std::promise<CallResult> promise;
    auto future = promise.get_future();
    cluster.call(1, std::move(call), [promise = std::move(promise)](CallResult result) mutable {
      promise.set_value(std::move(result));
    });
    return future;
  }
  void throttle(const std::string& client_id, std::int32_t time_ms) {
    fake.change([&](State& state) { state.throttle_ms[client_id] = time_ms; });
  }
  void hold() {
    fake.change([](State& state) { state.held.emplace(1, api::heartbeat); });
  }
  void release() {
    fake.change([](State& state) { state.held.clear(); });
  }
  [[nodiscard]] bool await_heartbeats(int count) {
    return fake.await([&](const State& state) { return state.count(api::heartbeat) == count; });
  }

  FakeCluster fake{{1}};
  client::Cluster cluster{{.bootstrap = {fake.address(1)}, .pool_sizes = {4, 4, 4, 4}}};
};

TEST_F(ClusterQuotas, AThrottleHoldsBackOnlyItsConnectionAndItsIdsCallsOfThatApi) {
  throttle("noisy", long_throttle_ms);
  EXPECT_EQ(send("noisy").get().value().throttle.count(), long_throttle_ms);
  const int muted = fake.state().seen.back().connection;
  [[maybe_unused]] const auto held = send("noisy");
  EXPECT_EQ(send("quiet").get().value().throttle, 0ms);
  EXPECT_NE(fake.state().seen.back().connection, muted);
  EXPECT_TRUE(send<protocol::ListGroupsRequest>("noisy").get());
  EXPECT_NE(fake.state().seen.back().connection, muted);
  EXPECT_THAT(ids_of(fake.state(), api::heartbeat), ElementsAre("noisy", "quiet"));
}

TEST_F(ClusterQuotas, HeldCallsAndTheConnectionResumeAfterTheThrottle) {
  throttle("noisy", 20);
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(send("noisy").get());
  EXPECT_EQ(fake.state().count(api::api_versions), 1) << "one for each connection";
}

TEST_F(ClusterQuotas, ACallThatCannotOutlastTheThrottleFailsUnsentAndCostsNoConnection) {
  for (const std::string id : {"noisy", ""}) {
    throttle(id.empty() ? "muster" : id, long_throttle_ms);
    ASSERT_TRUE(send(id).get());
    throttle("muster", 0);
    ASSERT_TRUE(send("quiet").get());
    const int connection = fake.state().seen.back().connection;
    const CallResult result = send(id, 20ms).get();
    ASSERT_FALSE(result);
    EXPECT_FALSE(result.error().sent);
    EXPECT_TRUE(result.error().is_throttled());
    EXPECT_THAT(result.error().what, HasSubstr("throttles Heartbeat"));
    ASSERT_TRUE(send("quiet").get());
    EXPECT_EQ(fake.state().seen.back().connection, connection);
  }
}

TEST_F(ClusterQuotas, OneIdGetsHalfOfAPool) {
  hold();
  std::vector<std::future<CallResult>> calls(10);
  for (auto& call : calls) call = send("noisy");
  ASSERT_TRUE(await_heartbeats(2));
  EXPECT_TRUE(send<protocol::ListGroupsRequest>("quiet").get());
  EXPECT_EQ(fake.state().count(api::heartbeat), 2);
  release();
  for (auto& call : calls) EXPECT_TRUE(call.get());
}

TEST_F(ClusterQuotas, IdsTakeTurnsInAFullPool) {
  client::Cluster single({.bootstrap = {fake.address(1)}, .pool_sizes = {1, 1, 1, 1}});
  hold();
  single.post([&] {
    for (const char* id : {"a", "a", "a", "b", "b", "c"}) {
      client::ClusterCall call = client::cluster_call(protocol::HeartbeatRequest{}, 4, 4);
      call.client_id = id;
      single.call(client::any_node, std::move(call), [](const CallResult&) {});
    }
  });
  ASSERT_TRUE(await_heartbeats(1));
  release();
  ASSERT_TRUE(await_heartbeats(6));
  EXPECT_THAT(ids_of(fake.state(), api::heartbeat), ElementsAre("a", "b", "c", "a", "b", "a"));
}

class GatewayQuotas : public ::testing::Test {
 protected:
  void SetUp() override {
    fake.change([](State& state) {
      state.topics["t"] = {fake_topic_id(1), {{1, {}, "records"}}};
      state.throttle_ms["noisy"] = long_throttle_ms;
    });
    ASSERT_EQ(gateway.start(), "");
  }
  template <class Response, class Request>
  Response call(std::string_view client_id, const Request& request, std::int16_t version) {
    return gateway.read<Response>(gateway.send(request, version, {.client_id = client_id}),
                                  version);
  }

  FakeCluster fake{{1}};
  HostedGateway gateway{fake.bootstrap()};
};

TEST_F(GatewayQuotas, CallsAndTheirLookupsCarryTheClientsIdButNeverMustersOwn) {
  for (const char* id : {"shop", "muster", "muster-gateway", "__admin_client"}) {
    call<protocol::HeartbeatResponse>(id, protocol::HeartbeatRequest{.group_id = "g"}, 4);
  }
  EXPECT_THAT(ids_of(fake.state(), api::find_coordinator), Contains("shop"));
  EXPECT_THAT(ids_of(fake.state(), api::heartbeat),
              ElementsAre("shop", "muster-gateway", "muster-unnamed", "muster-unnamed"));
}

TEST_F(GatewayQuotas, AThrottledFetchEndsAtOnceWithoutRecordsOrError) {
  const protocol::FetchRequest request{
      .max_wait_ms = 20'000, .min_bytes = 1, .topics = {{{}, fake_topic_id(1), {{0}}}}};
  for (int i = 0; i < 3; ++i) {
    const auto response = call<protocol::FetchResponse>("noisy", request, 13);
    EXPECT_GT(response.throttle_time_ms, 0);
    const auto& partition = response.responses.at(0).partitions.at(0);
    EXPECT_EQ(partition.error_code, 0);
    EXPECT_TRUE(partition.records.value_or(protocol::Bytes{}).empty());
  }
  const auto other = call<protocol::FetchResponse>("quiet", request, 13);
  EXPECT_EQ(protocol::as_text(other.responses.at(0).partitions.at(0).records.value()), "records");
  EXPECT_THAT(ids_of(fake.state(), api::fetch), ElementsAre("noisy", "quiet"));
  EXPECT_EQ(gateway.observed().metrics["muster_gateway_throttled_calls_total"], 1);
  EXPECT_THAT(gateway.observed().log, Not(Contains(HasSubstr("throttled"))));
}

TEST_F(GatewayQuotas, WritesThatAThrottleKeepsBackAreRefusedAsUnsent) {
  // The lookup would be throttled first.
  const protocol::OffsetCommitRequest commit{.group_id = "g", .topics = {{"t", {}, {{0, 42}}}}};
  call<protocol::OffsetCommitResponse>("quiet", commit, 8);
  EXPECT_EQ(call<protocol::OffsetCommitResponse>("noisy", commit, 8).throttle_time_ms,
            long_throttle_ms);
  const auto refused = call<protocol::OffsetCommitResponse>("noisy", commit, 8);
  EXPECT_GT(refused.throttle_time_ms, 0);
  EXPECT_EQ(Error{refused.topics.at(0).partitions.at(0).error_code},
            Error::throttling_quota_exceeded);
  EXPECT_EQ(fake.state().count(api::offset_commit), 2);

  const protocol::ProduceRequest produce{
      .acks = -1, .topic_data = {{"t", {}, {{0, protocol::as_bytes("more")}}}}};
  for (const Error expected : {Error::none, Error::throttling_quota_exceeded}) {
    const auto response = call<protocol::ProduceResponse>("noisy", produce, 9);
    EXPECT_GT(response.throttle_time_ms, 0);
    EXPECT_EQ(Error{response.responses.at(0).partition_responses.at(0).error_code}, expected);
  }
  EXPECT_EQ(fake.state().count(api::produce), 1);
}

TEST_F(GatewayQuotas, AThrottleOfMustersOwnIdIsLogged) {
  fake.change([](State& state) { state.throttle_ms["muster-gateway"] = 1; });
  call<protocol::HeartbeatResponse>("", protocol::HeartbeatRequest{.group_id = "g"}, 4);
  EXPECT_THAT(gateway.observed().log, Contains(HasSubstr("throttled Muster's own")));
}

}  // namespace
}  // namespace muster::testing::quotas_test
