// A shard's serial queue, which has no thread of its own. The thread that brings an event takes the
// turn if it is free, and otherwise leaves the event to the thread inside. Only a worker runs a
// slow event: any other thread that meets one hands the turn over. No lock is held while an event
// runs.
#pragma once

#include <base/survival.hpp>

#include <atomic>
#include <deque>
#include <mutex>
#include <unordered_set>

#include "runtime/ports.hpp"

namespace muster::host {

class SerialQueue {
 public:
  enum class Lane : std::uint8_t { urgent, ordinary };
  enum class Pace : std::uint8_t { quick, slow };
  // A busy shard must not starve the connections of the thread that happens to be inside.
  static constexpr int events_per_turn = 64;

  // `recover` runs in the turn after an event has thrown.
  SerialQueue(Executor& executor, Task recover)
      : executor_(executor), recover_(std::move(recover)) {}

  // [any] Takes the turn without a lock, if nobody is inside and nothing is queued.
  bool enter(Pace pace);
  void leave();
  // Runs an event in the turn, which an exception must not leave taken.
  void attempt(auto&& event) {
    if (!base::survive("an event of a shard", event))
      base::survive("the unloading of a shard", recover_);
  }
  void push(Lane lane, Task task, Pace pace = Pace::quick);  // [any]
  // [control] Takes the turn for good and drops all events. Returns false if it was closed before.
  bool close();

  // While the queue is stalled, only urgent events run. Any thread may ask.
  bool stalled() const { return stalled_.load(std::memory_order_relaxed); }
  void set_stalled(bool stalled) { stalled_ = stalled; }
  // Every event is slow while the shard has a large record, or an open connection has sent
  // large_state_bytes at once, which parked requests, sessions and new members may still hold.
  void set_large_records(bool has_any);
  void set_large_sender(std::uint64_t connection, bool is_large);

 private:
  struct Event {
    Task task;
    Pace pace;
  };
  // Whether a thread is inside, and whether it must look into the lanes before it leaves.
  enum class Turn : std::uint8_t { idle, inside, queued };

  bool needs_worker(Pace pace) const;
  void run();

  Executor& executor_;
  Task recover_;
  std::mutex mutex_;  // guards the two lanes and `closed_`
  std::deque<Event> urgent_;
  std::deque<Event> ordinary_;
  bool closed_ = false;
  std::atomic<Turn> turn_{Turn::idle};
  std::atomic<bool> turn_posted_{false};  // the turn waits in the executor
  std::atomic<bool> stalled_{false};
  std::atomic<bool> has_large_state_{false};  // sums up the next two for threads outside the turn
  bool has_large_records_ = false;
  std::unordered_set<std::uint64_t> large_senders_;
};

}  // namespace muster::host
