#include "net/connection.hpp"

#include "net/io_contexts.hpp"
#include "net/old_command.hpp"
#include "runtime/api_kinds.hpp"
#include "runtime/permissions.hpp"

#include <muster/protocol/writes.hpp>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace muster::host {
namespace {

namespace asio = boost::asio;
using Reservation = MemoryAccount::Reservation;

constexpr std::size_t text_length_max = 40;  // of a reason that goes to the log
// How often a connection that is not read is looked at for a peer that is gone.
constexpr std::chrono::seconds hang_up_check{1};
// The delay is bounded, so that clients that never read cannot stop the other consumers.
constexpr std::chrono::milliseconds fetch_delay_step{20};
constexpr int fetch_delay_steps = 50;

}  // namespace

void Connection::post(auto task) {
  asio::post(context_, [self = shared_from_this(), task] { task(); });
}

std::function<void()> Connection::poster(auto task) {
  return [weak = weak_from_this(), task] {
    if (const auto self = weak.lock()) self->post(task);
  };
}

asio::awaitable<void> Connection::sleep(std::chrono::steady_clock::duration longest) {
  sleep_.expires_after(longest);
  return sleep_.async_wait(asio::redirect_error(asio::use_awaitable, woken_));
}

void Connection::start() {
  parts_.observer->opened();
  if (std::string handle = parts_.dispatcher->handle_for(identity_.id);
      !handle.empty() && guard_.login().principal() != MUSTER_HOST_PRINCIPAL) {
    handle_ = std::make_shared<ClientHandle>(context_, *parts_.dispatcher, std::move(handle));
  }
  guard_.start([self = shared_from_this()] {
    if (!self->guard_.login().may_be_complete() || !self->confirm_login()) self->shut();
  });
  asio::co_spawn(context_, [self = shared_from_this()]() { return self->run(); }, asio::detached);
}

asio::awaitable<void> Connection::run() {
  transport_.set_options();
  if (identity_.is_proxied) {
    const auto header = co_await transport_.read_proxy_header();
    take_proxy_header(header);
  }
  if (identity_.role.tls && phase_ != Phase::closed) {
    const auto handshake = co_await transport_.shake_hands();
    node_ = transport_.node();
    if (!handshake && transport_.got_proxy_header()) {
      guard_.report(ClientFault::proxy_header, untrusted_proxy_header);
      shut();
    } else if (!guard_.accept(handshake)) {
      shut();
    }
  }
  while (phase_ < Phase::closing) {
    if (!may_read()) {
      co_await wait_for_room();
    } else if (fetch_delay_ == FetchDelay::due) {
      for (int step = 0; step < fetch_delay_steps; ++step) {
        if (phase_ >= Phase::closing || !shared_->memory.unsent_full()) break;
        co_await sleep(fetch_delay_step);
      }
      fetch_delay_ = FetchDelay::served;
    } else if (!left_frames_) {
      const auto space = frame_space();
      if (space.empty()) continue;
      const std::size_t count = co_await transport_.read(space);
      if (count == 0) {
        if (phase_ == Phase::open) closed_by_ = ClosedBy::client;
        break;
      }
      frames_.arrived(count);
      stall_.moved(count);
    }
    if (phase_ == Phase::closed) break;
    // What came before an illegal request is still answered.
    if (!handle_frames()) advance(Phase::draining);
    if (runner_.awaits_worker()) {
      flush();
      while (runner_.awaits_worker()) co_await sleep(std::chrono::steady_clock::duration::max());
      stall_.excuse();
    }
    if (memory_.holds_frame() && frames_.buffered() == 0) release_frame();
    flush();
  }
  release_frame();
  // In the other phases, flush() shuts the connection once it owes nothing.
  phase_ == Phase::open ? shut() : flush();
}

void Connection::take_proxy_header(const Transport::Proxied& header) {
  if (!guard_.accept(header)) return shut();
  if (header->source) identity_.client_host = "/" + header->source->text();
  if (const auto counted = shared_->attribute(identity_); !counted) evict(counted.error());
}

// Such a connection is relayed to any broker, which leads only some of the partitions.
void Connection::note_missing_node(std::int16_t api_key) {
  if (api_key != protocol::api::produce && !is_fetch_api(api_key)) return;
  if (std::exchange(noted_missing_node_, true)) return;
  parts_.observer->named_no_node(identity_.role.listener, identity_.client_host);
}

bool Connection::has_room() const {
  return phase_ == Phase::open && !guard_.login().blocks() && !waits_for_order() &&
         answers_.unanswered() < parts_.limits.connection_requests &&
         answers_.unanswered_bytes() < parts_.limits.connection_bytes &&
         writer_.collected_bytes() + answers_.held_bytes() < parts_.limits.connection_bytes &&
         memory_.reservation() != Reservation::queued && !memory_.unsent_is_wanted();
}

// One small request at a time is always read, so that large ones cannot hold up heartbeats.
bool Connection::may_read() const {
  const bool is_idle = answers_.unanswered() == 0 && memory_.reservation() == Reservation::none;
  return has_room() && (is_idle || !shared_->memory.unanswered.full());
}

// Whoever makes room cancels the wait; without room it looks for a peer that is gone.
asio::awaitable<void> Connection::wait_for_room() {
  waits_for_room_ = true;
  // With room of its own it is the host that is full, or was a moment ago: that may not be looked
  // at a second time, or nobody would wake who finds it changed.
  if (has_room() && !std::exchange(asked_host_, true)) {
    shared_->memory.unanswered.when_room(poster([this] {
      asked_host_ = false;
      resume();
    }));
  }
  const int limited = waits_for_order() ? 0 : 1;
  parts_.observer->unread(limited);
  while (waits_for_room_ && phase_ < Phase::closing) {
    co_await sleep(hang_up_check);
    const bool ignores_input = phase_ == Phase::draining;
    if (waits_for_room_ && transport_.hung_up(ignores_input, frames_.buffered() != 0)) shut();
    resume();  // other connections may have sent their responses
  }
  if (memory_.holds_frame()) stall_.excuse();
  waits_for_room_ = false;
  parts_.observer->unread(-limited);
}

// The host-wide limit is looked at by who wakes: if it is full again, that one asks anew.
void Connection::resume() {
  if (!waits_for_room_ || (!has_room() && phase_ < Phase::closing)) return;
  waits_for_room_ = false;
  sleep_.cancel();
}

std::span<std::uint8_t> Connection::frame_space() {
  assert(!runner_.awaits_worker());
  const std::size_t bytes = frames_.large_frame_bytes();
  if (bytes != 0 && memory_.reservation() == Reservation::none) {
    const auto admitted = [this] {
      if (memory_.reservation() != Reservation::queued) return;
      memory_.grant();
      watch_for_stall();
      resume();
    };
    if (!memory_.reserve(bytes, poster(admitted))) return {};
    admitted();
  }
  try {
    return frames_.space();
  } catch (const std::bad_alloc&) {
    evict("cannot allocate memory for a request; lower socket.request.max.bytes");
    return {};
  }
}

void Connection::release_frame() {
  assert(!runner_.awaits_worker());
  frames_.clear();
  memory_.release();
}

bool Connection::handle_frames() {
  handling_ = true;
  std::uint64_t count = 0;
  std::int64_t read_us = 0;
  bool good = true;
  while (good) {
    left_frames_ = runner_.awaits_worker() || !may_read();
    if (!left_frames_ && guard_.must_confirm(frames_.upcoming())) {
      good = confirm_login();
      continue;
    }
    const auto frame = left_frames_ ? std::nullopt : frames_.next();
    if (!frame) break;
    const Bytes request = guard_.request_in(*frame);
    const auto prefix = protocol::peek_request(request);
    const ApiEntry* const api = prefix ? parts_.dispatcher->apis().find(prefix->api_key) : nullptr;
    if (api != nullptr && must_wait(*api)) {
      frames_.put_back(*frame);
      break;
    }
    if (count++ == 0) read_us = parts_.clock->monotonic_us();
    if (api == nullptr) versions_.refused(request, nullptr);
    good = api ? handle_frame(request, *prefix, *api, read_us) : refuse("unknown API key");
  }
  handling_ = false;
  if (count != 0) {
    active_ms_.store(read_us / 1000, std::memory_order_relaxed);
    parts_.observer->requests(count);
    memory_.raise_unanswered(answers_.unanswered_bytes());
  }
  if (!frames_.broken()) return good;
  refuse("invalid frame length");
  if (frames_.begins_like_proxy_header()) {
    guard_.report(ClientFault::proxy_header, untrusted_proxy_header);
  } else if (!identity_.role.tls && frames_.begins_like_tls()) {
    guard_.report(ClientFault::handshake,
                  "the client began a TLS handshake, but this listener does not use TLS");
  } else if (guard_.login().is_due()) {
    guard_.report(ClientFault::request,
                  "the client sent an invalid or large frame without logging in");
  }
  return false;
}

bool Connection::confirm_login() {
  const Bytes frame = guard_.begin_confirmation();
  const auto prefix = protocol::peek_request(frame);
  const ApiEntry* const api = parts_.dispatcher->apis().find(prefix->api_key);
  return api != nullptr && handle_frame(frame, *prefix, *api, parts_.clock->monotonic_us());
}

// A request waits for the broker's earlier answers, and a Fetch for memory for its response.
bool Connection::must_wait(const ApiEntry& api) {
  left_frames_ = !broker_order_.admits(api) || !relay_order_.admits(api);
  if (relay_order_.blocks()) release_heartbeat();
  if (left_frames_) return true;
  const bool delays = fetch_delay_ != FetchDelay::served && shared_->memory.unsent_full() &&
                      is_fetch_api(api.claim.key);
  fetch_delay_ = delays ? FetchDelay::due : FetchDelay::none;
  return delays;
}

void Connection::release_heartbeat() {
  if (const auto held = std::exchange(held_slot_, std::nullopt);
      held && answers_.awaited(*held) != nullptr) {
    parts_.dispatcher->release_heartbeat(identity_.id, runner_.touched());
  }
}

bool Connection::refuse(std::string_view why) const {
  parts_.observer->refused_frame(why.substr(0, text_length_max));
  return false;
}

bool Connection::handle_frame(Bytes frame, protocol::RequestPrefix prefix, const ApiEntry& api,
                              std::int64_t read_us) {
  const auto [key, version, correlation_id] = prefix;
  const bool is_known = version >= api.oldest() && version <= api.claim.max;
  if (!is_known && api.built_in != BuiltIn::api_versions) {
    versions_.refused(frame, &api);
    return refuse("unsupported API version");
  }
  const auto split = protocol::split_request(frame, api.claim.first_flexible);
  if (!split) return refuse(split.error().what);
  // The client may have gone on through another host. See docs/decisions/partial-failures.md.
  if (parts_.broker_relays && protocol::harms_if_late(key) &&
      parts_.pool->has_just_paused(read_us / 1000) &&
      protocol::gets_response(key, version, api.claim.first_flexible, split->body) &&
      transport_.hung_up(true, true)) {
    return true;
  }
  muster_request request{};
  request.struct_size = sizeof request;
  request.api_key = key;
  request.version = version;
  request.body = to_abi(Bytes(split->body));
  request.connection = identity_.id;
  request.node = transport_.node();
  if (request.node == MUSTER_NO_NODE && identity_.role.node_by_name) note_missing_node(key);
  request.principal = to_abi(guard_.login().principal());
  if (split->header.client_id) request.client_id = to_abi(*split->header.client_id);
  request.client_host = to_abi(std::string_view(identity_.client_host));
  request.listener = to_abi(std::string_view(identity_.role.listener));
  request.client_certificate = to_abi(transport_.client_certificate());
  if (handle_) handle_->name(request, guard_.login().claimed_principal(), !guard_.login().is_due());
  const auto header = protocol::response_header_version(key, api.claim.first_flexible, version);
  const bool ordered = broker_order_.covers(api);
  if (ordered) broker_order_.started(api);
  release_heartbeat();
  profile_.on_request(request);
  removal_errors_.on_request(profile_, request);
  const ReplyTiming timing = timing_.on_request(request, read_us / 1000);
  // A hold is no latency, so such a request counts as instant.
  const std::int64_t timed_from_us = timing.hold_ms == 0 ? read_us : INT64_MAX;
  const ResponseShape shape{correlation_id, header == 1,
                            frame.size(),   {key, version, timed_from_us},
                            ordered,        guard_.login().expects_token()};
  if (repeats_.has_any_of(key) && repeat_response(request, shape, timing)) return true;
  request.id = parts_.request_ids->fetch_add(1, std::memory_order_relaxed) + 1;
  const std::uint64_t slot = answers_.open(shape);
  tally_.received(key);
  if (timing.hold_ms != 0 && timing_.holds_until_next_request()) held_slot_ = slot;
  ReplyTo to{shared_from_this(), slot, timing};
  const auto verdict = guard_.admit(request, to);
  if (verdict != LoginGuard::Verdict::serve) return verdict == LoginGuard::Verdict::answered;
  if (!profile_.old_release.empty()) {
    if (const auto refusal = refuse_old_command(request, profile_.old_release)) {
      to.body(*refusal);
      return true;
    }
  }
  versions_.started(split->header, api, slot);
  if (parts_.dispatcher->selection() != nullptr && RelayOrder::covers(api) &&
      !is_from_host(request)) {
    relay_order_.keep(slot, request);
    to.timing.can_relay = true;
  }
  const Repeats::Offer offer(repeats_, request);
  runner_.run(api, request, std::move(to), [this](bool has_failed) {
    if (has_failed) evict("cannot allocate memory for a request; lower limits.request_bytes");
    if (owes_end_) report_end();
    sleep_.cancel();
  });
  return true;
}

bool Connection::repeat_response(const muster_request& request, const ResponseShape& shape,
                                 ReplyTiming timing) {
  const std::int64_t now_ms = shape.start.read_us / 1000;
  if (answers_.unanswered() != 0 || !guard_.login().serves_at(now_ms) ||
      !parts_.dispatcher->can_authorize(request)) {
    return false;
  }
  const auto response = repeats_.respond(request, timing, now_ms);
  if (!response) return false;
  tally_.succeeded(shape.start);
  parts_.observer->repeated_heartbeat();
  AnswerQueue::append(shape, {AnswerKind::body, *response, {}}, writer_.out());
  return true;
}

void Connection::deliver(std::uint64_t slot, Answer answer) {
  if (IoContexts::current() == &context_) return take(slot, std::move(answer));
  if (!mailbox_.put(slot, std::move(answer))) return;
  post([this] {
    handling_ = true;
    for (auto& [its_slot, owned] : mailbox_.take()) take(its_slot, owned.release());
    handling_ = false;
    flush();
  });
}

void Connection::take(std::uint64_t slot, Answer answer) {
  if (phase_ == Phase::closed) return;
  if (!relay_order_.empty()) {
    const bool was_handling = std::exchange(handling_, true);
    relay_order_.answered(slot, answer.kind, std::bind_front(&Connection::relay, this));
    handling_ = was_handling;
    if (answer.kind == AnswerKind::relay) return handling_ ? void() : flush();
  }
  if (guard_.login().awaits(slot)) {
    const auto then = [this, self = shared_from_this(), slot](Answer response, bool has_failed) {
      if (has_failed) advance(Phase::draining);
      frames_.set_limit(guard_.frame_limit());
      take(slot, std::move(response));
    };
    return guard_.answered(std::move(answer), mailbox_.exchange_grant(std::nullopt), then);
  }
  std::optional<Buffer> token;
  std::optional<Buffer> amended;
  if (const ResponseShape* shape = answers_.awaited(slot)) {
    tally_.answered(shape->start, answer);
    versions_.answered(slot, answer.kind);
    const RequestStart& start = shape->start;
    if (profile_.resets_twice)
      timing_.on_response(start.api_key, start.version, answer.body, parts_.clock->monotonic_ms());
    if (answer.kind == AnswerKind::body) {
      amended =
          removal_errors_.amend(start.api_key, start.version, answer.body, start.read_us / 1000);
      if (amended) answer = Answer{AnswerKind::body, *amended, {}};
    }
    if (shape->in_broker_order) broker_order_.answered();
    if (shape->is_token) {
      token = token_in(answer);
      answer = token ? Answer{AnswerKind::body, *token, {}} : Answer{AnswerKind::close, {}, {}};
    }
  }
  if (!answers_.fill(slot, std::move(answer), writer_.out())) advance(Phase::closing);
  memory_.lower_unanswered(answers_.unanswered_bytes());
  if (!handling_) flush();
}

// In the other phases, the broker may have ended the client's upstream connection.
bool Connection::relay(std::uint64_t slot, const muster_request& request) {
  if (phase_ == Phase::open) return parts_.dispatcher->relay(request, {shared_from_this(), slot});
  take(slot, {AnswerKind::close, {}, {}});
  return true;
}

void Connection::flush() {
  tally_.stop_timing(*parts_.clock);
  if (phase_ == Phase::closed) return;
  if (!writer_.is_blocked()) {
    if (!writer_.send()) return shut();
    if (writer_.is_blocked()) {
      await_writable();
    } else if (phase_ == Phase::closing || (phase_ == Phase::draining && !answers_.unanswered())) {
      return shut();
    }
  }
  const auto unsent = memory_.set_unsent(writer_.memory_bytes() + answers_.held_bytes());
  if (unsent == MemoryAccount::Unsent::excessive) {
    return evict("unsent responses exceed their share of limits.in_flight_bytes");
  }
  if (unsent == MemoryAccount::Unsent::newly_counted) watch_for_stall();
  if (!writer_.is_blocked()) resume();
}

void Connection::await_writable() {
  transport_.when_writable([this, self = shared_from_this()](boost::system::error_code error) {
    if (phase_ == Phase::closed || error || !writer_.send_rest()) return shut();
    active_ms_ = parts_.clock->monotonic_ms();
    writer_.is_blocked() ? await_writable() : flush();
  });
}

void Connection::watch_for_stall() {
  if (phase_ == Phase::closed) return;
  stall_.watch([this, self = shared_from_this()] {
    // Linux reports a socket as writable only once a third of its buffer is free.
    if (shared_->memory.unsent_full() && !writer_.send_while_blocked()) shut();
    if (phase_ == Phase::closed) return;
    const bool held_by_host =
        runner_.awaits_worker() || (waits_for_room_ && !writer_.is_blocked() && !waits_for_order());
    if (stall_.is_stalled() && !held_by_host && memory_.frame_is_wanted()) {
      evict("the client stalled in a request while others wait for limits.in_flight_bytes");
    } else if (stall_.is_stalled() && writer_.is_blocked() && memory_.unsent_is_wanted()) {
      evict("the client's responses stalled while others wait for limits.in_flight_bytes");
    } else if (memory_.holds_any()) {
      watch_for_stall();
    }
  });
}

void Connection::close() {
  post([this] {
    // A relaying broker closes when its upstream does, but the client must learn why it failed.
    if (guard_.delays_failure()) return;
    advance(Phase::closing);
    flush();
  });
}

void Connection::drain() {
  post([this] {
    advance(Phase::draining);
    transport_.stop_reading();
    flush();
    // What is still owed may be a long poll: the broker hears that nobody waits for it any more.
    // Shards have been told to answer what they hold.
    if (phase_ != Phase::closed) report_end();
  });
}

// Whoever takes no answers for so long is not waited for.
void Connection::close_if_idle(std::int64_t since_ms) {
  if (active_ms_.load(std::memory_order_relaxed) >= since_ms) return;
  post([this] {
    if (phase_ != Phase::closed) parts_.observer->closed_idle();
    shut();
  });
}

void Connection::evict(std::string_view why) {
  parts_.observer->closed_by_limit(identity_.client_host, why);
  shut();
}

void Connection::shut() {
  if (std::exchange(phase_, Phase::closed) == Phase::closed) return;
  transport_.close();
  sleep_.cancel();
  writer_.discard();
  answers_.discard();
  stall_.cancel();
  guard_.cancel();
  memory_.set_unsent(0);
  memory_.lower_unanswered(0);
  parts_.observer->closed();
  report_end();
}

void Connection::report_end() {
  owes_end_ = runner_.awaits_worker();
  if (owes_end_) return;
  if (handle_) handle_->end();
  if (phase_ != Phase::closed) return parts_.dispatcher->disconnected(identity_.id, {});
  // Posted: a protocol's on_disconnect may end a request of this very connection.
  post([this] {
    parts_.dispatcher->disconnected(identity_.id, runner_.touched(), closed_by_);
    if (shared_->ended) shared_->ended(identity_.id);
  });
}

}  // namespace muster::host
