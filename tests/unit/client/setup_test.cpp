// The set-up of a connection, against scripted responses.
#include <client/setup.hpp>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>
#include <muster/protocol/request_header.hpp>

#include <gmock/gmock.h>

namespace muster::client::setup_test {

using ::testing::HasSubstr;

protocol::RequestPrefix asked(const ConnectionSetup& setup) {
  return protocol::peek_request(setup.request().subspan(size_prefix_bytes)).value();
}

template <class Response>
Result<void> respond(ConnectionSetup& setup, const Response& response, int version = -1) {
  const auto request = asked(setup);
  const auto used = static_cast<std::int16_t>(version < 0 ? request.api_version : version);
  protocol::Buffer frame;
  {
    protocol::Writer writer(frame);
    protocol::write_response_header(
        writer, request.correlation_id,
        protocol::response_header_version(request.api_key, Response::first_flexible_version, used));
  }
  protocol::encode(response, used, frame);
  return setup.receive(frame);
}

protocol::ApiVersionsResponse versions(std::int16_t newest_handshake = 1) {
  protocol::ApiVersionsResponse response;
  response.api_keys = {{17, 0, newest_handshake}, {18, 0, 3}, {36, 0, 2}};
  return response;
}

ConnectionSetup with_login() {
  return {{.protocol = SecurityProtocol::sasl_plaintext, .user = "alice", .password = "pw"}, "b:1"};
}

TEST(Setup, AnOlderBrokerIsAskedInItsNewestVersion) {
  ConnectionSetup setup({}, "b:1");
  auto refusal = versions();
  refusal.error_code = protocol::code(protocol::Error::unsupported_version);
  ASSERT_TRUE(respond(setup, refusal, 0));
  EXPECT_EQ(asked(setup).api_version, 3);
  ASSERT_TRUE(respond(setup, versions()));
  EXPECT_TRUE(setup.done());
  EXPECT_EQ(setup.versions().choose(36, {1, 9}, "b:1").value(), 2);
  EXPECT_EQ(setup.versions().choose(36, {3, 9}, "b:1").error().what,
            "b:1 does not support SaslAuthenticate in versions 3 to 9, only 0 to 2");
}

TEST(Setup, ALoginReportsTheSessionLifetime) {
  ConnectionSetup setup = with_login();
  ASSERT_TRUE(respond(setup, versions()));
  ASSERT_TRUE(respond(setup, protocol::SaslHandshakeResponse{}));
  EXPECT_FALSE(setup.done());
  protocol::SaslAuthenticateResponse accepted;
  accepted.session_lifetime_ms = 700;
  ASSERT_TRUE(respond(setup, accepted));
  EXPECT_TRUE(setup.done());
  EXPECT_EQ(setup.session_lifetime().count(), 700);
}

TEST(Setup, ARefusedMechanismIsReportedWithTheEnabledOnes) {
  ConnectionSetup setup = with_login();
  ASSERT_TRUE(respond(setup, versions()));
  const Failure failure = respond(setup, protocol::SaslHandshakeResponse{33, {"A", "B"}}).error();
  EXPECT_EQ(failure.cause, Cause::login);
  EXPECT_EQ(failure.what,
            "cannot log in to b:1 as 'alice' with PLAIN: the mechanism is not enabled; the "
            "listener offers A, B");
}

TEST(Setup, ABrokerWithoutFramedSaslIsTooOld) {
  ConnectionSetup setup = with_login();
  EXPECT_EQ(respond(setup, versions(0)).error().cause, Cause::too_old);
}

TEST(Setup, OtherProtocolsAreRecognizedByTheirFirstBytes) {
  const auto failure = [](std::string_view prefix) {
    return response_size(protocol::as_bytes(prefix), "b:1", ConnectionSetup::response_limit)
        .error()
        .what;
  };
  EXPECT_THAT(failure("\x15\x03\x03\x01"), HasSubstr("b:1 expects TLS"));
  EXPECT_THAT(failure("HTTP"), HasSubstr("it is an HTTP server"));
  EXPECT_EQ(failure("SSH-"), "b:1 does not speak Kafka's protocol");
}

}  // namespace muster::client::setup_test
