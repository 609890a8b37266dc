// SaslHandshake and SaslAuthenticate. The host sends them only from SASL listeners, and enforces
// their order and the session's lifetime.
#include "apis/handlers.hpp"

#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

#include "security/logins.hpp"

namespace muster::embedded {

void handle_sasl_handshake(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body =
      protocol::decode<protocol::SaslHandshakeRequest>(request.body(), request.version());
  if (!body) return answer.close();
  protocol::SaslHandshakeResponse response;
  if (!core.logins->begin(request.connection(), body->mechanism)) {
    response.error_code = protocol::code(Error::unsupported_sasl_mechanism);
  }
  for (const client::Mechanism mechanism : core.logins->mechanisms()) {
    response.mechanisms.push_back(client::name(mechanism));
  }
  reply(request, answer, response);
}

void handle_sasl_authenticate(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body =
      protocol::decode<protocol::SaslAuthenticateRequest>(request.body(), request.version());
  if (!body) return answer.close();
  const Logins::Step step =
      core.logins->step(request.connection(), protocol::as_text(body->auth_bytes));
  protocol::SaslAuthenticateResponse response;
  response.error_code = protocol::code(step.error);
  if (step.error == Error::none) {
    response.auth_bytes = protocol::as_bytes(step.message);
  } else {
    response.error_message = step.message;
    core.host.info("login failed client=", request.client_host(), ": ", step.cause);
  }
  if (!step.user.empty()) {
    response.session_lifetime_ms = core.settings.session_lifetime_ms;
    answer.authenticated("User:" + step.user, response.session_lifetime_ms);
  }
  reply(request, answer, response);
}

}  // namespace muster::embedded
