#include "runtime/shard/serial_queue.hpp"

#include <cassert>
#include <thread>

namespace muster::host {

// A stalled queue has ordinary events while nobody is inside, and a new one must go behind them.
bool SerialQueue::enter(Pace pace) {
  Turn free = Turn::idle;
  if (needs_worker(pace) || stalled() ||
      !turn_.compare_exchange_strong(free, Turn::inside, std::memory_order_acq_rel)) {
    return false;
  }
  // It may have stalled between the two; whoever left it so is seen from here on.
  if (!stalled()) return true;
  leave();
  return false;
}

void SerialQueue::leave() {
  Turn found = Turn::inside;
  if (turn_.compare_exchange_strong(found, Turn::idle, std::memory_order_acq_rel)) return;
  assert(found == Turn::queued);
  run();
}

void SerialQueue::push(Lane lane, Task task, Pace pace) {
  std::unique_lock lock(mutex_);
  if (closed_) return;
  (lane == Lane::urgent ? urgent_ : ordinary_).push_back({std::move(task), pace});
  // Whoever is inside sees it on the way out; if nobody is, this thread goes in.
  if (turn_.exchange(Turn::queued, std::memory_order_acq_rel) != Turn::idle) return;
  lock.unlock();
  run();
}

bool SerialQueue::needs_worker(Pace pace) const {
  return (pace == Pace::slow || has_large_state_.load(std::memory_order_relaxed)) &&
         !executor_.is_worker();
}

void SerialQueue::set_large_records(bool has_any) {
  has_large_records_ = has_any;
  has_large_state_.store(has_any || !large_senders_.empty(), std::memory_order_relaxed);
}

void SerialQueue::set_large_sender(std::uint64_t connection, bool is_large) {
  if (is_large ? large_senders_.insert(connection).second : large_senders_.erase(connection) != 0) {
    set_large_records(has_large_records_);
  }
}

void SerialQueue::run() {
  int left = events_per_turn;
  for (; left > 0; --left) {
    std::unique_lock lock(mutex_);
    auto& lane = !urgent_.empty() ? urgent_ : ordinary_;
    if (lane.empty() || (&lane == &ordinary_ && stalled())) {
      return turn_.store(Turn::idle, std::memory_order_release);
    }
    if (needs_worker(lane.front().pace)) break;
    Task task = std::move(lane.front().task);
    lane.pop_front();
    lock.unlock();
    attempt(task);
  }
  turn_posted_ = true;
  const auto go_on = [this] {
    turn_posted_ = false;
    run();
  };
  if (left > 0) return executor_.post_slow(SlowLane::shard, go_on);
  executor_.post(go_on);
}

bool SerialQueue::close() {
  std::unique_lock lock(mutex_);
  if (std::exchange(closed_, true)) return false;
  const std::deque<Event> dropped[] = {std::exchange(ordinary_, {}), std::exchange(urgent_, {})};
  lock.unlock();
  for (Turn free = Turn::idle; !turn_posted_ && !turn_.compare_exchange_strong(free, Turn::queued);
       free = Turn::idle) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return true;
}

}  // namespace muster::host
