// A thread that repeats some work, with a pause before each round, until it is destroyed.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace muster::embedded {

class PeriodicTask {
 public:
  // The thread starts at once, so declare the task after everything that `work` uses.
  PeriodicTask(std::int64_t pause_ms, std::function<void(PeriodicTask&)> work)
      : thread_([this, pause_ms, work = std::move(work)] {
          while (sleep(pause_ms)) work(*this);
        }) {}
  ~PeriodicTask() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    woken_.notify_one();
    thread_.join();
  }
  PeriodicTask(const PeriodicTask&) = delete;
  PeriodicTask& operator=(const PeriodicTask&) = delete;

  // Long work must check this and return.
  [[nodiscard]] bool stopping() const { return stopping_; }
  // Sleeps for at most a day, which keeps the clock from overflowing. Returns false when stopping.
  bool sleep(std::int64_t duration_ms) {
    const std::chrono::milliseconds duration(std::min<std::int64_t>(duration_ms, 86'400'000));
    std::unique_lock lock(mutex_);
    return !woken_.wait_for(lock, duration, [this] { return stopping(); });
  }

 private:
  std::mutex mutex_;  // guards changes of `stopping_`
  std::atomic<bool> stopping_{false};
  std::condition_variable woken_;
  std::thread thread_;
};

}  // namespace muster::embedded
