// Which relayed SASL exchanges give a connection a principal, and which one.
#include "relay_fixture.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

namespace muster::gateway::login_test {

using namespace std::string_view_literals;
using protocol::SaslAuthenticateResponse;
using protocol::SaslHandshakeResponse;

constexpr std::int16_t unsupported_mechanism = 33;
constexpr std::int16_t illegal_state = 34;
constexpr std::int16_t login_failed = 58;
constexpr std::string_view alice = "\0alice\0secret"sv;
constexpr std::string_view scram_last = "c=biws,r=abcdef,p=cHJvb2Y=";

class RelayedLogin : public RelayFixture {
 protected:
  RelayedLogin() { upstream.sasl = true; }

  const Outcome& exchange(Outcome& outcome, const protocol::Buffer& response) {
    if (!end) end.emplace(host, broker);
    end->respond(last_request = end->receive(), response);
    finished(outcome);
    return outcome;
  }
  const Outcome& handshake(std::string_view mechanism, std::int16_t error = 0) {
    return exchange(send(protocol::SaslHandshakeRequest{mechanism}, 1),
                    encoded(SaslHandshakeResponse{error, {"GSSAPI", "PLAIN", "OAUTHBEARER"}}, 1));
  }
  Outcome& offer(std::string_view message, std::int16_t version = 2) {
    return send(protocol::SaslAuthenticateRequest{protocol::as_bytes(message)}, version);
  }
  const Outcome& step(std::string_view message, std::string_view reply = "",
                      std::int16_t error = 0) {
    return exchange(
        offer(message),
        encoded(SaslAuthenticateResponse{error, {}, protocol::as_bytes(reply), lifetime_ms}, 2));
  }
  void reconnect() {
    end.reset();
    ++next.connection;
  }
  // The broker must see nothing but the end of the connection.
  void expect_refused(std::string_view message, std::int16_t error) {
    const Outcome& outcome = offer(message);
    ASSERT_EQ(outcome.kind, Kind::body) << message;
    EXPECT_EQ(protocol::decode<SaslAuthenticateResponse>(outcome.body, 2).value().error_code,
              error);
    EXPECT_EQ(outcome.login, "");
    EXPECT_EQ(host.closed_connections.back(), next.connection);
    EXPECT_TRUE(!end || end->is_closed());
    reconnect();
  }

  std::optional<BrokerEnd> end;
  BrokerEnd::Received last_request;
  std::int64_t lifetime_ms = 0;
};

TEST_F(RelayedLogin, PlainYieldsTheUserAndTheLifetime) {
  lifetime_ms = 5000;
  for (const std::string_view message : {alice, "alice\0alice\0secret"sv}) {
    EXPECT_EQ(handshake("PLAIN").login, "");
    EXPECT_EQ(step(message).login, "User:alice 5000");
    EXPECT_EQ(last_request.body,
              encoded(protocol::SaslAuthenticateRequest{protocol::as_bytes(message)}, 2));
    reconnect();
  }
}

TEST_F(RelayedLogin, PlainHasNoEscapes) {
  handshake("PLAIN");
  EXPECT_EQ(step("\0a=2C \xc3\xa9:*\0secret"sv).login, "User:a=2C \xc3\xa9:* 0");
}

TEST_F(RelayedLogin, AWrongPasswordYieldsNobodyAndTheUpstreamsError) {
  handshake("PLAIN");
  const Outcome& outcome = step(alice, "", login_failed);
  EXPECT_EQ(outcome.login, "");
  EXPECT_EQ(protocol::decode<SaslAuthenticateResponse>(outcome.body, 2)->error_code, login_failed);
  EXPECT_EQ(offer(alice).kind, Kind::closed);
}

TEST_F(RelayedLogin, AnAmbiguousPlainMessageIsNotRelayed) {
  for (const std::string_view message :
       {"admin\0alice\0secret"sv, "\0admin\0alice\0secret"sv, "alice\0secret"sv,
        "admin\0\0secret"sv, "\0alice\xff\0secret"sv,
        "\0ali\xc1\xa3"
        "e\0secret"sv,
        ""sv, "n,,n=admin,r=abc"sv}) {
    handshake("PLAIN");
    expect_refused(message, login_failed);
  }
}

TEST_F(RelayedLogin, ScramYieldsTheUnescapedUserOnlyAfterItsLastStep) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"n,,n=alice,r=abc", "User:alice 0"},
      {"n,a=alice,n=alice,r=abc,tokenauth=false", "User:alice 0"},
      {"n,,n=a=2Cb=3Dc=3D2C,r=abc", "User:a,b=c=2C 0"},
      {"n,,n=alice,r=abc,n=admin", "User:alice 0"}};
  for (const auto& [first, login] : cases) {
    handshake("SCRAM-SHA-512");
    EXPECT_EQ(step(first, "r=abcdef,s=c2FsdA==,i=4096").login, "");
    EXPECT_EQ(step(scram_last, "v=c2lnbmVk").login, login);
    reconnect();
  }
}

TEST_F(RelayedLogin, ScramYieldsNobodyUnlessTheUpstreamAcceptsTheProof) {
  const std::pair<std::string_view, std::int16_t> verdicts[] = {
      {"v=c2lnbmVk", login_failed}, {"e=invalid-proof", 0}, {"", 0}};
  for (const auto& [reply, error] : verdicts) {
    handshake("SCRAM-SHA-256");
    step("n,,n=admin,r=abc");
    EXPECT_EQ(step(scram_last, reply, error).login, "");
    EXPECT_TRUE(end->is_closed());
    reconnect();
  }
}

TEST_F(RelayedLogin, ADelegationTokenOrAnAmbiguousScramMessageIsNotRelayed) {
  for (const std::string_view message :
       {"n,,n=admin,r=abc,tokenauth=true"sv, "n,,n=admin,r=abc,x=y,tokenauth=TRUE"sv,
        "n,,n=admin,r=abc,tokenauth=false,tokenauth=true"sv, "n,a=admin,n=alice,r=abc"sv,
        "n,,m=x,n=admin,r=abc"sv, "n,,n=a=2cb,r=abc"sv, "n,,n=,r=abc"sv, alice}) {
    handshake("SCRAM-SHA-256");
    expect_refused(message, login_failed);
  }
}

TEST_F(RelayedLogin, AnotherMechanismIsRefusedEvenIfTheUpstreamAcceptsIt) {
  for (const std::string_view mechanism : {"GSSAPI", "OAUTHBEARER", "plain", ""}) {
    EXPECT_EQ(handshake(mechanism).body,
              encoded(SaslHandshakeResponse{unsupported_mechanism, {"PLAIN"}}, 1));
    EXPECT_EQ(offer(alice).kind, Kind::closed);
    reconnect();
  }
}

TEST_F(RelayedLogin, StepsOutOfOrderAreNotRelayed) {
  handshake("PLAIN");
  step(alice);
  expect_refused("\0admin\0guess"sv, illegal_state);

  handshake("PLAIN");
  offer(alice);
  end->receive();
  expect_refused("\0admin\0guess"sv, illegal_state);

  handshake("SCRAM-SHA-256");
  step("n,,n=admin,r=abc");
  EXPECT_EQ(send(protocol::SaslHandshakeRequest{"PLAIN"}, 1).body,
            encoded(SaslHandshakeResponse{illegal_state}, 1));
  EXPECT_TRUE(end->is_closed());
  reconnect();

  EXPECT_EQ(send(protocol::SaslHandshakeRequest{"PLAIN"}, 0).body,
            encoded(SaslHandshakeResponse{35}, 0));
  reconnect();
  expect_refused(alice, illegal_state);
}

TEST_F(RelayedLogin, AnUpstreamWithoutSaslYieldsNobody) {
  handshake("PLAIN", illegal_state);
  EXPECT_EQ(offer(alice).kind, Kind::closed);
}

TEST_F(RelayedLogin, AMalformedVerdictYieldsNobody) {
  handshake("PLAIN");
  const Outcome& outcome = exchange(offer(alice), {0, 0});
  EXPECT_EQ(outcome.kind, Kind::closed);
  EXPECT_EQ(outcome.login, "");
}

TEST_F(RelayedLogin, AClientOfVersionZeroCannotEscapeTheLifetime) {
  handshake("PLAIN");
  const Outcome& outcome =
      exchange(offer(alice, 0), encoded(SaslAuthenticateResponse{0, {}, {}, 5000}, 1));
  EXPECT_EQ(last_request.version, 1);
  EXPECT_EQ(outcome.login, "User:alice 5000");
  EXPECT_EQ(outcome.body, encoded(SaslAuthenticateResponse{0, {}, {}}, 0));
}

TEST_F(RelayedLogin, ReauthenticationRenewsTheSessionOfTheSameUserOnly) {
  for (const std::int64_t lifetime : {1000, 2000}) {
    lifetime_ms = lifetime;
    handshake("PLAIN");
    EXPECT_EQ(step(alice).login, sdk::text("User:alice ", lifetime));
  }
  handshake("PLAIN");
  expect_refused("\0admin\0secret"sv, login_failed);
}

TEST_F(RelayedLogin, AReauthenticationThatTheUpstreamDeclinesRenewsNothing) {
  handshake("PLAIN");
  step(alice);
  EXPECT_EQ(handshake("PLAIN", illegal_state).login, "");
  EXPECT_TRUE(end->is_quiet());
  expect_refused(alice, illegal_state);
}

TEST_F(RelayedLogin, KeepAlivesAreSentOnlyWithinASession) {
  const auto stays_quiet = [this] {
    host.advance(60'000);
    return end->is_quiet();
  };
  exchange(send(protocol::api::api_versions, 0, {}), {0, 0});
  EXPECT_TRUE(stays_quiet());
  handshake("PLAIN");
  EXPECT_TRUE(stays_quiet());
  lifetime_ms = 100'000;
  step(alice);
  EXPECT_FALSE(stays_quiet());
  end->respond(end->receive(), protocol::Buffer{0, 0});
  EXPECT_TRUE(stays_quiet()) << "the session has expired";
  handshake("PLAIN");
  step(alice);
  handshake("PLAIN");
  EXPECT_TRUE(stays_quiet()) << "a re-authentication is in progress";
}

class AnyLogin : public RelayedLogin {
 protected:
  AnyLogin() { relay.emplace(host.host(), upstream, nullptr, Login::Accepts::any); }

  // Responds to the probe, as Kafka does with or without a login.
  void confirm(bool is_logged_in) {
    const BrokerEnd::Received probe = end->receive();
    ASSERT_EQ(probe.api_key, protocol::api::metadata);
    protocol::MetadataResponse response;
    if (is_logged_in) response.brokers.push_back({0, "broker", 9092});
    end->respond(probe, encoded(response, probe.version));
  }
  void ask(bool is_refresh = false) {
    probes::Plan plan({{sdk::Operation::read, sdk::Resource::group, "g"}});
    relay->ask(sdk::Request(&next), {std::move(plan), [](auto /*verdicts*/) {}, is_refresh});
  }
  bool gets_probe() {
    if (end->is_quiet()) return false;
    const BrokerEnd::Received probe = end->receive();
    end->respond(probe, protocol::Buffer(7));
    return probe.api_key == protocol::api::heartbeat;
  }
};

TEST_F(AnyLogin, OnlyAnUnambiguousLoginYieldsAName) {
  EXPECT_EQ(handshake("PLAIN").body,
            encoded(SaslHandshakeResponse{0, {"GSSAPI", "PLAIN", "OAUTHBEARER"}}, 1));
  EXPECT_EQ(step(alice).login, "User:alice 0");
  reconnect();
  handshake("PLAIN");
  EXPECT_EQ(step("admin\0alice\0secret"sv).login, " 0");
  reconnect();
  handshake("SCRAM-SHA-256");
  EXPECT_EQ(step("n,,n=admin,r=abc,tokenauth=true").login, "");
  EXPECT_EQ(step(scram_last, "v=c2lnbmVk").login, " 0");
}

TEST_F(AnyLogin, AnAcceptedTokenIsConfirmedBeforeTheClientHearsOfIt) {
  for (const bool is_logged_in : {true, false}) {
    handshake("OAUTHBEARER");
    const Outcome& outcome = offer("token");
    end->respond(end->receive(), encoded(SaslAuthenticateResponse{0, {}, {}, 5000}, 2));
    EXPECT_EQ(outcome.kind, Kind::open);
    confirm(is_logged_in);
    EXPECT_EQ(finished(outcome), is_logged_in ? Kind::body : Kind::closed);
    EXPECT_EQ(outcome.login, is_logged_in ? " 5000" : "");
    reconnect();
  }
}

TEST_F(AnyLogin, ARejectedTokenYieldsNobody) {
  handshake("OAUTHBEARER");
  EXPECT_EQ(step("token", R"({"status":"invalid_token"})").login, "");
  EXPECT_TRUE(end->is_quiet());
  const Outcome& confirmation = send(protocol::MetadataRequest{}, 4);
  confirm(false);
  EXPECT_EQ(finished(confirmation), Kind::closed);
  EXPECT_EQ(confirmation.login, "");
}

TEST_F(AnyLogin, AnUnknownMechanismIsConfirmedWhenTheHostAsks) {
  handshake("X-INVENTED");
  EXPECT_EQ(step("first").login, "");
  lifetime_ms = 5000;
  EXPECT_EQ(step("second").login, "");
  host.advance(2000);
  EXPECT_TRUE(end->is_quiet());
  const Outcome& confirmation = send(protocol::MetadataRequest{}, 4);
  confirm(true);
  EXPECT_EQ(finished(confirmation), Kind::none);
  EXPECT_EQ(confirmation.login, " 3000");
}

TEST_F(AnyLogin, ProbesAreSentOnlyWithinASession) {
  exchange(send(protocol::api::api_versions, 0, {}), {0, 0});
  ask();
  EXPECT_FALSE(gets_probe());
  handshake("PLAIN");
  ask();
  EXPECT_FALSE(gets_probe());
  lifetime_ms = 10'000;
  step(alice);
  EXPECT_TRUE(gets_probe()) << "it has waited for the login";
  host.advance(9'200);
  ask(true);
  EXPECT_FALSE(gets_probe());
  ask();
  EXPECT_TRUE(gets_probe()) << "the client may not have renewed the session yet";
  host.advance(800);
  ask();
  EXPECT_FALSE(gets_probe());
}

TEST_F(AnyLogin, AProbeDoesNotQueueBehindAFetchThatMayOutlastTheSession) {
  lifetime_ms = 10'000;
  handshake("PLAIN");
  step(alice);
  send(protocol::api::fetch, 4, {});
  const BrokerEnd::Received fetch = end->receive();
  ask(true);
  EXPECT_FALSE(gets_probe());
  end->respond(fetch, protocol::Buffer(8));
  EXPECT_TRUE(gets_probe());
}

}  // namespace muster::gateway::login_test
