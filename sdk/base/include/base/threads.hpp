// Background threads. Each is a std::jthread, which stops and joins when it is destroyed or
// assigned to, so declare it after everything that it uses. A thread that waits for a condition of
// its own passes its stop token to a std::condition_variable_any. A round or a task that throws is
// reported as in survival.hpp, and the thread goes on.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace muster::base {

// Sleeps for at most a day, which keeps the clock from overflowing. Returns false once stopped.
bool sleep_unless_stopped(const std::stop_token& stop, std::int64_t duration_ms);

// Repeats `work`, with a pause before each round. Long work must check the token and return.
[[nodiscard]] std::jthread start_periodic_thread(std::int64_t pause_ms,
                                                 std::function<void(const std::stop_token&)> work);

// A fixed number of threads behind a bounded queue.
class TaskQueue {
 public:
  using Task = std::move_only_function<void()>;

  // `capacity` counts running tasks too. Each thread first calls `on_start`, unless it is null.
  TaskQueue(std::size_t threads, std::size_t capacity, void (*on_start)() = nullptr);
  ~TaskQueue() { stop(); }

  // [any] Returns false if the queue is full or has stopped.
  [[nodiscard]] bool post(Task task);
  // Drops the tasks that wait, and waits for those that run. One caller at a time.
  void stop();

 private:
  void work(const std::stop_token& stop);

  std::mutex mutex_;  // guards the next three members
  std::size_t capacity_;
  std::size_t running_ = 0;
  std::deque<Task> waiting_;
  std::condition_variable_any changed_;
  std::vector<std::jthread> threads_;
};

}  // namespace muster::base
