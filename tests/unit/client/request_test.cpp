// The typed request, over transports that the test plays.
#include <client/cluster_call.hpp>

#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>

#include <gtest/gtest.h>

namespace muster::client::request_test {
namespace {

using Request = protocol::FindCoordinatorRequest;
using Response = protocol::FindCoordinatorResponse;

// Names the requested key as the coordinator's host.
protocol::Buffer echo(std::int16_t version, protocol::Bytes body) {
  Response response;
  response.host = protocol::decode<Request>(body, version).value().key;
  protocol::Buffer out;
  protocol::encode(response, version, out);
  return out;
}

Result<Reply<Response>> ask_through(const Transport& transport) {
  return ask<Response>(transport, Request{.key = "billing"}, 3, "b:1");
}

TEST(TypedRequest, TheReplyOwnsWhatItsMessagePointsTo) {
  const auto reply =
      ask_through([](Call call, const protocol::Buffer& body) { return echo(call.version, body); });
  ASSERT_TRUE(reply);
  EXPECT_EQ(reply->message.host, "billing");
  const std::string_view bytes = protocol::as_text(reply->bytes);
  EXPECT_TRUE(reply->message.host.data() == &bytes.at(bytes.find("billing")));
}

TEST(TypedRequest, TheFailureOfTheTransportIsPassedOn) {
  const auto reply = ask_through([](Call, const auto&) { return fail(Cause::login, "refused"); });
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().cause, Cause::login);
  EXPECT_EQ(reply.error().what, "refused");
}

TEST(TypedRequest, ATruncatedResponseIsAProtocolFailureThatNamesThePeer) {
  const auto reply = ask_through([](Call, const auto&) { return protocol::Buffer(1); });
  ASSERT_FALSE(reply);
  EXPECT_EQ(reply.error().cause, Cause::protocol);
  EXPECT_EQ(reply.error().what, "the response from b:1 to FindCoordinator cannot be parsed");
}

TEST(TypedRequest, TheAsynchronousFormDecodesInTheVersionThatTheClusterChose) {
  struct OldBroker {
    void call(std::int32_t node, const ClusterCall& call, CallDone done) const {
      protocol::Buffer body;
      call.write(call.min_version, body);
      done(CallResponse{node, call.min_version, echo(call.min_version, body)});
    }
  } cluster;
  std::string host;
  ask<Response>(cluster, any_node, cluster_call(Request{.key = "billing"}, 0, 3),
                [&](const Result<Response>& response) { host = response.value().host; });
  EXPECT_EQ(host, "billing");
}

}  // namespace
}  // namespace muster::client::request_test
