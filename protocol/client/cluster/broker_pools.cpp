#include "cluster/broker_pools.hpp"

#include <algorithm>
#include <ranges>

#include <boost/asio/post.hpp>

#include <muster/protocol/apis.hpp>

namespace muster::client {
namespace {

constexpr std::size_t parallel_connects = 4;
// Set-ups that wait for a stalled thread of the broker must not keep calls from its other threads.
constexpr std::size_t parallel_connects_when_late = 16;
constexpr std::chrono::milliseconds late_connect_time{200};
// A connection that has worked this recently stays open when a call on another one expires.
constexpr std::chrono::seconds recent_response_time{1};
constexpr std::chrono::milliseconds first_backoff{50};
constexpr std::chrono::milliseconds longest_backoff{1'000};
constexpr std::chrono::seconds avoid_time{10};
constexpr std::chrono::seconds name_lifetime{30};
// A longer throttle is tried again after this, so that a raised quota takes effect.
constexpr std::chrono::milliseconds longest_hold{30'000};
// Clients choose their ids. Beyond these limits an id is not held, and a muted link is closed.
constexpr std::size_t holds_max = 1024;
constexpr std::ptrdiff_t muted_links_max = 128;
// Longer than a poll, so that an idle share group causes no pings.
constexpr std::chrono::milliseconds quiet_before_ping{600};
constexpr std::chrono::milliseconds ping_patience{500};
constexpr std::chrono::seconds suspicion_time{1};

}  // namespace

ClusterCall ping_call() {
  // These versions have an empty body.
  return {.api_key = protocol::api::api_versions,
          .max_version = 2,
          .write = [](std::int16_t /*version*/, protocol::Buffer& /*out*/) {},
          .waits_for_throttle = false};
}

struct BrokerPools::Pending {
  ClusterCall call;
  CallDone done;  // empty once the call has ended
  boost::asio::steady_timer timer;
  Queue& queue;
  std::list<std::shared_ptr<Pending>>& calls;
  std::list<std::shared_ptr<Pending>>::iterator entry{};  // in `calls`
  SteadyTime started = steady_now();
  Lane lane{call.client_id, call.api_key};
  Queue::Place place{};  // valid while `link` is null
  std::shared_ptr<BrokerLink> link{};

  // A client learns at once of a throttle that outlasts its call, and can pause by itself.
  [[nodiscard]] bool waits_until(SteadyTime throttle_end) const {
    return call.waits_for_throttle && (call.client_id.empty() || throttle_end < timer.expiry());
  }
  void end(CallResult&& result) {
    const auto alive = std::move(*entry);
    calls.erase(entry);
    timer.cancel();
    std::exchange(done, nullptr)(std::move(result));
  }
};

BrokerPools::BrokerPools(const Shared& shared, std::int32_t node, const Address& address)
    : shared_(shared), retry_timer_(shared.io), hold_timer_(shared.io) {
  for (const std::size_t size : shared.config.pool_sizes) queues_.emplace_back(size, holds_);
  queues_.emplace_back(1, holds_);
  publish({node, address, {}});
}

std::shared_ptr<const BrokerAddress> BrokerPools::address() const {
  const std::lock_guard lock(mutex_);
  return address_;
}

void BrokerPools::publish(BrokerAddress address) {
  auto next = std::make_shared<const BrokerAddress>(std::move(address));
  const std::lock_guard lock(mutex_);
  address_ = std::move(next);
}

void BrokerPools::move_to(const Address& address) {
  if (address == address_->address) return;
  publish({address_->node, address, {}});
  start_afresh();
  resolve();
}

void BrokerPools::resolve() {
  if (std::exchange(resolving_, true)) return;
  boost::asio::post(shared_.resolver, [this, name = address_->address] {
    boost::asio::post(shared_.io, [this, name, endpoints = client::resolve(name)]() mutable {
      resolved(name, std::move(endpoints));
    });
  });
}

void BrokerPools::resolved(const Address& name, Result<std::vector<Endpoint>> endpoints) {
  resolving_ = false;
  if (name != address_->address) return resolve();
  resolved_at_ = steady_now();
  if (endpoints) publish({address_->node, name, std::move(*endpoints)});
  if (address_->resolved.empty()) return connect_failed(endpoints.error());
  dispatch();
}

void BrokerPools::avoid() {
  avoided_until_ = steady_now() + avoid_time;
  if (steady_now() - resolved_at_ >= longest_backoff) resolve();
}

void BrokerPools::start_afresh() {
  idle_.clear();
  retry_at_ = {};
  avoided_until_ = SteadyTime{};
}

void BrokerPools::sweep() {
  std::erase_if(idle_, [](const auto& link) { return !link->usable(); });
  if (steady_now() - resolved_at_ >= name_lifetime) resolve();
}

void BrokerPools::suspect() { suspected_until_ = steady_now() + suspicion_time; }

void BrokerPools::heard() {
  heard_at_ = steady_now();
  pinged_at_.reset();
  liveness_ = Liveness::responsive;
}

bool BrokerPools::is_awaited() const {
  const SteadyTime now = steady_now();
  const auto oldest = std::ranges::find_if(
      calls_, [&](const auto& pending) { return &pending->queue != &queues_.back(); });
  return now < suspected_until_.load() ||
         (oldest != calls_.end() && (is_silent() || now - (*oldest)->started >= quiet_before_ping));
}

void BrokerPools::watch(bool is_listed) {
  const SteadyTime now = steady_now();
  if (pinged_at_ && now - *pinged_at_ >= ping_patience) {
    if (!is_silent()) liveness_ = Liveness::silent;
    abandon_calls(false, " does not respond");
  }
  if (is_pinging_ || now - heard_at_ < quiet_before_ping) return;
  if (!is_awaited() && !(is_listed && pinged_at_)) {
    // Without pings, its return would go unnoticed.
    pinged_at_.reset();
    liveness_ = Liveness::responsive;
    return;
  }
  is_pinging_ = true;
  if (!pinged_at_) pinged_at_ = now;
  const ClusterCall ping = ping_call();
  enqueue(queues_.back(), ping, now + ping.timeout, [this](const CallResult& result) {
    is_pinging_ = false;
    if (!result && (result.error().cause != Cause::unreachable || result.error().is_throttled())) {
      heard();
    }
  });
}

void BrokerPools::drop() {
  idle_.clear();
  if (liveness_.exchange(Liveness::dropped) != Liveness::dropped && shared_.config.on_dropped) {
    shared_.config.on_dropped(*address_);
  }
  abandon_calls(true, " does not respond, and the cluster no longer lists it");
}

// The newest go first, so that no queued call is sent in the place of one that has ended.
void BrokerPools::abandon_calls(bool all, std::string_view why) {
  const Failure failure{Cause::unreachable, address_->address.text() + std::string(why)};
  for (const auto& pending : std::vector(calls_.rbegin(), calls_.rend())) {
    const bool stays =
        &pending->queue == &queues_.back() || (!all && pending->call.waits_for_silent_broker);
    if (stays || !pending->done) continue;
    if (const auto link = pending->link) {
      link->close(failure);
    } else {
      pending->queue.remove(pending->lane, pending->place);
      pending->end(unsent(failure));
    }
  }
}

bool BrokerPools::has_links() const {
  return !idle_.empty() || std::ranges::any_of(queues_, &Queue::any_in_flight);
}

void BrokerPools::call(ClusterCall call, SteadyTime deadline, CallDone done) {
  Queue& queue = queues_[static_cast<std::size_t>(call.pool)];
  enqueue(queue, std::move(call), deadline, std::move(done));
}

void BrokerPools::enqueue(Queue& queue, ClusterCall call, SteadyTime deadline, CallDone done) {
  const auto pending = std::make_shared<Pending>(
      Pending{std::move(call), std::move(done), boost::asio::steady_timer(shared_.io, deadline),
              queue, calls_});
  pending->entry = calls_.insert(calls_.end(), pending);
  std::chrono::milliseconds held{0};
  const auto hold = holds_.find(pending->lane);
  if (hold != holds_.end()) {
    held = std::chrono::ceil<std::chrono::milliseconds>(hold->second - steady_now());
  }
  if (held.count() > 0 && !pending->waits_until(hold->second)) {
    return pending->end(throttled(pending->call, held));
  }
  pending->place = queue.push(pending->lane, pending);
  if (held.count() > 0) queue.note_throttle(pending->lane, held);
  pending->timer.async_wait([this, pending](auto cancelled) {
    if (!cancelled && pending->done) expire(pending);
  });
  dispatch();
}

void BrokerPools::expire(const std::shared_ptr<Pending>& pending) {
  const std::string within = api_name(pending->call.api_key) + " within " +
                             std::to_string(pending->call.timeout.count()) + " ms";
  const std::string peer = address_->address.text();
  if (const auto link = pending->link) {
    // If the broker is cut off, its other connections are dead too and do not show it.
    const SteadyTime recently = std::max(pending->started, steady_now() - recent_response_time);
    std::erase_if(idle_, [&](const auto& other) { return other->idle_since() <= recently; });
    avoid();
    return link->close({Cause::unreachable, peer + " did not respond to " + within});
  }
  const auto removed = pending->queue.remove(pending->lane, pending->place);
  if (removed.throttle.count() > 0) return pending->end(throttled(pending->call, removed.throttle));
  if (!has_links()) avoid();
  pending->end(unsent({Cause::unreachable, "no connection to " + peer + " for " + within}));
}

std::shared_ptr<BrokerLink> BrokerPools::take_idle() {
  const SteadyTime now = steady_now();
  for (auto at = idle_.end(); at != idle_.begin();) {
    if ((*--at)->is_muted(now)) continue;
    auto link = std::move(*at);
    at = idle_.erase(at);
    if (link->address().address == address_->address && link->usable()) return link;
  }
  return nullptr;
}

// Callbacks never come back into this function, because Cluster::call posts.
void BrokerPools::dispatch() {
  const bool is_late = connecting_ > 0 && steady_now() - connecting_since_ >= late_connect_time;
  const std::size_t connects_max = is_late ? parallel_connects_when_late : parallel_connects;
  std::size_t lacking = 0;
  for (Queue& queue : queues_) {
    while (queue.ready(1) > 0) {
      auto link = take_idle();
      if (!link) break;
      send(queue.pop(), std::move(link));
    }
    lacking += queue.ready(connects_max);
  }
  if (lacking == 0) return;
  if (steady_now() < retry_at_) {
    if (has_links()) return;
    for (Queue& queue : queues_) {
      while (const auto taken = queue.pop_any()) taken->call->end(unsent(*failure_));
    }
    return;
  }
  if (address_->resolved.empty()) return resolve();
  while (connecting_ < std::min(lacking, failure_ ? 1 : connects_max)) connect();
}

void BrokerPools::send(const Queue::Taken& taken, std::shared_ptr<BrokerLink> link) {
  const std::shared_ptr<Pending>& pending = taken.call;
  const ClusterCall& call = pending->call;
  // A call that expires in flight costs all idle connections, and leaves its outcome unknown.
  if (taken.throttle.count() > 0 && steady_now() + call.timeout / 4 >= pending->timer.expiry()) {
    idle_.push_back(std::move(link));
    return pending->end(throttled(call, taken.throttle));
  }
  auto version =
      link->versions().choose(call.api_key, {call.min_version, call.max_version}, link->peer());
  if (steady_now() >= pending->timer.expiry() || (call.still_wanted && !call.still_wanted())) {
    version = fail(Cause::unreachable,
                   api_name(call.api_key) + " for " + link->peer() + " expired before it was sent");
  }
  if (!version) {
    idle_.push_back(std::move(link));
    return pending->end(unsent(version.error()));
  }
  Queue& queue = pending->queue;
  pending->link = std::move(link);
  // The timer's handler owns the call until it has ended.
  pending->link->send(call, *version, [this, &queue, &sent = *pending](CallResult&& result) {
    queue.ended(sent.lane);
    if (result && sent.call.has_response) heard();
    if (result) idle_.push_back(std::move(sent.link));
    if (result && result->throttle.count() > 0) throttle(sent, result->throttle);
    dispatch();
    sent.end(std::move(result));
  });
  queue.started(pending->lane);
}

// The call's link is the last idle one.
void BrokerPools::throttle(const Pending& answered, std::chrono::milliseconds time) {
  if (shared_.config.on_throttle) shared_.config.on_throttle(*address_, answered.call, time);
  const SteadyTime now = steady_now();
  const auto muted =
      std::ranges::count_if(idle_, [&](const auto& link) { return link->is_muted(now); });
  if (time > longest_hold || muted > muted_links_max) idle_.pop_back();
  if (holds_.size() >= holds_max && !holds_.contains(answered.lane)) return;
  SteadyTime& until = holds_[answered.lane];
  until = std::max(until, now + std::min(time, longest_hold));
  const auto gives_up = [&](const auto& pending) { return !pending->waits_until(until); };
  for (Queue& queue : queues_) {
    for (const auto& pending : queue.remove_if(answered.lane, gives_up)) {
      pending->end(throttled(pending->call, time));
    }
    queue.note_throttle(answered.lane, time);
  }
  release_holds();
}

// Ends the holds that are over, and sets the timer for the next.
void BrokerPools::release_holds() {
  std::erase_if(holds_, [now = steady_now()](const auto& hold) { return hold.second <= now; });
  if (holds_.empty()) return;
  hold_timer_.expires_at(std::ranges::min(holds_ | std::views::values));
  hold_timer_.async_wait([this](auto cancelled) {
    if (cancelled) return;
    release_holds();
    dispatch();
  });
}

std::unexpected<CallFailure> BrokerPools::throttled(const ClusterCall& call,
                                                    std::chrono::milliseconds time) const {
  const std::string what =
      address_->address.text() + " throttles " + api_name(call.api_key) + " because of a quota";
  return std::unexpected(CallFailure{{Cause::unreachable, what}, false, time});
}

void BrokerPools::connect() {
  if (connecting_++ == 0) connecting_since_ = steady_now();
  const auto link = std::make_shared<BrokerLink>(shared_.io, shared_.config, address_);
  link->open([this, &opened = *link](const Result<void>& result) {
    --connecting_;
    if (opened.address().address != address_->address) return dispatch();
    if (!result) return connect_failed(result.error());
    heard();
    failure_.reset();
    backoff_ = {};
    retry_at_ = {};
    avoided_until_ = SteadyTime{};
    idle_.push_back(opened.shared_from_this());
    if (shared_.config.on_connect) shared_.config.on_connect(*address_, nullptr);
    dispatch();
  });
}

void BrokerPools::connect_failed(const Failure& failure) {
  failure_ = failure;
  backoff_ = std::clamp(backoff_ * 2, first_backoff, longest_backoff);
  retry_at_ = steady_now() + backoff_;
  retry_timer_.expires_at(retry_at_);
  retry_timer_.async_wait([this](auto cancelled) {
    if (!cancelled) dispatch();
  });
  avoid();
  if (shared_.config.on_connect) shared_.config.on_connect(*address_, &failure);
  dispatch();
}

}  // namespace muster::client
