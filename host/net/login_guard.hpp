// Enforces a connection's Login, and the time limit for it and the TLS handshake. Not thread-safe.
#pragma once

#include "dispatch/sasl.hpp"
#include "net/connection_quota.hpp"
#include "net/login.hpp"
#include "net/transport.hpp"

#include <boost/asio/steady_timer.hpp>

namespace muster::host {

class LoginGuard {
 public:
  enum class Verdict : std::uint8_t { serve, answered, refused };

  LoginGuard(boost::asio::io_context& context, const ServerParts& parts,
             const ConnectionIdentity& who)
      : parts_(parts),
        who_(who),
        login_(who.role.uses_sasl, !parts.dispatcher->handle_for(who.id).empty()),
        timer_(context) {
    // Only the user that runs the host can open the local socket.
    if (who.client_host == local_client_host) login_.identify(MUSTER_HOST_PRINCIPAL);
  }

  const Login& login() const { return login_; }
  bool delays_failure() const { return timed_ == Timed::failure; }
  std::uint32_t frame_limit() const {
    return std::min(parts_.limits.max_frame_bytes, login_.is_due() ? login_frame_bytes : ~0U);
  }
  // Calls `expired` unless the PROXY header, the handshake and the login, as far as they are due,
  // are complete within limits.login_ms.
  void start(const auto& expired) {
    timed_ = who_.is_proxied ? Timed::proxy_header : due_after_proxy_header();
    if (timed_ == Timed::nothing) return;
    timer_.expires_after(std::chrono::milliseconds(parts_.limits.login_ms));
    timer_.async_wait([this, expired](const boost::system::error_code&) {
      if (timed_ == Timed::nothing || login_.has_failed()) return;
      if (login_.may_be_complete()) return expired();  // which has it confirmed
      if (timed_ == Timed::proxy_header) {
        report(ClientFault::proxy_header, "the PROXY header did not arrive within limits.login_ms");
      } else if (timed_ == Timed::handshake) {
        report(ClientFault::handshake, "the client did not complete it within limits.login_ms");
      } else {
        report(ClientFault::request, "the client did not log in within limits.login_ms");
      }
      expired();
    });
  }
  [[nodiscard]] bool accept(const Transport::Proxied& header) {
    if (!header && !header.error().empty()) report(ClientFault::proxy_header, header.error());
    if (!header) return false;
    timed_ = due_after_proxy_header();
    if (timed_ == Timed::nothing) cancel();
    return true;
  }
  [[nodiscard]] bool accept(const Transport::Handshake& subject) {
    if (!subject && !subject.error().empty()) report(ClientFault::handshake, subject.error());
    if (!subject) return false;
    if (*subject) login_.identify("User:" + **subject);
    timed_ = Timed::login;
    if (!login_.is_due()) cancel();
    return true;
  }
  [[nodiscard]] bool must_confirm(Bytes upcoming) const {
    return login_.must_confirm(upcoming, frame_limit());
  }
  // Returns the frame of the request to serve next.
  [[nodiscard]] Bytes begin_confirmation() {
    login_.begin_confirmation();
    return confirmation_request();
  }
  // The request that a frame stands for. It is valid until the login's next frame.
  [[nodiscard]] Bytes request_in(Bytes frame) {
    if (!login_.expects_token()) return frame;
    return token_request_ = request_with_token(frame);
  }
  // Answers the request unless the verdict is to serve it.
  [[nodiscard]] Verdict admit(muster_request& request, const ReplyTo& to) {
    if (login_.ignores(request.api_key)) return Verdict::serve;
    const auto admission = login_.admit(request, to.slot, parts_.clock->monotonic_ms());
    if (admission == Login::Admission::old_handshake) request.version = 1;
    if (admission && admission != Login::Admission::illegal_sasl_state) return Verdict::serve;
    if (admission) {
      Sasl::answer(request, to);
      return Verdict::answered;
    }
    report(ClientFault::request, admission.error());
    to.deliver({AnswerKind::close, {}, {}});
    return Verdict::refused;
  }
  // Takes the answer that the login awaits, and calls then(response, has_failed): at once, or after
  // a delay if the login has failed.
  void answered(Answer answer, std::optional<LoginGrant> grant, const auto& then) {
    const bool confirms = login_.is_confirming();
    const auto progress = login_.answered(answer, std::move(grant), parts_.clock->monotonic_ms());
    if (confirms) answer = {progress ? AnswerKind::none : AnswerKind::close, {}, {}};
    if (progress == Login::Progress::logged_in) {
      cancel();
      parts_.observer->logged_in();
    }
    if (progress) return then(std::move(answer), false);
    const LoginFailure& failure = progress.error();
    report(ClientFault::login, failure.why);
    if (!failure.response.empty() && !confirms) answer = {AnswerKind::body, failure.response, {}};
    timed_ = Timed::failure;
    timer_.expires_after(failure_delay);
    timer_.async_wait([this, then, held = OwnedAnswer(std::move(answer))](const auto&) mutable {
      timed_ = Timed::nothing;
      then(held.release(), true);
    });
  }
  void cancel() {
    timed_ = Timed::nothing;
    timer_.cancel();
  }
  void report(ClientFault fault, std::string_view why) const {
    parts_.observer->refused_client({fault, who_.role.listener, who_.client_host, why});
  }

 private:
  enum class Timed : std::uint8_t { nothing, proxy_header, handshake, login, failure };

  Timed due_after_proxy_header() const {
    return who_.role.tls ? Timed::handshake : login_.is_due() ? Timed::login : Timed::nothing;
  }

  // Kafka's connection.failed.authentication.delay.ms, which slows down a client that retries.
  static constexpr std::chrono::milliseconds failure_delay{100};
  // With its length, such a frame needs no share of the host-wide frame budget.
  static constexpr std::uint32_t login_frame_bytes = (64U << 10) - 4;

  const ServerParts& parts_;
  const ConnectionIdentity& who_;
  Login login_;
  Buffer token_request_;
  boost::asio::steady_timer timer_;
  Timed timed_ = Timed::nothing;  // what `timer_` runs for
};

}  // namespace muster::host
