// See produce_waits.hpp.
#include "apis/produce_waits.hpp"

#include <algorithm>
#include <exception>
#include <optional>

#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/sdk/call.hpp>

#include "apis/produce_appends.hpp"

namespace muster::embedded {
namespace {

// After CONCURRENT_TRANSACTIONS. Kafka's defaults also retry every 20 ms for 100 ms.
constexpr std::chrono::milliseconds add_retry_backoff{20};
constexpr int add_retries = 5;

// The host's own requests all have the connection 0, and no order: each gets its own queue.
std::uint64_t queue_key_of(const sdk::Request& request) {
  return request.connection() != 0 ? request.connection() : ~request.id();
}

}  // namespace

struct ProduceWaits::Waiter {
  std::uint64_t key;
  Clock::time_point deadline;
  ProduceAppends appends;
  sdk::Answer answer;
  int retries_left = add_retries;
  // From a call until its result is used. It says MUSTER_UNAVAILABLE until the callback has run.
  std::optional<CoordinatorReply> reply{};
};

ProduceWaits::ProduceWaits(const sdk::Host& host)
    : host_(host), thread_([this](const std::stop_token& stop) { run(stop); }) {}

bool ProduceWaits::has(std::uint64_t connection) {
  if (count_of(connection) == 0) return false;
  const std::lock_guard lock(mutex_);
  return queues_.contains(connection);
}

void ProduceWaits::add(const sdk::Request& request, std::int32_t timeout_ms, ProduceAppends appends,
                       sdk::Answer answer) {
  const std::chrono::milliseconds timeout(std::clamp(timeout_ms, 1000, 30'000));
  const auto waiter = std::make_shared<Waiter>(
      Waiter{queue_key_of(request), Clock::now() + timeout, std::move(appends), std::move(answer)});
  {
    const std::lock_guard lock(mutex_);
    const auto [queue, is_new] = queues_.try_emplace(waiter->key);
    queue->second.waiters.push_back(waiter);
    if (!is_new) return;
    ++count_of(waiter->key);
  }
  advance(waiter);
}

void ProduceWaits::gone(std::uint64_t connection) {
  if (count_of(connection) == 0) return;
  std::list<WaiterPtr> dropped;  // their answers are closed after the lock is released
  const std::lock_guard lock(mutex_);
  const auto queue = queues_.find(connection);
  if (queue == queues_.end()) return;
  dropped.swap(queue->second.waiters);
  remove(queue);
}

void ProduceWaits::run(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    const Clock::time_point now = Clock::now();
    if (wakes_.empty() || wakes_.begin()->first > now) {
      sleeps_until_ = wakes_.empty() ? now + std::chrono::hours(1) : wakes_.begin()->first;
      woken_.wait_until(lock, stop, sleeps_until_, [this] {
        return !wakes_.empty() && wakes_.begin()->first < sleeps_until_;
      });
      sleeps_until_ = Clock::time_point::min();
      continue;
    }
    WaiterPtr waiter = queues_.at(wakes_.begin()->second).waiters.front();
    wakes_.erase(wakes_.begin());
    lock.unlock();
    advance(std::exchange(waiter, nullptr));
    lock.lock();
  }
}

void ProduceWaits::advance(const WaiterPtr& waiter) {
  try {
    std::unique_lock lock(mutex_);
    const std::optional<CoordinatorReply> reply = std::exchange(waiter->reply, std::nullopt);
    // The callback may have scheduled a step while the deadline was already causing this one.
    if (const auto queue = queue_led_by(*waiter); queue != queues_.end()) {
      wakes_.erase({queue->second.wake, queue->first});
    }
    lock.unlock();
    const Clock::time_point now = Clock::now();
    if (reply) {
      if (!waiter->appends.verified(*reply, waiter->retries_left-- > 0)) return finish(waiter);
      lock.lock();
      return schedule(queue_led_by(*waiter), now + add_retry_backoff);
    }
    if (!waiter->appends.start_verification()) return finish(waiter);
    if (now < waiter->deadline) return call_coordinator(waiter);
    waiter->appends.verified({}, false);
    finish(waiter);
  } catch (const std::exception& error) {
    host_.error("cannot complete a Produce request, closing its connection: ", error.what());
    gone(waiter->key);
  }
}

void ProduceWaits::call_coordinator(const WaiterPtr& waiter) {
  const protocol::Buffer body = waiter->appends.verification_request();
  {
    const std::lock_guard lock(mutex_);
    waiter->reply.emplace();
    schedule(queue_led_by(*waiter), waiter->deadline);
  }
  sdk::call(host_, protocol::AddPartitionsToTxnRequest::api_key,
            ProduceAppends::verification_version, body,
            [this, weak = std::weak_ptr(waiter)](muster_code code, sdk::Bytes response) {
              const WaiterPtr asker = weak.lock();
              if (asker == nullptr) return;
              const std::lock_guard lock(mutex_);
              if (!asker->reply) return;  // it has timed out
              asker->reply = CoordinatorReply{code, {response.begin(), response.end()}};
              schedule(queue_led_by(*asker), Clock::now());
            });
}

void ProduceWaits::finish(const WaiterPtr& waiter) {
  waiter->appends.append_added(BrokerTime(host_));
  // Before the response, so that the client's next request does not find the queue.
  std::unique_lock lock(mutex_);
  if (const auto queue = queue_led_by(*waiter); queue != queues_.end()) {
    queue->second.waiters.pop_front();
    if (queue->second.waiters.empty()) {
      remove(queue);
    } else {
      schedule(queue, Clock::now());
    }
  }
  lock.unlock();
  // Also if the connection is gone, because batches that nobody syncs are never confirmed.
  std::move(waiter->appends).finish(std::move(waiter->answer));
}

ProduceWaits::Queues::iterator ProduceWaits::queue_led_by(const Waiter& waiter) {
  const auto queue = queues_.find(waiter.key);
  const bool leads = queue != queues_.end() && queue->second.waiters.front().get() == &waiter;
  return leads ? queue : queues_.end();
}

void ProduceWaits::schedule(Queues::iterator queue, Clock::time_point at) {
  if (queue == queues_.end()) return;
  wakes_.erase({std::exchange(queue->second.wake, at), queue->first});
  wakes_.emplace(at, queue->first);
  if (at < sleeps_until_) woken_.notify_one();
}

void ProduceWaits::remove(Queues::iterator queue) {
  wakes_.erase({queue->second.wake, queue->first});
  --count_of(queue->first);
  queues_.erase(queue);
}

}  // namespace muster::embedded
