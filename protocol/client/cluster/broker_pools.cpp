#include "cluster/broker_pools.hpp"

#include <algorithm>
#include <cassert>

#include <boost/asio/post.hpp>

namespace muster::client {
namespace {

constexpr std::size_t parallel_connects = 4;
constexpr std::chrono::milliseconds first_backoff{50};
constexpr std::chrono::milliseconds longest_backoff{1'000};
constexpr std::chrono::seconds avoid_time{10};
constexpr std::chrono::seconds name_lifetime{30};

}  // namespace

struct BrokerPools::Pending {
  ClusterCall call;
  CallDone done;  // empty once the call has ended
  boost::asio::steady_timer timer;
  std::list<std::shared_ptr<Pending>>::iterator place{};  // valid while `link` is null
  std::shared_ptr<BrokerLink> link{};

  void end(CallResult&& result) {
    timer.cancel();
    std::exchange(done, nullptr)(std::move(result));
  }
};

BrokerPools::BrokerPools(const Shared& shared, std::int32_t node, const Address& address)
    : shared_(shared), retry_timer_(shared.io) {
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

bool BrokerPools::has_links() const {
  return !idle_.empty() ||
         std::ranges::any_of(queues_, [](const Queue& queue) { return queue.in_flight > 0; });
}

void BrokerPools::call(ClusterCall call, SteadyTime deadline, CallDone done) {
  auto& waiting = queues_[static_cast<std::size_t>(call.pool)].waiting;
  const auto pending = std::make_shared<Pending>(
      Pending{std::move(call), std::move(done), boost::asio::steady_timer(shared_.io, deadline)});
  pending->place = waiting.insert(waiting.end(), pending);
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
    idle_.clear();
    avoid();
    return link->close({Cause::unreachable, peer + " did not respond to " + within});
  }
  queues_[static_cast<std::size_t>(pending->call.pool)].waiting.erase(pending->place);
  if (!has_links()) avoid();
  pending->end(unsent({Cause::unreachable, "no connection to " + peer + " for " + within}));
}

std::shared_ptr<BrokerLink> BrokerPools::take_idle() {
  while (!idle_.empty()) {
    auto link = std::move(idle_.back());
    idle_.pop_back();
    if (link->address().address == address_->address && link->usable()) return link;
  }
  return nullptr;
}

// Callbacks never come back into this function, because Cluster::call posts.
void BrokerPools::dispatch() {
  std::size_t lacking = 0;
  for (std::size_t pool = 0; pool < queues_.size(); ++pool) {
    Queue& queue = queues_[pool];
    const std::size_t size = shared_.config.pool_sizes[pool];
    while (!queue.waiting.empty() && queue.in_flight < size) {
      auto link = take_idle();
      if (!link) break;
      send(queue.pop(), std::move(link));
    }
    lacking += std::min(queue.waiting.size(), size - queue.in_flight);
  }
  if (lacking == 0) return;
  if (steady_now() < retry_at_) {
    if (has_links()) return;
    for (Queue& queue : queues_) {
      while (!queue.waiting.empty()) queue.pop()->end(unsent(*failure_));
    }
    return;
  }
  if (address_->resolved.empty()) return resolve();
  while (connecting_ < std::min(lacking, failure_ ? 1 : parallel_connects)) connect();
}

void BrokerPools::send(const std::shared_ptr<Pending>& pending, std::shared_ptr<BrokerLink> link) {
  const ClusterCall& call = pending->call;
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
  Queue& queue = queues_[static_cast<std::size_t>(call.pool)];
  pending->link = std::move(link);
  // The timer's handler owns the call until it has ended.
  pending->link->send(call, *version, [this, &queue, &sent = *pending](CallResult&& result) {
    assert(queue.in_flight > 0);
    --queue.in_flight;
    if (result) idle_.push_back(std::move(sent.link));
    dispatch();
    sent.end(std::move(result));
  });
  ++queue.in_flight;
}

void BrokerPools::connect() {
  ++connecting_;
  const auto link = std::make_shared<BrokerLink>(shared_.io, shared_.config, address_);
  link->open([this, &opened = *link](const Result<void>& result) {
    --connecting_;
    if (opened.address().address != address_->address) return dispatch();
    if (!result) return connect_failed(result.error());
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
