// Who a connection's client is, and which requests it may send. The broker runs the SASL mechanism;
// this class watches the exchange. It does no I/O and is not thread-safe.
//
// On a SASL listener a connection may send ApiVersions, then SaslHandshake, then SaslAuthenticate
// until the broker reports a principal. If that session has a lifetime, another SaslHandshake
// starts a re-authentication. A failure is final.
//
// After SaslHandshake v0, both sides send bare tokens in place of SaslAuthenticate. The broker
// still sees version 1 and SaslAuthenticate.
//
// A broker that asks for verdicts may relay a mechanism whose end it cannot see. Once the client
// goes on to another request, the broker gets a Metadata request first, to confirm the login.
#pragma once

#include "runtime/answer.hpp"

#include <expected>
#include <optional>
#include <string>

namespace muster::host {

inline constexpr std::string_view anonymous_principal = "User:ANONYMOUS";

// What the broker reports through AnswerSink::authenticated.
struct LoginGrant {
  std::uint64_t slot = 0;
  std::string principal;
  std::int64_t lifetime_ms = 0;
};

struct LoginFailure {
  std::string why;
  Buffer response;  // if not empty, it replaces the broker's response
};

// The frame of a SaslAuthenticate request with this token, without its length.
[[nodiscard]] Buffer request_with_token(Bytes token);
// The token in the response to that. An error can only be told by closing, and gives nothing.
[[nodiscard]] std::optional<Buffer> token_in(const Answer& response);
// The frame of the request that asks the broker to confirm a login, without its length.
[[nodiscard]] Bytes confirmation_request();

class Login {
 public:
  enum class Admission : std::uint8_t {
    serve,
    illegal_sasl_state,  // respond with that error; the connection stays open
    old_handshake,       // serve it as version 1
  };
  enum class Progress : std::uint8_t { continues, logged_in };

  explicit Login(bool uses_sasl, bool broker_asks = false)
      : state_(uses_sasl ? State::start : State::without_sasl), broker_asks_(broker_asks) {}

  // Names the client of a listener without SASL, before its first request.
  void identify(std::string principal);
  // The view stays valid when a login completes. It is empty after a login that names nobody.
  [[nodiscard]] std::string_view principal() const {
    return principal_.empty() && !has_logged_in_ ? anonymous_principal
                                                 : std::string_view(principal_);
  }
  // As muster_request::claimed_principal.
  [[nodiscard]] std::string_view claimed_principal() const {
    return state_ == State::without_sasl ? principal() : principal_;
  }
  // Whether the first login has yet to succeed.
  [[nodiscard]] bool is_due() const { return state_ != State::without_sasl && !has_logged_in_; }
  [[nodiscard]] bool has_failed() const { return state_ == State::failed; }
  // Whether the client's next frame is a bare token.
  [[nodiscard]] bool expects_token() const { return uses_tokens_ && state_ == State::exchange; }
  // Whether the exchange may have ended without the broker knowing.
  [[nodiscard]] bool may_be_complete() const { return may_be_complete_; }
  // Whether that must be confirmed before the client's next frame, of which `start` has arrived.
  [[nodiscard]] bool must_confirm(Bytes start, std::uint32_t frame_limit) const;
  // Lets admit() take confirmation_request(). The client gets no response to it.
  void begin_confirmation();
  [[nodiscard]] bool is_confirming() const { return state_ == State::confirmation; }
  // While this holds, no request may be passed to admit().
  [[nodiscard]] bool blocks() const { return awaited_.has_value() || has_failed(); }
  [[nodiscard]] bool awaits(std::uint64_t slot) const { return awaited_ && awaited_->slot == slot; }
  // Whether admit() would return `serve` at any time, so that the caller can skip it.
  [[nodiscard]] bool ignores(std::int16_t api_key) const;

  // Whether it would do so now, for any API but those of SASL.
  [[nodiscard]] bool serves_at(std::int64_t now_ms) const {
    return state_ == State::without_sasl ||
           (state_ == State::session && (!session_end_ms_ || now_ms < *session_end_ms_));
  }
  // Judges the request in `slot`. An error says why the connection must close.
  [[nodiscard]] std::expected<Admission, std::string> admit(const muster_request& request,
                                                            std::uint64_t slot,
                                                            std::int64_t now_ms);
  // Takes the answer for the awaited slot. After a failure the connection must close.
  [[nodiscard]] std::expected<Progress, LoginFailure> answered(const Answer& answer,
                                                               std::optional<LoginGrant> grant,
                                                               std::int64_t now_ms);

 private:
  enum class State : std::uint8_t { without_sasl, start, exchange, confirmation, session, failed };
  struct Awaited {
    std::uint64_t slot;
    std::int16_t api_key;
    std::int16_t version;
  };

  std::expected<Progress, LoginFailure> accept(LoginGrant grant, std::int16_t version,
                                               std::int64_t now_ms);

  State state_;
  bool broker_asks_;
  bool has_logged_in_ = false;
  bool may_be_complete_ = false;
  bool uses_tokens_ = false;
  std::uint8_t api_versions_requests_ = 0;  // before the login
  std::optional<Awaited> awaited_;
  std::string principal_;
  std::optional<std::int64_t> session_end_ms_;
};

}  // namespace muster::host
