#include "net/connection.hpp"

#include "dispatch/slow_requests.hpp"
#include "net/connection_quota.hpp"
#include "net/io_contexts.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/request_header.hpp>

#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <poll.h>

#include <chrono>

namespace muster::host {
namespace {

namespace asio = boost::asio;

constexpr std::size_t text_length_max = 40;  // of a reason that goes to the log
// How often a connection that is not read is looked at for a peer that is gone.
constexpr std::chrono::seconds hang_up_check{1};

// A copy that the connection's thread sends without copying it again.
Answer as_shared(Bytes body) {
  auto copy = std::make_unique<Buffer>(body.begin(), body.end());
  const muster_bytes whole = to_abi(Bytes(*copy));
  const muster_release release = [](void* owner) { delete static_cast<Buffer*>(owner); };
  return {AnswerKind::shared, {}, SharedParts(&whole, 1, release, copy.release())};
}

}  // namespace

Connection::Connection(asio::io_context& context, StreamSocket socket,
                       std::shared_ptr<ConnectionShared> shared, ConnectionIdentity identity)
    : context_(context),
      socket_(std::move(socket)),
      shared_(std::move(shared)),
      identity_(std::move(identity)),
      tally_(shared_->parts.observer->tally_of(&context)),
      room_(context),
      stall_check_(context),
      login_timer_(context),
      login_(identity_.role.uses_sasl),
      broker_order_(shared_->parts.broker_relays),
      frames_(shared_->parts.limits.max_frame_bytes),
      active_ms_(shared_->parts.clock->monotonic_ms()) {
  // Only the user that runs the host can open the local socket.
  if (identity_.client_host == local_client_host) login_.identify(MUSTER_HOST_PRINCIPAL);
}

Connection::~Connection() = default;

void Connection::start() {
  shared_->parts.observer->opened();
  expect_login();
  asio::co_spawn(context_, [self = shared_from_this()]() { return self->run(); }, asio::detached);
}

asio::awaitable<void> Connection::run() {
  boost::system::error_code error;
  socket_.non_blocking(true, error);
  socket_.set_option(asio::ip::tcp::no_delay(true), error);
  socket_.set_option(asio::socket_base::keep_alive(true), error);
  if (shakes_hands_) {
    const bool secured = co_await shake_hands();
    if (!secured) shut();
  }
  while (!closing_) {
    if (!may_read()) {
      co_await wait_for_room();
    } else if (fetch_delay_ == FetchDelay::due) {
      co_await delay_fetch();
    } else if (!stalled_frames_) {
      const auto space = frame_space();
      if (space.empty()) continue;
      std::size_t count = 0;
      if (tls_) {
        count = co_await read_tls(space);
      } else {
        count = co_await socket_.async_read_some(asio::buffer(space.data(), space.size()),
                                                 asio::redirect_error(asio::use_awaitable, error));
      }
      if (count == 0) break;
      frames_.arrived(count);
      moved_bytes_ += count;
    }
    if (shut_) break;
    // What came before an illegal request is still answered: then flush() shuts.
    if (!handle_frames()) draining_ = true;
    if (awaits_worker_) co_await await_worker();
    if (reservation_ == Reservation::granted && frames_.buffered() == 0) release_frame();
    flush();
  }
  release_frame();
  // What is closing or draining still owes bytes, perhaps: then flush() shuts when they are out.
  const bool owes = writing_ || (draining_ && answers_.unanswered() != 0);
  if (!owes || (!closing_ && !draining_)) shut();
}

bool Connection::has_room() const {
  const LimitsConfig& limits = shared_->parts.limits;
  return !draining_ && !login_.blocks() && !broker_order_.blocks() &&
         answers_.unanswered() < limits.connection_requests &&
         answers_.unanswered_bytes() < limits.connection_bytes &&
         out_.size() + answers_.held_bytes() < limits.connection_bytes &&
         reservation_ != Reservation::queued && (unsent_bytes_ == 0 || !shared_->unsent_full());
}

// One small request at a time is always read, so that large ones cannot hold up heartbeats.
bool Connection::may_read() const {
  return has_room() && (!shared_->in_flight.full() ||
                        (answers_.unanswered() == 0 && reservation_ == Reservation::none));
}

// Whoever makes room cancels the wait; without room it looks for a peer that is gone.
asio::awaitable<void> Connection::wait_for_room() {
  boost::system::error_code woken;
  waits_for_room_ = true;
  // With room of its own it is the host that is full, or was a moment ago: that may not be looked
  // at a second time, or nobody would wake who finds it changed.
  if (!asked_host_ && has_room()) {
    asked_host_ = true;
    shared_->in_flight.when_room([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      asio::post(self->context_, [self] {
        self->asked_host_ = false;
        self->resume();
      });
    });
  }
  const int limited = broker_order_.blocks() ? 0 : 1;
  shared_->parts.observer->unread(limited);
  while (waits_for_room_ && !closing_) {
    room_.expires_after(hang_up_check);
    co_await room_.async_wait(asio::redirect_error(asio::use_awaitable, woken));
    if (waits_for_room_ && hung_up()) shut();
    resume();  // other connections may have sent their responses
  }
  if (reservation_ == Reservation::granted) excuse_stall();
  waits_for_room_ = false;
  shared_->parts.observer->unread(-limited);
}

// The host-wide limit is looked at by who wakes: if it is full again, that one asks anew.
void Connection::resume() {
  if (!waits_for_room_ || (!has_room() && !closing_)) return;
  waits_for_room_ = false;
  room_.cancel();
}

// A reset is certain. An orderly end only counts where reading would find nothing before it: what
// lies there are requests, as long as they will still be read.
bool Connection::hung_up() {
  if (shut_) return false;
  pollfd peer{socket_.native_handle(), POLLRDHUP, 0};
  if (::poll(&peer, 1, 0) <= 0) return false;
  if ((peer.revents & (POLLERR | POLLHUP)) != 0) return true;
  if (deaf_) return false;
  boost::system::error_code ignored;
  return draining_ ||
         (frames_.buffered() == 0 && socket_.available(ignored) == 0 && !(tls_ && tls_->pending()));
}

bool Connection::handle_frames() {
  handling_ = true;
  std::uint64_t count = 0;
  std::int64_t read_us = 0;
  bool good = true;
  while (good) {
    stalled_frames_ = awaits_worker_ || !may_read();
    if (stalled_frames_) break;
    const auto frame = frames_.next();
    if (!frame) break;
    stalled_frames_ = waits_for_broker(*frame);
    if (stalled_frames_ || defers(*frame)) {
      frames_.put_back(*frame);
      break;
    }
    if (count++ == 0) read_us = shared_->parts.clock->monotonic_us();
    good = handle_frame(*frame, read_us) && !closing_;
  }
  handling_ = false;
  if (count != 0) {
    active_ms_.store(read_us / 1000, std::memory_order_relaxed);
    shared_->parts.observer->requests(count);
    // What is still owed counts host-wide; what was answered at once never did.
    const std::size_t owed = answers_.unanswered_bytes();
    if (owed > counted_bytes_) {
      shared_->in_flight.add(owed - counted_bytes_);
      counted_bytes_ = owed;
    }
  }
  if (frames_.broken()) {
    shared_->parts.observer->refused_frame("invalid frame length");
    if (!tls_ && frames_.begins_like_tls()) {
      report(ClientFault::handshake,
             "the client began a TLS handshake, but this listener does not use TLS");
    } else if (login_.is_due()) {
      report(ClientFault::request, "the client sent an invalid or large frame without logging in");
    }
    return false;
  }
  return good;
}

bool Connection::waits_for_broker(Bytes frame) {
  if (broker_order_.is_idle()) return false;
  const auto prefix = protocol::peek_request(frame);
  const ApiEntry* const api =
      prefix ? shared_->parts.dispatcher->apis().find(prefix->api_key) : nullptr;
  return api != nullptr && !broker_order_.admits(*api);
}

bool Connection::handle_frame(Bytes frame, std::int64_t read_us) {
  Dispatcher& dispatcher = *shared_->parts.dispatcher;
  const auto prefix = protocol::peek_request(frame);
  const ApiEntry* const api = prefix ? dispatcher.apis().find(prefix->api_key) : nullptr;
  if (api == nullptr) {
    shared_->parts.observer->refused_frame("unknown API key");
    return false;
  }
  const bool known_version =
      prefix->api_version >= api->claim.min && prefix->api_version <= api->claim.max;
  if (!known_version && api->built_in != BuiltIn::api_versions) {
    shared_->parts.observer->refused_frame("unsupported API version");
    return false;
  }
  const auto split = protocol::split_request(frame, api->claim.first_flexible);
  if (!split) {
    shared_->parts.observer->refused_frame(
        split.error().what.substr(0, std::min(split.error().what.size(), text_length_max)));
    return false;
  }
  muster_request request{};
  request.struct_size = sizeof request;
  request.api_key = prefix->api_key;
  request.version = prefix->api_version;
  request.body = to_abi(Bytes(split->body));
  request.id = shared_->parts.request_ids->fetch_add(1, std::memory_order_relaxed) + 1;
  request.connection = identity_.id;
  request.node = identity_.role.node;
  request.principal = to_abi(login_.principal());
  const auto& client_id = split->header.client_id;
  request.client_id = client_id ? to_abi(*client_id) : muster_str{nullptr, 0};
  request.client_host = to_abi(std::string_view(identity_.client_host));
  request.listener = to_abi(std::string_view(identity_.role.listener));
  const std::int16_t header = protocol::response_header_version(
      prefix->api_key, api->claim.first_flexible, prefix->api_version);
  const RequestStart start{prefix->api_key, prefix->api_version, read_us};
  const bool ordered = broker_order_.covers(*api);
  if (ordered) broker_order_.started(*api);
  const std::uint64_t slot =
      answers_.open({prefix->correlation_id, header == 1, frame.size(), start, ordered});
  tally_.received(prefix->api_key);
  ReplyTo to{shared_from_this(), slot};
  if (!login_.ignores(request.api_key)) return dispatch_guarded(*api, request, std::move(to));
  dispatch(*api, request, std::move(to));
  return true;
}

void Connection::dispatch(const ApiEntry& api, const muster_request& request, ReplyTo to) {
  const ServerParts& parts = shared_->parts;
  auto lane = slow_lane_of(api, request, parts.broker_relays);
  if (request.api_key == protocol::api::fetch) {
    if (has_large_fetch_ && !lane) lane = SlowLane::large;
    has_large_fetch_ = lane.has_value();
  }
  if (!lane) return parts.dispatcher->dispatch(request, std::move(to), &touched_);
  auto on_worker = [this, self = shared_from_this(), request, reply = std::move(to)]() mutable {
    bool has_failed = false;
    try {
      shared_->parts.dispatcher->dispatch(request, std::move(reply), &touched_);
    } catch (const std::bad_alloc&) {
      has_failed = true;
    }
    asio::post(context_,
               [has_failed, kept = std::move(self)] { kept->worker_returned(has_failed); });
  };
  parts.pool->post_slow(*lane, std::move(on_worker));
  awaits_worker_ = true;
}

void Connection::worker_returned(bool has_failed) {
  if (has_failed) evict("cannot allocate memory for a request; lower limits.request_bytes");
  awaits_worker_ = false;
  if (std::exchange(owes_end_, false)) report_end();
  room_.cancel();
}

// This outlasts shut(), because the worker reads the input buffer.
asio::awaitable<void> Connection::await_worker() {
  flush();
  boost::system::error_code woken;
  while (awaits_worker_) {
    room_.expires_at(asio::steady_timer::time_point::max());
    co_await room_.async_wait(asio::redirect_error(asio::use_awaitable, woken));
  }
  excuse_stall();
}

void Connection::report_end() {
  if (awaits_worker_) {
    owes_end_ = true;
    return;
  }
  if (!shut_) return shared_->parts.dispatcher->disconnected(identity_.id, {});
  // Posted: a protocol's on_disconnect may end a request of this very connection.
  asio::post(context_, [self = shared_from_this()] {
    self->shared_->parts.dispatcher->disconnected(self->identity_.id, self->touched_);
    if (self->shared_->ended) self->shared_->ended(self->identity_.id);
  });
}

void Connection::deliver(std::uint64_t slot, Answer answer) {
  if (IoContexts::current() == &context_) {
    take(slot, std::move(answer));
    return;
  }
  if (answer.body.size() >= huge_request_bytes) answer = as_shared(answer.body);
  OwnedAnswer owned(std::move(answer));
  bool first = false;
  {
    const std::lock_guard lock(mailbox_mutex_);
    first = mailbox_.empty();
    mailbox_.push_back({slot, std::move(owned)});
  }
  if (first) asio::post(context_, [self = shared_from_this()] { self->fetch_mailbox(); });
}

void Connection::fetch_mailbox() {
  std::vector<Delivered> delivered;
  {
    const std::lock_guard lock(mailbox_mutex_);
    delivered.swap(mailbox_);
  }
  const bool nested = std::exchange(handling_, true);
  for (Delivered& one : delivered) take(one.slot, one.answer.release());
  handling_ = nested;
  if (!handling_) flush();
}

void Connection::take(std::uint64_t slot, Answer answer) {
  if (shut_) return;
  if (login_.awaits(slot)) return take_login_step(slot, std::move(answer));
  if (const ResponseShape* shape = answers_.awaited(slot)) {
    tally_.answered(shape->start, answer);
    if (shape->in_broker_order) broker_order_.answered();
  }
  if (!answers_.fill(slot, std::move(answer), out_)) closing_ = true;
  const std::size_t owed = answers_.unanswered_bytes();
  if (counted_bytes_ > owed) {
    shared_->in_flight.remove(counted_bytes_ - owed);
    counted_bytes_ = owed;
  }
  if (!handling_) flush();
}

void Connection::close() {
  asio::post(context_, [self = shared_from_this()] {
    // A relaying broker closes when its upstream does, but the client must learn why it failed.
    if (self->delays_failure_) return;
    self->closing_ = true;
    self->flush();
  });
}

void Connection::drain() {
  asio::post(context_, [self = shared_from_this()] {
    if (self->shut_) return;
    self->draining_ = true;
    self->deaf_ = true;
    boost::system::error_code ignored;
    self->socket_.shutdown(asio::socket_base::shutdown_receive, ignored);
    self->flush();
    // What is still owed may be a long poll: the broker hears that nobody waits for it any more.
    // Shards have been told to answer what they hold.
    if (!self->shut_) self->report_end();
  });
}

// Whoever takes no answers for so long is not waited for.
void Connection::close_if_idle(std::int64_t since_ms) {
  if (active_ms_.load(std::memory_order_relaxed) >= since_ms) return;
  asio::post(context_, [self = shared_from_this()] {
    if (!self->shut_) self->shared_->parts.observer->closed_idle();
    self->shut();
  });
}

}  // namespace muster::host
