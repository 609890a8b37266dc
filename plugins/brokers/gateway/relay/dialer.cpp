#include "relay/dialer.hpp"

#include <algorithm>

namespace muster::gateway {
namespace {

// A connect leaves time for two lost SYN packets.
constexpr std::int64_t dial_connect_timeout_ms = 4'000;
constexpr std::int64_t dial_handshake_timeout_ms = 10'000;
constexpr int dial_timeouts_max = 3;
// A broker that a response has just named may not be resolved yet.
constexpr std::int64_t dial_lookup_interval_ms = 50;
constexpr int dial_lookups_max = 40;
// Other connections advance the rotation too, so it can return a broker that has been tried.
constexpr int dial_picks_max = 16;

}  // namespace

Dialer::Progress Dialer::start(std::string_view certificate) {
  auto tls = upstream_.client_tls(certificate);
  if (!tls) return Progress::failed;
  tls_ = std::move(*tls);
  return try_next();
}

Dialer::Progress Dialer::advance(std::uint32_t event) {
  if (phase_ == Phase::finding) return try_next();
  const client::Address& address = broker()->address;
  if (event == MUSTER_IO_TIMER) {
    if (keeps_waiting()) return Progress::waiting;
    ++timeouts_;
    return retry_after(
        sdk::text(phase_ == Phase::connecting ? "connecting to " : "the TLS handshake with ",
                  address.text(), " timed out"));
  }
  if (phase_ == Phase::handshaking) return handshake();
  auto ready = client::finish_connect(stream_.descriptor(), address);
  if (ready && tls_) {
    ready = stream_.start_tls(*tls_, address.host);
    start_timeout(dial_handshake_timeout_ms);
  }
  if (!ready) return retry_after(ready.error().what);
  phase_ = Phase::handshaking;
  return handshake();
}

void Dialer::start_timeout(std::int64_t timeout_ms) {
  deadline_ms_ = host_.monotonic_us() / 1000 + timeout_ms;
  watch_.set_timer(silence_suspicion_ms);
}

bool Dialer::keeps_waiting() {
  const client::Liveness liveness = upstream_.suspect(broker()->node);
  if (liveness == client::Liveness::dropped ||
      (liveness == client::Liveness::silent && node_ == client::any_node)) {
    next_endpoint_ = broker()->resolved.size();
    return false;
  }
  const std::int64_t left_ms = deadline_ms_ - host_.monotonic_us() / 1000;
  if (left_ms <= 0) return false;
  watch_.set_timer(std::min(left_ms, silence_check_ms));
  return true;
}

Dialer::Progress Dialer::handshake() {
  const client::IoStatus status = stream_.handshake().status;
  if (status == client::IoStatus::ok) return Progress::connected;
  if (stream_was_cut(stream_, status)) upstream_.closed_early(*broker());
  if (status == client::IoStatus::closed || status == client::IoStatus::error) {
    return retry_after(sdk::text("the TLS handshake with ", broker()->address.text(),
                                 " failed: ", stream_.failure().what));
  }
  watch_.wait(status == client::IoStatus::want_read ? MUSTER_IO_READABLE : MUSTER_IO_WRITABLE);
  return Progress::waiting;
}

// A name such as localhost often has an address on which the broker does not listen, so only the
// failure of a broker's last address is reported.
Dialer::Progress Dialer::retry_after(std::string_view why) {
  const bool gives_up = timeouts_ == dial_timeouts_max;
  if (gives_up || next_endpoint_ == broker()->resolved.size()) {
    upstream_.connect_failed(*broker(), why);
  }
  watch_.detach();
  stream_ = {};
  if (gives_up) return Progress::failed;
  return waits_out_refusal() ? Progress::waiting : try_next();
}

// If only this host is refused, it is about to step aside. Until then a balancer may send the
// client back here, and each closed connection would double the client's back-off.
bool Dialer::waits_out_refusal() {
  const bool is_refused =
      phase_ != Phase::handshaking && timeouts_ == 0 && next_endpoint_ == broker()->resolved.size();
  if (!is_refused || node_ == client::any_node || !upstream_.has_peers() ||
      ++refusals_ > dial_connect_timeout_ms / silence_check_ms ||
      upstream_.suspect(node_) == client::Liveness::dropped) {
    return false;
  }
  phase_ = Phase::finding;
  next_endpoint_ = 0;
  watch_.set_timer(silence_check_ms);
  return true;
}

Dialer::Progress Dialer::try_next() {
  const bool has_endpoint = !tried_.empty() && next_endpoint_ < broker()->resolved.size();
  if (!has_endpoint && !pick_broker()) {
    if (!tried_.empty() || ++lookups_ > dial_lookups_max) return Progress::failed;
    watch_.set_timer(dial_lookup_interval_ms);
    return Progress::waiting;
  }
  auto socket = client::start_connect(broker()->resolved.at(next_endpoint_++), broker()->address);
  if (!socket) return retry_after(socket.error().what);
  stream_ = client::Stream(std::move(*socket));
  phase_ = Phase::connecting;
  watch_.attach(stream_.descriptor());
  watch_.wait(MUSTER_IO_WRITABLE);
  start_timeout(dial_connect_timeout_ms);
  return Progress::waiting;
}

bool Dialer::pick_broker() {
  for (int pick = 0; pick < dial_picks_max; ++pick) {
    auto next = upstream_.address_of(node_);
    if (!next) return false;
    const auto is_next = [&](const auto& tried) { return tried->address == next->address; };
    if (std::ranges::any_of(tried_, is_next)) continue;
    tried_.push_back(std::move(next));
    next_endpoint_ = 0;
    return true;
  }
  return false;
}

}  // namespace muster::gateway
