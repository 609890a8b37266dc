#include "cluster/broker_link.hpp"

#include <boost/asio/post.hpp>

#include <client/throttle_time.hpp>
#include <muster/protocol/apis.hpp>

namespace muster::client {
namespace {

// Well below a broker's connections.max.idle.ms, and the idle limits of common load balancers.
constexpr std::chrono::seconds link_idle_limit{50};

}  // namespace

BrokerLink::BrokerLink(boost::asio::io_context& io, const ClusterConfig& config,
                       std::shared_ptr<const BrokerAddress> address)
    : config_(config),
      address_(std::move(address)),
      peer_(address_->address.text()),
      client_id_(config.credentials.settings.client_id),
      tls_(config.credentials.tls),
      socket_(io),
      timer_(io),
      setup_(config.credentials.settings, peer_) {}

void BrokerLink::open(Opened opened) {
  opened_ = std::move(opened);
  boost::asio::post(socket_.get_executor(),
                    [self = shared_from_this()] { self->connect_next({}); });
}

void BrokerLink::connect_next(Failure last) {
  boost::system::error_code error;
  socket_.close(error);
  if (endpoints_tried_ == address_->resolved.size()) return close(std::move(last));
  auto descriptor = start_connect(address_->resolved[endpoints_tried_++], address_->address);
  if (!descriptor) return connect_next(descriptor.error());
  socket_.assign(descriptor->get(), error);
  if (error) {
    return close({Cause::unreachable, "cannot connect to " + peer_ + ": " + error.message()});
  }
  descriptor->release();
  expire_after(config_.connect_timeout);
  socket_.async_wait(boost::asio::posix::descriptor_base::wait_write,
                     [self = shared_from_this(), attempt = endpoints_tried_](auto cancelled) {
                       const bool current = attempt == self->endpoints_tried_;
                       if (!cancelled && current && self->step_ == Step::connect) self->connected();
                     });
}

void BrokerLink::connected() {
  const auto made = finish_connect(socket_.native_handle(), address_->address);
  if (!made) return connect_next(made.error());
  stream_ = Stream(socket_.native_handle());
  if (tls_) {
    const auto started = stream_.start_tls(*tls_, address_->address.host);
    if (!started) return close(started.error());
  }
  step_ = Step::handshake;
  expire_after(config_.setup_timeout);
  advance();
}

void BrokerLink::expire_after(std::chrono::milliseconds timeout) {
  timer_.expires_after(timeout);
  timer_.async_wait([self = shared_from_this(), timeout](auto cancelled) {
    // The timer may have been set again after this handler was queued.
    if (cancelled || !self->opened_ || self->timer_.expiry() > steady_now()) return;
    Failure late{Cause::unreachable, "cannot connect to " + self->peer_ + ": no response within " +
                                         std::to_string(timeout.count()) + " ms"};
    if (self->step_ == Step::connect) return self->connect_next(std::move(late));
    self->close(std::move(late));
  });
}

void BrokerLink::send(const ClusterCall& call, std::int16_t version, CallDone done) {
  const protocol::ApiInfo* const api = protocol::find_api(call.api_key);
  call_ = {call.api_key, version, api != nullptr ? api->first_flexible_version : std::int16_t{0},
           call_.correlation_id == INT32_MAX ? 1 : call_.correlation_id + 1};
  has_response_ = call.has_response;
  protocol::Buffer body;
  call.write(version, body);
  protocol::Buffer frame;
  append_request(call_, call.client_id.empty() ? client_id_ : call.client_id, body, frame);
  done_ = std::move(done);
  start_write(std::move(frame));
  boost::asio::post(socket_.get_executor(), [self = shared_from_this()] { self->advance(); });
}

void BrokerLink::start_write(protocol::Buffer frame) {
  buffer_ = std::move(frame);
  transferred_ = 0;
  step_ = Step::write;
}

// Returns after a callback, which may already have started the next call.
void BrokerLink::advance() {
  while (step_ != Step::idle && step_ != Step::closed) {
    const Io io = transfer();
    if (io.status == IoStatus::want_read || io.status == IoStatus::want_write) {
      return wait_for(io.status);
    }
    if (io.status == IoStatus::closed && opened_ && step_ != Step::handshake) {
      return close(setup_.closed());
    }
    if (io.status != IoStatus::ok) return close(stream_failure(stream_.failure(), peer_));
    transferred_ += io.bytes;
    if (transferred_ < buffer_.size()) continue;
    if (step_ == Step::read_frame || (step_ == Step::write && !has_response_)) {
      if (!opened_) return finish_call();
      continue_setup();
      if (!opened_) return;
    } else {
      finish_step();
    }
  }
}

Io BrokerLink::transfer() {
  if (step_ == Step::handshake) return stream_.handshake();
  const auto rest = std::span(buffer_).subspan(transferred_);
  return step_ == Step::write ? stream_.write(Stream::Piece(rest)) : stream_.read(rest);
}

void BrokerLink::finish_step() {
  if (step_ == Step::handshake) {
    return start_write({setup_.request().begin(), setup_.request().end()});
  }
  transferred_ = 0;
  if (step_ == Step::write) {
    buffer_ = protocol::Buffer(size_prefix_bytes);
    step_ = Step::read_size;
    return;
  }
  const auto size =
      response_size(buffer_, peer_, opened_ ? ConnectionSetup::response_limit : response_bytes_max);
  if (!size) return close(size.error());
  buffer_ = protocol::Buffer(*size);
  step_ = Step::read_frame;
}

void BrokerLink::continue_setup() {
  if (auto step = setup_.receive(buffer_); !step) return close(step.error());
  if (!vetted_ && (setup_.done() || !versions().apis.empty()) && config_.vet) {
    vetted_ = true;
    if (auto allowed = config_.vet(versions(), peer_); !allowed) return close(allowed.error());
  }
  if (!setup_.done()) return start_write({setup_.request().begin(), setup_.request().end()});
  timer_.cancel();
  step_ = Step::idle;
  buffer_ = protocol::Buffer();
  idle_since_ = steady_now();
  // A broker closes the connection at the first request after the session's end.
  const std::chrono::milliseconds longest = std::chrono::hours(24 * 365);
  const auto lifetime = std::min(setup_.session_lifetime(), longest);
  if (lifetime.count() > 0) retire_at_ = idle_since_ + lifetime * 3 / 4;
  std::exchange(opened_, nullptr)({});
}

void BrokerLink::finish_call() {
  CallResponse response{.node = address_->node, .version = call_.version};
  if (has_response_) {
    const auto body = response_body(call_, buffer_, peer_);
    if (!body) return close(body.error());
    response.body_offset = buffer_.size() - body->size();
    response.throttle = throttle_time(call_.api_key, call_.version, *body);
    response.frame = std::move(buffer_);
  }
  buffer_ = protocol::Buffer();
  step_ = Step::idle;
  idle_since_ = steady_now();
  muted_until_ = idle_since_ + response.throttle;
  std::exchange(done_, nullptr)(std::move(response));
}

void BrokerLink::wait_for(IoStatus status) {
  using Base = boost::asio::posix::descriptor_base;
  socket_.async_wait(status == IoStatus::want_read ? Base::wait_read : Base::wait_write,
                     [self = shared_from_this()](auto cancelled) {
                       if (!cancelled) self->advance();
                     });
}

void BrokerLink::close(Failure failure) {
  step_ = Step::closed;
  timer_.cancel();
  stream_ = Stream();
  boost::system::error_code ignored;
  socket_.close(ignored);
  if (opened_)
    std::exchange(opened_, nullptr)(std::unexpected(std::move(failure)));
  else if (done_)
    std::exchange(done_, nullptr)(std::unexpected(CallFailure{std::move(failure), true}));
}

bool BrokerLink::usable() {
  const SteadyTime now = steady_now();
  if (step_ != Step::idle || now >= retire_at_ || now - idle_since_ > link_idle_limit) return false;
  std::array<std::uint8_t, 1> unexpected{};
  return stream_.read(unexpected).status == IoStatus::want_read;
}

}  // namespace muster::client
