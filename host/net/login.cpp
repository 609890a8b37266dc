#include "net/login.hpp"

#include "runtime/kafka_error.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>
#include <muster/protocol/request_header.hpp>

#include <algorithm>
#include <cassert>

namespace muster::host {
namespace {

constexpr std::int16_t api_versions_key = protocol::api::api_versions;
// A client needs two at most. Responses that it never reads must not pile up before a login.
constexpr std::uint8_t most_api_versions_requests = 8;
constexpr std::int16_t handshake_key = protocol::SaslHandshakeResponse::api_key;
constexpr std::int16_t authenticate_key = protocol::SaslAuthenticateResponse::api_key;

bool is_sasl_api(std::int16_t key) { return key == handshake_key || key == authenticate_key; }

std::string name_of_api(std::int16_t key) {
  const protocol::ApiInfo* const api = protocol::find_api(key);
  return api != nullptr ? std::string(api->name) : "API " + std::to_string(key);
}

Buffer bytes_of(const Answer& answer) {
  Buffer bytes(answer.body.begin(), answer.body.end());
  for (const muster_bytes& part : answer.shared.parts()) {
    if (part.data != nullptr) bytes.insert(bytes.end(), part.data, part.data + part.size);
  }
  return bytes;
}

// Both SASL responses begin with their error code.
Error leading_error(const Answer& answer) {
  const Buffer head = bytes_of(answer);
  return head.size() < 2 ? Error::unknown_server_error : static_cast<Error>(head[0] << 8 | head[1]);
}

std::string failure_text(Error error) {
  if (error == Error::sasl_authentication_failed) return "the credentials were not accepted";
  if (error == Error::unsupported_sasl_mechanism) return "the SASL mechanism is not enabled";
  return "the broker responded with error code " + std::to_string(code_of(error));
}

LoginFailure principal_failure(std::string why, std::int16_t version) {
  LoginFailure failure{std::move(why), {}};
  protocol::SaslAuthenticateResponse response;
  response.error_code = code_of(Error::sasl_authentication_failed);
  response.error_message = failure.why;
  protocol::encode(response, version, failure.response);
  return failure;
}

}  // namespace

Buffer request_with_token(Bytes token) {
  Buffer frame = encode_message(protocol::RequestHeader{authenticate_key, 0, 0, ""}, 1);
  protocol::encode(protocol::SaslAuthenticateRequest{token}, 0, frame);
  return frame;
}

std::optional<Buffer> token_in(const Answer& response) {
  const Buffer body = bytes_of(response);
  const auto decoded = protocol::decode<protocol::SaslAuthenticateResponse>(body, 0);
  if (!decoded || decoded->error_code != 0) return std::nullopt;
  return Buffer(decoded->auth_bytes.begin(), decoded->auth_bytes.end());
}

Bytes confirmation_request() {
  static const Buffer request = [] {
    constexpr std::int16_t version = 4;
    Buffer frame =
        encode_message(protocol::RequestHeader{protocol::api::metadata, version, 0, ""}, 1);
    protocol::encode(protocol::MetadataRequest{}, version, frame);
    return frame;
  }();
  return request;
}

void Login::identify(std::string principal) {
  assert(state_ == State::without_sasl);
  principal_ = std::move(principal);
}

bool Login::ignores(std::int16_t api_key) const {
  return serves_at(INT64_MAX) && !is_sasl_api(api_key);
}

// A producer's first request may be larger than a login's frames.
bool Login::must_confirm(Bytes start, std::uint32_t frame_limit) const {
  if (!may_be_complete_) return false;
  protocol::Reader in(start);
  const std::uint32_t size = in.read_uint32();
  if (in.ok() && size > frame_limit) return true;
  const std::int16_t key = in.read_int16();
  return in.ok() && key != authenticate_key;
}

void Login::begin_confirmation() {
  assert(may_be_complete_);
  may_be_complete_ = false;
  state_ = State::confirmation;
}

std::expected<Login::Admission, std::string> Login::admit(const muster_request& request,
                                                          std::uint64_t slot, std::int64_t now_ms) {
  assert(!blocks());
  const std::int16_t key = request.api_key;
  may_be_complete_ = false;
  const auto refuse = [&](std::string_view when) {
    state_ = State::failed;
    return std::unexpected("the client sent " + name_of_api(key) + " " + std::string(when));
  };
  // As in Kafka, a session can be renewed only if it has a lifetime, but also after its end.
  const bool renews = state_ == State::session && session_end_ms_ && key == handshake_key;
  if ((state_ == State::without_sasl || state_ == State::session) && !renews) {
    if (session_end_ms_ && now_ms >= *session_end_ms_) return refuse("after its session expired");
    return is_sasl_api(key) ? Admission::illegal_sasl_state : Admission::serve;
  }
  if (state_ == State::start && key != api_versions_key && key != handshake_key) {
    return refuse("without logging in; this listener requires SASL");
  }
  if (state_ == State::exchange && key != authenticate_key) return refuse("during its login");
  if (key == api_versions_key && ++api_versions_requests_ > most_api_versions_requests) {
    return refuse("too often without logging in");
  }
  const bool is_old = key == handshake_key && request.version == 0;
  if (is_old && renews) return refuse("in version 0, which cannot renew a session");
  if (key == handshake_key) uses_tokens_ = is_old;
  awaited_ = {slot, key, request.version};
  return is_old ? Admission::old_handshake : Admission::serve;
}

std::expected<Login::Progress, LoginFailure> Login::answered(const Answer& answer,
                                                             std::optional<LoginGrant> grant,
                                                             std::int64_t now_ms) {
  assert(awaited_);
  const Awaited request = *std::exchange(awaited_, std::nullopt);
  if (request.api_key == api_versions_key) return Progress::continues;
  const bool is_granted = grant && grant->slot == request.slot;
  if (std::exchange(state_, State::failed) == State::confirmation) {
    if (is_granted) return accept(std::move(*grant), 0, now_ms);
    return std::unexpected(LoginFailure{"the upstream did not complete the login", {}});
  }
  if (answer.kind == AnswerKind::close || answer.kind == AnswerKind::none) {
    return std::unexpected(LoginFailure{"the broker gave no response", {}});
  }
  const Error error = leading_error(answer);
  // Kafka declines a re-authentication that comes too soon, and keeps the session.
  if (error == Error::illegal_sasl_state && request.api_key == handshake_key && !is_due()) {
    state_ = State::session;
    return Progress::continues;
  }
  if (error != Error::none) return std::unexpected(LoginFailure{failure_text(error), {}});
  if (request.api_key == authenticate_key && is_granted) {
    return accept(std::move(*grant), request.version, now_ms);
  }
  state_ = State::exchange;
  may_be_complete_ = broker_asks_ && request.api_key == authenticate_key && !uses_tokens_;
  return Progress::continues;
}

std::expected<Login::Progress, LoginFailure> Login::accept(LoginGrant grant, std::int16_t version,
                                                           std::int64_t now_ms) {
  if ((grant.principal.empty() && !broker_asks_) || grant.principal == MUSTER_HOST_PRINCIPAL ||
      grant.principal.starts_with(MUSTER_HANDLE_PREFIX)) {
    return std::unexpected(
        principal_failure("the broker reported a principal that no client can have", version));
  }
  if (has_logged_in_ && grant.principal != principal_) {
    return std::unexpected(principal_failure("re-authentication cannot change the user", version));
  }
  if (!std::exchange(has_logged_in_, true)) principal_ = std::move(grant.principal);
  session_end_ms_.reset();
  if (grant.lifetime_ms != 0) session_end_ms_ = now_ms + std::min(grant.lifetime_ms, INT64_MAX / 2);
  state_ = State::session;
  return Progress::logged_in;
}

}  // namespace muster::host
