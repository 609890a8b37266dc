// Whose quota each call counts against, and what a throttle means for the client and its group.
#include <muster/protocol/messages/offset_delete_response.hpp>

#include "upstream_fixture.hpp"

namespace muster::upstream_offsets::quotas_test {

class UpstreamQuotas : public ::testing::Test, public UpstreamFixture {
 protected:
  template <class Message>
  std::uint64_t send_as(const std::string& client_id, const Message& message,
                        std::int16_t version) {
    RequestSpec spec = spec_of(message, version);
    spec.client_id = client_id;
    return send(spec);
  }
  // Replies to the oldest call with a throttle time.
  template <class Response>
  void throttle(std::int32_t time_ms) {
    const auto flight = first_awaited();
    execute(flight);
    const Buffer plain = flight->reply.value();
    auto response = protocol::decode<Response>(plain, flight->call.version).value();
    response.throttle_time_ms = time_ms;
    protocol::encode(response, flight->call.version, flight->reply.emplace());
    reply(flight);
  }
};

TEST_F(UpstreamQuotas, OnlyThePlaceholdersOwnCallsCarryNoClientId) {
  send_as("shop", commit_request("g", {orders0}, 1), 9);
  while (first_awaited() != flights.end()) {
    const testing::Call& call = first_awaited()->call;
    const bool is_commit = call.api_key == protocol::OffsetCommitRequest::api_key;
    EXPECT_EQ(call.client_id, is_commit ? "shop" : "") << call.api_key;
    reply(first_awaited());
  }
  EXPECT_EQ(upstream.groups.at("g").offsets.at(orders0), 1);
  send_as("lag", fetch_request("g", {orders0}), 9);
  EXPECT_EQ(flights.back().call.client_id, "lag");
}

TEST_F(UpstreamQuotas, NoClientCanUseMustersOwnIds) {
  make_ready();
  for (const char* id : {"", "muster", "muster-gateway", "muster-store", "__admin_client"}) {
    send_as(id, commit_request("g", {orders0}, 2), 9);
    EXPECT_EQ(first_awaited()->call.client_id, "muster-unnamed") << id;
    settle();
  }
}

TEST_F(UpstreamQuotas, TheClientIsToldTheThrottleTimeIfItsVersionHasOne) {
  using Response = protocol::OffsetCommitResponse;
  make_ready();
  for (const auto version : std::initializer_list<std::int16_t>{2, 3, 9}) {
    const auto id = send_as("shop", commit_request("g", {orders0}, 2), version);
    throttle<Response>(700);
    EXPECT_EQ(commit_errors(id), Errors{Error::none});
    EXPECT_EQ(Decoded<Response>(responses.at(id), version)->throttle_time_ms,
              version < 3 ? 0 : 700);
  }
  upstream.groups["idle"].offsets[orders0] = 1;
  const auto id = send_as("shop", protocol::OffsetDeleteRequest{"idle", {{"orders", {{0}}}}}, 0);
  throttle<protocol::OffsetDeleteResponse>(300);
  const Decoded<protocol::OffsetDeleteResponse> deleted{responses.at(id), 0};
  EXPECT_EQ(deleted->error_code, 0);
  EXPECT_EQ(deleted->throttle_time_ms, 300);
}

TEST_F(UpstreamQuotas, ACommitThatAThrottleKeptBackLeavesThePlaceholderInPlace) {
  make_ready();
  upstream.commit_error = Error::throttling_quota_exceeded;
  const auto id = commit(orders0, 2);
  reply(first_awaited());
  EXPECT_EQ(commit_errors(id), Errors{Error::coordinator_not_available});
  commit(orders0, 2);
  EXPECT_EQ(awaited(), Apis{"commit"});
}

TEST_F(UpstreamQuotas, TheBacklogOfOneClientIdLeavesRoomForAnother) {
  const std::string text(30'000, 'x');
  // The requests point into these.
  const std::vector<Partition> many(40, orders0);
  const std::vector<Partition> one{orders0};
  auto large = commit_request("g", many, 1);
  for (auto& topic : large.topics) topic.partitions[0].committed_metadata = text;
  for (int i = 0; i < 10; ++i) send_as("noisy", large, 9);
  const auto small = commit_request("other", one, 1);
  EXPECT_TRUE(responses.contains(send_as("noisy", small, 9)));
  const auto id = send_as("quiet", small, 9);
  settle();
  EXPECT_EQ(commit_errors(id), Errors{Error::none});
}

}  // namespace muster::upstream_offsets::quotas_test
