#include "relay/login.hpp"

#include <algorithm>
#include <utility>

#include <client/sasl.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/java_string.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

namespace muster::gateway {
namespace {

std::unexpected<protocol::Buffer> refused_handshake(protocol::Error error) {
  return std::unexpected(
      encode_message(protocol::SaslHandshakeResponse{std::to_underlying(error)}, 1));
}

std::unexpected<protocol::Buffer> refused_authenticate(protocol::Error error, std::string_view why,
                                                       std::int16_t version) {
  return std::unexpected(
      encode_message(protocol::SaslAuthenticateResponse{std::to_underlying(error), why}, version));
}

// Kafka enforces a session's lifetime on every client, but only states it from version 1.
std::int16_t version_with_lifetime(std::int16_t version) {
  return std::max<std::int16_t>(version, 1);
}

// Returns the user, or the reason for a refusal.
template <class Parsed>
std::expected<std::string, std::string_view> user_in(const client::Result<Parsed>& message) {
  if (!message) return std::unexpected("the SASL message is malformed");
  if (!message->authzid.empty() && message->authzid != message->user) {
    return std::unexpected("the authorization id differs from the user name");
  }
  if constexpr (requires { message->extensions; }) {
    // With a token, the name is the token's id and the principal is its owner.
    const auto token = message->extensions.find("tokenauth");
    if (token != message->extensions.end() && token->second != "false") {
      return std::unexpected("the gateway does not support delegation tokens");
    }
  }
  // Java decodes invalid bytes to this character, so its name would differ from these bytes.
  if (protocol::to_utf16(message->user).contains(u'\uFFFD')) {
    return std::unexpected("the user name is not valid UTF-8");
  }
  return message->user;
}

}  // namespace

std::expected<Login::Forward, protocol::Buffer> Login::request(const Message& message) {
  const bool is_handshake = message.api_key == protocol::SaslHandshakeRequest::api_key;
  auto forward = is_handshake ? handshake(message) : authenticate(message);
  if (!forward) step_ = Step::failed;
  in_flight_ = forward.has_value();
  may_be_complete_ = false;
  version_ = message.version;
  return forward;
}

Login::Step Login::first_step_of(std::string_view mechanism) const {
  if (mechanism == "PLAIN") return Step::plain;
  if (mechanism == "SCRAM-SHA-256" || mechanism == "SCRAM-SHA-512") return Step::scram_first;
  if (accepts_ == Accepts::named) return Step::failed;
  return mechanism == "OAUTHBEARER" ? Step::bearer : Step::unread;
}

// Requests are encoded anew, so that the upstream reads exactly what was checked here.
std::expected<Login::Forward, protocol::Buffer> Login::handshake(const Message& message) {
  // After version 0 the SASL messages would follow without Kafka's framing.
  if (message.version != 1) return refused_handshake(protocol::Error::unsupported_version);
  const auto asked = protocol::decode<protocol::SaslHandshakeRequest>(message.body, 1);
  if (!asked || step_ != Step::none) return refused_handshake(protocol::Error::illegal_sasl_state);
  // An unsupported mechanism is relayed too, since the refusal must list the enabled ones.
  first_step_ = first_step_of(asked->mechanism);
  claimed_user_.clear();
  step_ = Step::handshake;
  return Forward{1, encode_message(*asked, 1)};
}

std::expected<Login::Forward, protocol::Buffer> Login::authenticate(const Message& message) {
  const auto asked =
      protocol::decode<protocol::SaslAuthenticateRequest>(message.body, message.version);
  const bool is_first = step_ == Step::plain || step_ == Step::scram_first;
  const bool is_unread =
      step_ == Step::scram_final || step_ == Step::bearer || step_ == Step::unread;
  if (!asked || in_flight_ || (!is_first && !is_unread)) {
    return refused_authenticate(protocol::Error::illegal_sasl_state,
                                "The SaslAuthenticate request is malformed or out of order.",
                                message.version);
  }
  if (is_first) {
    const std::string_view text = protocol::as_text(asked->auth_bytes);
    auto user = step_ == Step::plain ? user_in(client::parse_plain(text))
                                     : user_in(client::parse_client_first(text));
    if (!user && accepts_ == Accepts::any) {
      user = "";
    } else if (user && !user_.empty() && *user != user_) {
      user = std::unexpected("re-authentication cannot change the user");
    }
    if (!user) {
      return refused_authenticate(protocol::Error::sasl_authentication_failed,
                                  std::string("Authentication failed: ").append(user.error()),
                                  message.version);
    }
    claimed_user_ = std::move(*user);
  }
  const std::int16_t version = version_with_lifetime(message.version);
  return Forward{version, encode_message(*asked, version)};
}

std::optional<Login::Reply> Login::response(protocol::Bytes body) {
  std::optional<Reply> reply;
  if (std::exchange(in_flight_, false)) {
    reply = step_ == Step::handshake ? handshake_response(body) : authenticate_response(body);
  }
  if (!reply || reply->closes) step_ = Step::failed;
  return reply;
}

std::optional<Login::Reply> Login::handshake_response(protocol::Bytes body) {
  auto response = protocol::decode<protocol::SaslHandshakeResponse>(body, 1);
  if (!response) return std::nullopt;
  std::erase_if(response->mechanisms,
                [this](auto name) { return first_step_of(name) == Step::failed; });
  if (response->error_code == 0 && first_step_ == Step::failed) {
    response->error_code = std::to_underlying(protocol::Error::unsupported_sasl_mechanism);
  }
  // Kafka keeps the old session if it does not take the handshake for a re-authentication.
  const bool declined =
      established() &&
      response->error_code == std::to_underlying(protocol::Error::illegal_sasl_state);
  step_ = declined ? Step::none : first_step_;
  return Reply{.body = encode_message(*response, 1),
               .closes = response->error_code != 0 && !declined};
}

std::optional<Login::Reply> Login::authenticate_response(protocol::Bytes body) {
  const auto response =
      protocol::decode<protocol::SaslAuthenticateResponse>(body, version_with_lifetime(version_));
  if (!response || response->session_lifetime_ms < 0) return std::nullopt;
  Reply reply{.body = encode_message(*response, version_), .closes = response->error_code != 0};
  if (reply.closes) return reply;
  lifetime_ms_ = response->session_lifetime_ms;
  if (step_ == Step::bearer || step_ == Step::unread) {
    may_be_complete_ = true;
    // A token that the upstream rejects gets a challenge.
    reply.confirms = step_ == Step::bearer && response->auth_bytes.empty();
    return reply;
  }
  if (step_ == Step::scram_first) {
    step_ = Step::scram_final;
    return reply;
  }
  if (step_ == Step::scram_final) {
    const auto verdict = client::parse_server_final(protocol::as_text(response->auth_bytes));
    reply.closes = !verdict || !verdict->error.empty();
    if (reply.closes) return reply;
  }
  reply.session = complete();
  return reply;
}

void Login::begin_confirmation() {
  step_ = std::exchange(may_be_complete_, false) ? Step::confirmation : Step::failed;
}

std::optional<Login::Session> Login::confirmed(bool is_logged_in) {
  if (is_logged_in && step_ == Step::confirmation) return complete();
  step_ = Step::failed;
  return std::nullopt;
}

Login::Session Login::complete() {
  step_ = Step::none;
  if (!std::exchange(established_, true)) user_ = claimed_user_;
  return {user_.empty() ? "" : "User:" + user_, lifetime_ms_};
}

}  // namespace muster::gateway
