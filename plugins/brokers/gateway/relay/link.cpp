#include "relay/link.hpp"

#include <algorithm>
#include <utility>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/request_header.hpp>
#include <muster/protocol/writes.hpp>

namespace muster::gateway {
namespace {

constexpr std::int64_t link_stall_ms = 60'000;
// A client that has to log in again is not sent away for a broker's short pause.
constexpr std::int64_t link_login_patience_ms = 3'000;
constexpr std::int64_t link_linger_ms = 5'000;
constexpr std::chrono::seconds link_abandoned_write_patience{1};
// Kafka closes a connection that sends a request after its session has expired.
constexpr std::int64_t link_session_margin_ms = 10'000;
constexpr std::int64_t link_probe_margin_ms = 1'000;
constexpr std::size_t link_lent_bytes_max = std::size_t{1} << 20;
constexpr std::size_t link_copied_bytes_max = sizeof(ResponseFrames::Scratch);
constexpr std::size_t link_keep_alive_bytes_max = 512;
constexpr int link_reads_per_turn = 16;  // then the thread's other connections get a turn

bool is_config_api(std::int16_t key) {
  return key == protocol::api::describe_configs || key == protocol::api::alter_configs ||
         key == protocol::api::incremental_alter_configs ||
         key == protocol::api::list_config_resources;
}

bool may_wait_at_broker(std::int16_t key) {
  return key == protocol::api::fetch || key == protocol::api::share_fetch ||
         key == protocol::api::join_group || key == protocol::api::sync_group;
}

bool only_validates(const client::Call& call, sdk::Bytes body) {
  if (call.api_key != protocol::api::create_topics) return false;
  // The codec has no schema for version 1, which ends with this flag.
  if (call.version == 1) return !body.empty() && body.back() != 0;
  const auto request = protocol::decode<protocol::CreateTopicsRequest>(body, call.version);
  return request && request->validate_only;
}

// The frame's size and the request header.
protocol::Buffer request_start(const client::Call& call, std::optional<std::string_view> client_id,
                               std::size_t body_bytes) {
  const protocol::RequestHeader header{call.api_key, call.version, call.correlation_id, client_id};
  const std::int16_t version = protocol::request_header_version(call.first_flexible, call.version);
  const std::size_t size = header.size(version);
  protocol::Buffer start;
  {
    protocol::Writer out(start);
    out.reserve(client::size_prefix_bytes + size);
    out.write_uint32(static_cast<std::uint32_t>(size + body_bytes));
    header.write(out, version);
  }
  return start;
}

}  // namespace

Link::CopiedRequest::CopiedRequest(const Outgoing& request)
    : numbers{request.api_key, request.version, {}, {}, request.id},
      client_id(request.client_id),
      body(std::make_shared<const protocol::Buffer>(request.body.begin(), request.body.end())) {}

Link::Outgoing Link::CopiedRequest::view() const {
  return {numbers.api_key, numbers.version, client_id, *body, numbers.id, body};
}

Link::Link(LinkContext& context, const sdk::Request& first)
    : context_(context),
      connection_(first.connection()),
      node_(first.node()),
      listener_(first.listener()),
      certificate_(sdk::as_text(first.client_certificate())) {
  watch_.emplace(context_.io,
                 [this](std::uint32_t event) { run([this, event] { on_event(event); }); });
}

// Every entry on the watch's thread goes through here. The step may end the link.
template <class Step>
void Link::run(Step step) {
  const auto alive = shared_from_this();
  try {
    step();
    if (lingering_ && is_spent()) end_as_spent();
  } catch (const std::exception& failure) {
    context_.host.warn("closing a relayed connection: ", failure.what());
    end();
  }
}

void Link::handle(const sdk::Request& request, sdk::Answer answer) {
  const Outgoing outgoing{request.api_key(), request.version(),
                          sdk::to_nullable_view(request.table()->client_id), request.body(),
                          request.table()->id};
  std::unique_lock lock(mutex_);
  if (watch_ && !watch_->is_current()) {
    mail_.emplace_back(CopiedRequest(outgoing), std::move(answer));
    watch_->wake();
    return;
  }
  const bool ended = !watch_;
  lock.unlock();
  if (ended) return answer.close();
  run([&] { relay(outgoing, std::move(answer)); });
}

void Link::ask(probes::Inquiry inquiry) {
  const std::lock_guard lock(mutex_);
  if (!watch_) return;
  mailed_inquiries_.push_back(std::move(inquiry));
  watch_->wake();
}

void Link::client_gone() {
  std::unique_lock lock(mutex_);
  gone_ = true;
  if (watch_) return watch_->wake();
  lock.unlock();
  context_.forget(connection_, *this);
}

void Link::on_event(std::uint32_t event) {
  if (event == MUSTER_IO_WOKEN) {
    take_mail();
  } else if (state_ == State::dialing) {
    return on_dialed(dialer_->advance(event));
  } else if (event == MUSTER_IO_TIMER) {
    return on_timer();
  }
  // With TLS either direction can wait for either event.
  if (state_ == State::open && !requests_.empty()) {
    if (event != MUSTER_IO_WOKEN) active_ms_ = now_ms();
    on_status(requests_.flush(stream_));
  }
  if (state_ == State::open) receive();
}

void Link::take_mail() {
  std::unique_lock lock(mutex_);
  auto mail = std::exchange(mail_, {});
  inquiries_.splice(inquiries_.end(), mailed_inquiries_);
  const bool gone = gone_;
  lock.unlock();
  for (auto& [request, answer] : mail) relay(request.view(), std::move(answer));
  if (!inquiries_.empty()) dial();
  send_inquiries();
  if (gone && !std::exchange(lingering_, true) && state_ == State::open) {
    watch_->set_timer(link_linger_ms);
    abandon_writes();
  }
}

// The client repeats its unanswered writes, perhaps through another host. If this link is cut, TCP
// would still deliver them minutes later, also from a closed socket.
void Link::abandon_writes() {
  const auto harms = [](const Pending& one) { return protocol::harms_if_late(one.call.api_key); };
  if (!std::ranges::any_of(pending_, harms)) return;
  client::limit_retransmission(stream_.descriptor(), link_abandoned_write_patience);
}

void Link::dial() {
  if (state_ != State::fresh) return;
  state_ = State::dialing;
  dialer_ = std::make_unique<Dialer>(context_.host, context_.upstream, node_, *watch_, stream_);
  on_dialed(
      dialer_->start(node_ == client::any_node ? certificate_ : std::exchange(certificate_, {})));
}

void Link::relay(const Outgoing& request, sdk::Answer answer) {
  only_configs_ = only_configs_ && is_config_api(request.api_key);
  dial();
  if (state_ == State::ended) return answer.close();
  if (is_sasl_api(request.api_key)) return relay_login(request, std::move(answer));
  // The host asks with this request whether the login is complete.
  if (request.api_key == protocol::api::metadata && login_.may_be_complete()) {
    return confirm_login(std::move(answer), std::nullopt);
  }
  // Any other ApiVersions request would replace the client's name and version in the broker's
  // metrics.
  if (request.api_key == protocol::api::api_versions &&
      request.body.size() + request.client_id.value_or("").size() <= link_keep_alive_bytes_max) {
    keep_alive_.emplace(request);
  }
  send(request, std::move(answer));
}

void Link::relay_login(const Outgoing& request, sdk::Answer answer) {
  const auto forward = login_.request({request.api_key, request.version, request.body});
  if (!forward) {
    answer.body(forward.error());
    return end();
  }
  send({request.api_key, forward->version, request.client_id, forward->body, request.id},
       std::move(answer));
}

void Link::send(const Outgoing& request, std::optional<sdk::Answer> answer) {
  const client::Call call{request.api_key, request.version, first_flexible_of(request.api_key),
                          static_cast<std::int32_t>(++correlation_id_ & INT32_MAX)};
  const bool overtaken = answer && request.id < newest_request_;
  newest_request_ = std::max(newest_request_, request.id);
  if (protocol::gets_response(call.api_key, call.version, call.first_flexible, request.body)) {
    pending_.push_back(
        {call, std::exchange(answer, std::nullopt), only_validates(call, request.body), overtaken});
    if (node_ == client::any_node && client::is_repeatable(call.api_key)) {
      pending_.back().copy = std::make_unique<CopiedRequest>(request);
    }
    watch_broker();
  }
  if (overtaken) watch_->wake();  // see pause_if_client_lags
  write(call, request, std::move(answer));
}

void Link::send_probe(const probes::Probe& probe, std::optional<std::string_view> client_id,
                      std::move_only_function<void(sdk::Bytes)> read) {
  client::Call call = probe.call;
  call.correlation_id = static_cast<std::int32_t>(++correlation_id_ & INT32_MAX);
  pending_.push_back({.call = call, .answer = std::nullopt, .read = std::move(read)});
  const Outgoing request{call.api_key, call.version, client_id, probe.body};
  if (node_ == client::any_node) pending_.back().copy = std::make_unique<CopiedRequest>(request);
  watch_broker();
  write(call, request, std::nullopt);
}

void Link::write(const client::Call& call, const Outgoing& request,
                 std::optional<sdk::Answer> unanswered) {
  const bool queued = !requests_.empty();
  const auto status = requests_.push(state_ == State::open ? &stream_ : nullptr,
                                     request_start(call, request.client_id, request.body.size()),
                                     request.body, std::move(unanswered), request.owner);
  if (!queued) active_ms_ = now_ms();
  on_status(status);
}

// A broker closes the connection at a request that it reads during a login or after the session's
// end, and it reads none while an earlier one waits.
void Link::send_inquiries() {
  const auto waits = [](const Pending& one) { return may_wait_at_broker(one.call.api_key); };
  if (inquiries_.empty() || login_.in_progress()) return;
  if (session_lifetime_ms_ != 0 && std::ranges::any_of(pending_, waits)) return;
  for (probes::Inquiry& inquiry : std::exchange(inquiries_, {})) {
    // Clients renew a session when at most 95 % of it have passed.
    const std::int64_t margin_ms = inquiry.is_refresh
                                       ? link_probe_margin_ms
                                       : std::min(link_probe_margin_ms, session_lifetime_ms_ / 20);
    if (has_session_for(margin_ms)) {
      send_inquiry(std::make_shared<probes::Inquiry>(std::move(inquiry)));
    }
  }
}

void Link::send_inquiry(const std::shared_ptr<probes::Inquiry>& inquiry) {
  const std::vector<probes::Probe>& all = inquiry->plan.probes();
  while (inquiry->sent < all.size() && state_ != State::ended) {
    const std::size_t at = inquiry->sent++;
    context_.probes_sent.add(1);
    send_probe(all[at], inquiry->client_id, [this, inquiry, at](sdk::Bytes body) {
      probes::Plan& plan = inquiry->plan;
      plan.read(at, body);
      if (at + 1 != plan.probes().size()) return;
      if (plan.extend()) return inquiries_.push_back(std::move(*inquiry));
      const auto unknown = std::ranges::count(plan.verdicts(), probes::Verdict::unknown);
      context_.unknown_verdicts.add(static_cast<double>(unknown));
      inquiry->done(plan.verdicts());
    });
  }
}

void Link::on_dialed(Dialer::Progress progress) {
  if (progress == Dialer::Progress::waiting) return;
  if (progress == Dialer::Progress::failed) {
    context_.host.debug("closing a client's connection: upstream node ", node_, " is unreachable");
    return end();
  }
  broker_ = dialer_->broker();
  peer_ = broker_->address.text();
  dialer_.reset();
  state_ = State::open;
  context_.connections.add(1);
  // Attaching again ends the interest in writability, which would cost a wake-up for each response.
  watch_->attach(stream_.descriptor());
  watch_->set_timer(lingering_ ? link_linger_ms : context_.upstream.keep_alive_ms());
  awaited_ms_ = now_ms();
  is_watching_ = false;
  watch_broker();
  on_event(MUSTER_IO_WRITABLE);
}

void Link::on_status(client::IoStatus status) {
  if (state_ != State::open) return;
  // Any other first request may itself be the reason, as one without a login is.
  if (!responded_ && keep_alive_ && stream_was_cut(stream_, status)) {
    context_.upstream.closed_early(*broker_);
  }
  switch (status) {
    case client::IoStatus::ok: return;
    case client::IoStatus::want_read: return watch_->wait(MUSTER_IO_READABLE);
    case client::IoStatus::want_write: return watch_->wait(MUSTER_IO_WRITABLE);
    case client::IoStatus::closed:
      context_.host.debug("the broker ", peer_, " closed a relayed connection");
      return end();
    case client::IoStatus::error:
      return fail(sdk::text("the connection to ", peer_, " failed: ", stream_.failure().what));
  }
}

void Link::receive() {
  ResponseFrames::Scratch scratch;
  for (int reads = 0; reads < link_reads_per_turn; ++reads) {
    if (pause_if_client_lags()) return;
    const std::span<std::uint8_t> space = responses_.space(scratch);
    const client::Io read = stream_.read(space);
    if (read.status != client::IoStatus::ok) return on_status(read.status);
    responses_.arrived(read.bytes);
    for (;;) {
      auto frame = responses_.next(peer_);
      if (!frame) return fail(frame.error().what);
      if (!*frame) break;
      on_response(std::move(**frame));
      send_inquiries();
      if (state_ != State::open) return;
    }
    awaited_ms_ = active_ms_ = now_ms();
    if (read.bytes < space.size() && !stream_.pending()) break;
  }
  if (stream_.pending()) return watch_->wake();
  watch_->wait(MUSTER_IO_READABLE);
}

// The host sends responses in the client's order. If that differs from the upstream's, the lent
// ones wait for a response that is still to be read, and pausing would stop both forever. They may
// also wait behind a request that needs a probe.
bool Link::pause_if_client_lags() {
  const std::lock_guard lock(mutex_);
  const auto is_awaited = [](const Pending& one) { return one.overtaken || one.read != nullptr; };
  paused_ = lent_bytes_ > link_lent_bytes_max && inquiries_.empty() &&
            std::ranges::none_of(pending_, is_awaited);
  return paused_;
}

void Link::on_response(ResponseFrames::Frame frame) {
  if (pending_.empty()) return fail(sdk::text(peer_, " sent a response without a request"));
  Pending pending = std::move(pending_.front());
  pending_.pop_front();
  const client::Call& call = pending.call;
  const auto body = client::response_body(call, frame.bytes, peer_);
  if (!body) return fail(body.error().what);
  responded_ = true;
  if (pending.read) return pending.read(*body);
  if (!pending.answer) return;
  if (is_sasl_api(call.api_key)) return on_login_response(*body, std::move(*pending.answer));
  auto lent = frame.bytes.size() > link_copied_bytes_max ? lend(std::move(frame.block)) : nullptr;
  if (!context_.responder.respond(
          {listener_, call.api_key, call.version, *body, pending.validate_only},
          std::move(*pending.answer), std::move(lent))) {
    fail(client::unreadable_response(call.api_key, peer_).what);
  }
}

void Link::on_login_response(sdk::Bytes body, sdk::Answer answer) {
  auto reply = login_.response(body);
  if (!reply) return fail(sdk::text(peer_, " sent a malformed SASL response"));
  if (reply->session || login_.may_be_complete()) login_ms_ = now_ms();
  if (reply->confirms) return confirm_login(std::move(answer), std::move(reply->body));
  if (reply->session) begin_session(*reply->session, answer);
  answer.body(reply->body);
  if (reply->closes) end();
}

// `last_response` is that of the login, unless the client already has it.
void Link::confirm_login(sdk::Answer answer, std::optional<protocol::Buffer> last_response) {
  login_.begin_confirmation();
  auto read = [this, held = std::move(answer),
               response = std::move(last_response)](sdk::Bytes body) mutable {
    const auto session = login_.confirmed(probes::confirms_login(body));
    if (!session) return end();
    begin_session(*session, held);
    response ? held.body(*response) : held.none();
  };
  send_probe(probes::login_probe(), keep_alive_ ? keep_alive_->view().client_id : std::nullopt,
             std::move(read));
}

void Link::begin_session(const Login::Session& session, sdk::Answer& answer) {
  session_lifetime_ms_ = session.lifetime_ms;
  const std::int64_t left_ms =
      std::max<std::int64_t>(session.lifetime_ms - (now_ms() - login_ms_), 1);
  answer.authenticated(session.principal, session.lifetime_ms == 0 ? 0 : left_ms);
}

std::unique_ptr<LentResponse> Link::lend(client::Block block) {
  const std::size_t size = block.size();
  auto lent = std::make_unique<LentResponse>(std::move(block), [weak = weak_from_this(), size] {
    const auto link = weak.lock();
    if (!link) return;
    const std::lock_guard lock(link->mutex_);
    link->lent_bytes_ -= size;
    if (std::exchange(link->paused_, false) && link->watch_) link->watch_->wake();
  });
  const std::lock_guard lock(mutex_);
  lent_bytes_ += size;
  return lent;
}

// Call it after adding to `pending_`.
void Link::watch_broker() {
  if (state_ != State::open || lingering_) return;
  if (pending_.size() == 1) awaited_ms_ = now_ms();
  if (std::exchange(is_watching_, true)) return;
  watch_->set_timer(std::min(silence_suspicion_ms, context_.upstream.keep_alive_ms()));
}

// Returns whether the link has ended or moved. A client would wait for its own timeout instead.
bool Link::leave_silent_broker() {
  const std::int64_t waited_ms = now_ms() - awaited_ms_;
  if (pending_.empty() || waited_ms < silence_suspicion_ms) return false;
  const client::Liveness liveness = context_.upstream.suspect(broker_->node);
  if (liveness == client::Liveness::responsive) return false;
  const bool any_broker_will_do =
      node_ == client::any_node && std::ranges::all_of(pending_, [](const Pending& one) {
        return one.copy != nullptr || is_sasl_api(one.call.api_key);
      });
  const bool has_login =
      login_.in_progress() || login_.established() ||
      std::ranges::any_of(pending_, [](const Pending& one) { return !one.copy; });
  if (any_broker_will_do && !has_login && requests_.empty()) {
    redial();
    return true;
  }
  if (liveness == client::Liveness::silent &&
      (!any_broker_will_do || waited_ms < link_login_patience_ms)) {
    return false;
  }
  context_.host.debug("closing a relayed connection: ", peer_, " does not respond");
  end();
  return true;
}

void Link::redial() {
  watch_->detach();
  stream_ = {};
  responses_ = {};
  context_.connections.add(-1);
  state_ = State::fresh;
  for (const Pending& one : pending_) write(one.call, one.copy->view(), std::nullopt);
  dial();
}

void Link::on_timer() {
  if (lingering_) return end();
  if (leave_silent_broker()) return;
  const std::int64_t idle_ms = now_ms() - active_ms_;
  const std::int64_t interval_ms = context_.upstream.keep_alive_ms();
  std::int64_t next_ms = idle_ms < interval_ms ? interval_ms - idle_ms : interval_ms;
  is_watching_ = !pending_.empty();
  if (is_watching_) {
    next_ms = std::min(next_ms,
                       std::max(silence_check_ms, awaited_ms_ + silence_suspicion_ms - now_ms()));
  }
  watch_->set_timer(next_ms);
  if (idle_ms < interval_ms) return;
  if (pending_.empty() && requests_.empty()) {
    // The host can pass on a part of a config request after it has reported that the client is
    // gone. Such a link has no login to lose, and nothing else would end it.
    if (only_configs_) return end(false);
    const Outgoing fallback{protocol::api::api_versions, 0, std::nullopt, {}};
    if (has_session_for(link_session_margin_ms)) {
      send(keep_alive_ ? keep_alive_->view() : fallback, std::nullopt);
    }
  } else if (idle_ms >= link_stall_ms && (!requests_.empty() || !pending_.front().answer)) {
    context_.host.warn("closing a relayed connection: nothing has moved to or from ", peer_,
                       " for a minute");
    end();
  }
}

// Kafka closes the connection on a second ApiVersions request before a login.
bool Link::has_session_for(std::int64_t margin_ms) const {
  if (login_.in_progress()) return false;
  if (!login_.established()) return !context_.upstream.uses_sasl();
  return session_lifetime_ms_ == 0 || now_ms() - login_ms_ < session_lifetime_ms_ - margin_ms;
}

// Whether nothing is left that a departed client would have expected to take effect. The host also
// reports clients as gone when it shuts down, and they still get these responses.
bool Link::is_spent() const {
  return requests_.empty() && std::ranges::all_of(pending_, [](const Pending& pending) {
           return !pending.answer || pending.call.api_key == protocol::api::fetch;
         });
}

// A waiting Fetch gets the empty response of a throttled one, which every client knows from Kafka.
void Link::end_as_spent() {
  using Response = protocol::FetchResponse;
  for (Pending& pending : std::exchange(pending_, {})) {
    const std::int16_t version = pending.call.version;
    if (!pending.answer || version < Response::min_version || version > Response::max_version)
      continue;
    protocol::Buffer body;
    protocol::encode(Response{.throttle_time_ms = 1}, version, body);
    pending.answer->body(body);
  }
  end();
}

// Before the first response, the likely cause is a wrong security protocol or a refused
// certificate.
void Link::fail(std::string_view why) {
  if (responded_) {
    context_.host.warn("closing a relayed connection: ", why);
  } else {
    context_.upstream.connect_failed(*broker_, why);
  }
  end();
}

// Answers that are dropped here close the client's connection, after the responses before them.
void Link::end(bool close_client) {
  const State before = std::exchange(state_, State::ended);
  if (before == State::ended) return;
  std::unique_lock lock(mutex_);
  watch_.reset();
  const auto mail = std::exchange(mail_, {});
  const auto mailed_inquiries = std::exchange(mailed_inquiries_, {});
  const bool gone = gone_;
  lock.unlock();
  if (before == State::open) {
    abandon_writes();
    stream_.shutdown();
    context_.connections.add(-1);
  }
  dialer_.reset();
  stream_ = {};
  responses_ = {};
  const auto pending = std::exchange(pending_, {});
  const auto inquiries = std::exchange(inquiries_, {});
  const auto unsent = std::exchange(requests_, {});
  if (close_client && !gone) context_.io.close_connection(connection_);
  if (gone || only_configs_) context_.forget(connection_, *this);
}

}  // namespace muster::gateway
