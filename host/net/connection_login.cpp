// The part of a connection that enforces its Login: the time limit, refusals and failed logins.
#include "net/connection.hpp"

#include "dispatch/sasl.hpp"

#include <chrono>

namespace muster::host {
namespace {

// Kafka's connection.failed.authentication.delay.ms, which slows down a client that retries.
constexpr std::chrono::milliseconds failed_login_delay{100};
// With its length, such a frame needs no share of the host-wide frame budget.
constexpr std::uint32_t login_frame_bytes = (64U << 10) - 4;

}  // namespace

void Connection::expect_login() {
  shakes_hands_ = identity_.role.tls != nullptr;
  if (!shakes_hands_ && !login_.is_due()) return;
  const LimitsConfig& limits = shared_->parts.limits;
  if (login_.is_due()) frames_.set_limit(std::min(limits.max_frame_bytes, login_frame_bytes));
  login_timer_.expires_after(std::chrono::milliseconds(limits.login_ms));
  login_timer_.async_wait([this, self = shared_from_this()](const boost::system::error_code&) {
    if (shut_ || login_.has_failed() || (!shakes_hands_ && !login_.is_due())) return;
    if (shakes_hands_) {
      report(ClientFault::handshake, "the client did not complete it within limits.login_ms");
    } else {
      report(ClientFault::request, "the client did not log in within limits.login_ms");
    }
    shut();
  });
}

bool Connection::dispatch_guarded(const ApiEntry& api, const muster_request& request, ReplyTo to) {
  const auto admission = login_.admit(request, to.slot, shared_->parts.clock->monotonic_ms());
  if (!admission) {
    report(ClientFault::request, admission.error());
    to.deliver({AnswerKind::close, {}, {}});
    return false;
  }
  switch (*admission) {
    case Login::Admission::serve: dispatch(api, request, std::move(to)); break;
    case Login::Admission::illegal_sasl_state: Sasl::answer(request, to); break;
    case Login::Admission::old_handshake: to.body({}); break;
  }
  return true;
}

void Connection::authenticated(std::uint64_t slot, std::string_view principal,
                               std::int64_t lifetime_ms) {
  const std::lock_guard lock(mailbox_mutex_);
  grant_ = {slot, std::string(principal), lifetime_ms};
}

void Connection::take_login_step(std::uint64_t slot, Answer answer) {
  std::optional<LoginGrant> grant;
  {
    const std::lock_guard lock(mailbox_mutex_);
    grant.swap(grant_);
  }
  const ServerParts& parts = shared_->parts;
  const auto progress = login_.answered(answer, std::move(grant), parts.clock->monotonic_ms());
  if (progress == Login::Progress::logged_in) {
    frames_.set_limit(parts.limits.max_frame_bytes);
    login_timer_.cancel();
    parts.observer->logged_in();
  }
  if (progress) return take(slot, std::move(answer));

  const LoginFailure& failure = progress.error();
  report(ClientFault::login, failure.why);
  if (!failure.response.empty()) answer = {AnswerKind::body, failure.response, {}};
  delays_failure_ = true;
  login_timer_.expires_after(failed_login_delay);
  login_timer_.async_wait(
      [this, self = shared_from_this(), slot,
       held = OwnedAnswer(std::move(answer))](const boost::system::error_code&) mutable {
        delays_failure_ = false;
        draining_ = true;
        take(slot, held.release());
      });
}

void Connection::report(ClientFault fault, std::string_view why) {
  shared_->parts.observer->refused_client(
      {fault, identity_.role.listener, identity_.client_host, why});
}

}  // namespace muster::host
