#include <client/setup.hpp>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/error_name.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

#include <algorithm>
#include <cassert>
#include <utility>

namespace muster::client {
namespace {

// The version to try after a broker refused `refused`. A refusal has the layout of version 0, and
// since Kafka 2.4 it lists the versions of ApiVersions.
std::int16_t fallback_version(protocol::Bytes refusal, std::int16_t refused) {
  const auto response = protocol::decode<protocol::ApiVersionsResponse>(refusal, 0);
  if (!response) return 0;
  for (const auto& api : response->api_keys) {
    if (api.api_key == protocol::ApiVersionsRequest::api_key && api.max_version < refused) {
      return std::max<std::int16_t>(api.max_version, 0);
    }
  }
  return 0;
}

}  // namespace

ConnectionSetup::ConnectionSetup(const ClientSettings& settings, std::string peer)
    : protocol_(settings.protocol),
      mechanism_(settings.oauth_message ? oauth_mechanism : name(settings.mechanism)),
      user_(settings.user),
      client_id_(settings.client_id),
      peer_(std::move(peer)),
      oauth_message_(settings.oauth_message) {
  if (uses_sasl(protocol_) && !oauth_message_)
    login_.emplace(settings.mechanism, user_, settings.password);
  // Version 4 is the newest of Kafka 3.9, and later ones add nothing that we send.
  ask_versions(4);
}

template <class Request>
void ConnectionSetup::prepare(Step step, const Request& request, std::int16_t version) {
  step_ = step;
  call_ = call_of<Request>(version, call_.correlation_id + 1);
  protocol::Buffer body;
  protocol::encode(request, version, body);
  request_.clear();
  append_request(call_, client_id_, body, request_);
}

void ConnectionSetup::ask_versions(std::int16_t version) {
  protocol::ApiVersionsRequest request;
  request.client_software_name = "muster";
  request.client_software_version = MUSTER_VERSION;
  prepare(Step::versions, request, version);
}

Result<void> ConnectionSetup::ask_authenticate() {
  using Request = protocol::SaslAuthenticateRequest;
  const auto version = versions_.choose(Request::api_key, {0, Request::max_version}, peer_);
  if (!version) return std::unexpected(version.error());
  const Result<std::string> message = login_ ? login_->message() : oauth_message_();
  if (!message) return fail(message.error().cause, login_failure(message.error().what).what);
  Request request;
  request.auth_bytes = protocol::as_bytes(*message);
  prepare(Step::authenticate, request, *version);
  return {};
}

Result<void> ConnectionSetup::receive(protocol::Bytes frame) {
  assert(!done());
  const auto body = response_body(call_, frame, peer_);
  if (step_ == Step::versions) return receive_versions(body.value_or(protocol::Bytes()));
  if (!body) return std::unexpected(body.error());
  return step_ == Step::handshake ? receive_handshake(*body) : receive_authenticate(*body);
}

Result<void> ConnectionSetup::receive_versions(protocol::Bytes body) {
  const auto response = protocol::decode<protocol::ApiVersionsResponse>(body, call_.version);
  if (!response || response->error_code != 0) {
    if (call_.version == 0)
      return fail(Cause::protocol, peer_ + " does not speak Kafka's protocol");
    ask_versions(fallback_version(body, call_.version));
    return {};
  }
  for (const auto& api : response->api_keys) {
    versions_.apis[api.api_key] = {api.min_version, api.max_version};
  }
  for (const auto& feature : response->finalized_features) {
    versions_.features[std::string(feature.name)] = feature.max_version_level;
  }
  if (!uses_sasl(protocol_)) {
    step_ = Step::done;
    return {};
  }
  using Request = protocol::SaslHandshakeRequest;
  if (!versions_.apis.contains(Request::api_key)) {
    return std::unexpected(login_failure("the listener does not use SASL"));
  }
  // After version 0 the SASL messages would follow without Kafka's framing.
  const auto version = versions_.choose(Request::api_key, {1, Request::max_version}, peer_);
  if (!version) return std::unexpected(version.error());
  Request request;
  request.mechanism = mechanism_;
  prepare(Step::handshake, request, *version);
  return {};
}

Result<void> ConnectionSetup::receive_handshake(protocol::Bytes body) {
  const auto response = protocol::decode<protocol::SaslHandshakeResponse>(body, call_.version);
  if (!response) return std::unexpected(unreadable_response(call_.api_key, peer_));
  if (response->error_code == 0) return ask_authenticate();
  if (response->error_code == protocol::code(protocol::Error::illegal_sasl_state)) {
    return std::unexpected(login_failure("the listener does not use SASL"));
  }
  if (response->error_code != protocol::code(protocol::Error::unsupported_sasl_mechanism)) {
    return std::unexpected(login_failure(protocol::error_name(response->error_code)));
  }
  std::string why = "the mechanism is not enabled";
  std::string_view separator = "; the listener offers ";
  for (const std::string_view offered : response->mechanisms) {
    why.append(std::exchange(separator, ", ")).append(offered);
  }
  return std::unexpected(login_failure(why));
}

Result<void> ConnectionSetup::receive_authenticate(protocol::Bytes body) {
  const auto response = protocol::decode<protocol::SaslAuthenticateResponse>(body, call_.version);
  if (!response) return std::unexpected(unreadable_response(call_.api_key, peer_));
  if (response->error_code != 0) {
    const std::string_view why = response->error_message.value_or("");
    return std::unexpected(
        login_failure(why.empty() ? protocol::error_name(response->error_code) : std::string(why)));
  }
  const std::string_view reply = protocol::as_text(response->auth_bytes);
  if (login_) {
    if (auto step = login_->receive(reply); !step) {
      return std::unexpected(login_failure(step.error().what));
    }
    if (!login_->done()) return ask_authenticate();
  } else if (!reply.empty()) {
    // A broker refuses a token with error 0 and a challenge.
    return std::unexpected(login_failure("the broker refused the token with " + std::string(reply) +
                                         "; check the token's issuer, audience and scope"));
  }
  session_lifetime_ =
      std::chrono::milliseconds(std::max<std::int64_t>(response->session_lifetime_ms, 0));
  step_ = Step::done;
  return {};
}

Failure ConnectionSetup::login_failure(std::string_view why) const {
  return {Cause::login, "cannot log in to " + peer_ + (login_ ? " as '" + user_ + "'" : "") +
                            " with " + std::string(mechanism_) + ": " + std::string(why)};
}

Failure ConnectionSetup::closed() const {
  // A broker reports a refused login in a response, so this is more likely a broker that stops.
  if (step_ != Step::versions) {
    return {Cause::unreachable, "the connection to " + peer_ + " was closed during the login"};
  }
  return {Cause::unreachable,
          "the connection to " + peer_ +
              " was closed without a response; check that it is a Kafka listener" +
              (uses_tls(protocol_) ? " and whether it requires a client certificate"
                                   : " and whether it requires TLS")};
}

Failure stream_failure(const Failure& failure, std::string_view peer) {
  const bool of_tls = failure.cause != Cause::unreachable;
  return {failure.cause, (of_tls ? "the TLS connection to " : "the connection to ") +
                             std::string(peer) + " failed: " + failure.what};
}

}  // namespace muster::client
