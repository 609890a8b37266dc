// The Produce requests that wait for the transaction coordinator, and those behind them.
//
// Each connection with such a request has a queue, so that its batches reach the log in the order
// in which they were sent. Only the first request of a queue calls the coordinator. One thread
// appends, because the callback of a call must not wait for a disk.
//
// A request waits no longer than its own timeout, clamped to 1 to 30 seconds. It counts against the
// host's limits for unanswered requests, which bound the memory, and is dropped with its
// connection. Any thread.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include <muster/sdk/broker.hpp>

namespace muster::embedded {

class ProduceAppends;

// Its destructor closes the connections of the requests that still wait.
class ProduceWaits {
 public:
  explicit ProduceWaits(const sdk::Host& host);

  // Whether the connection's next request must go to add(). Usually this takes no lock.
  bool has(std::uint64_t connection);
  void add(const sdk::Request& request, std::int32_t timeout_ms, ProduceAppends appends,
           sdk::Answer answer);
  void gone(std::uint64_t connection);

 private:
  using Clock = std::chrono::steady_clock;
  struct Waiter;
  using WaiterPtr = std::shared_ptr<Waiter>;
  struct Queue {
    std::list<WaiterPtr> waiters;  // never empty
    Clock::time_point wake{};      // its entry in wakes_, if it has one
  };
  using Queues = std::map<std::uint64_t, Queue>;

  void run(const std::stop_token& stop);
  // These are for the first request of a queue, and are called without the lock.
  void advance(const WaiterPtr& waiter);
  void call_coordinator(const WaiterPtr& waiter);
  void finish(const WaiterPtr& waiter);
  // These need the lock. A waiter whose connection is gone has no queue.
  Queues::iterator queue_led_by(const Waiter& waiter);
  void schedule(Queues::iterator queue, Clock::time_point at);
  void remove(Queues::iterator queue);

  std::atomic<std::uint32_t>& count_of(std::uint64_t key) { return counts_[key % counts_.size()]; }

  const sdk::Host& host_;
  std::array<std::atomic<std::uint32_t>, 1024> counts_{};  // of queues, by a hash of their key

  std::mutex mutex_;  // guards the members below, and each waiter's reply
  std::condition_variable_any woken_;
  Clock::time_point sleeps_until_ = Clock::time_point::min();  // min while the thread is awake
  Queues queues_;
  std::set<std::pair<Clock::time_point, std::uint64_t>> wakes_;
  std::jthread thread_;
};

}  // namespace muster::embedded
