// A fixed number of threads behind a bounded queue.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace muster::host {

class TaskQueue {
 public:
  // `capacity` counts running tasks too. Each thread first calls `on_start`, unless it is null.
  TaskQueue(std::size_t threads, std::size_t capacity, void (*on_start)() = nullptr)
      : capacity_(capacity) {
    for (std::size_t i = 0; i < threads; ++i) {
      threads_.emplace_back([this, on_start](const std::stop_token& stop) {
        if (on_start != nullptr) on_start();
        work(stop);
      });
    }
  }
  ~TaskQueue() { stop(); }

  // [any] Returns false if the queue is full or has stopped. `task` must not throw.
  [[nodiscard]] bool post(std::function<void()> task) {
    const std::lock_guard lock(mutex_);
    if (waiting_.size() + running_ >= capacity_) return false;
    waiting_.push_back(std::move(task));
    changed_.notify_one();
    return true;
  }

  // Drops the tasks that wait, and waits for those that run. One caller at a time.
  void stop() {
    {
      const std::lock_guard lock(mutex_);
      capacity_ = 0;
      waiting_.clear();
    }
    threads_.clear();
  }

 private:
  void work(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (changed_.wait(lock, stop, [this] { return !waiting_.empty(); })) {
      std::function<void()> task = std::move(waiting_.front());
      waiting_.pop_front();
      ++running_;
      lock.unlock();
      task();
      task = nullptr;
      lock.lock();
      --running_;
    }
  }

  std::mutex mutex_;  // guards the next three members
  std::size_t capacity_;
  std::size_t running_ = 0;
  std::deque<std::function<void()>> waiting_;
  std::condition_variable_any changed_;
  std::vector<std::jthread> threads_;
};

}  // namespace muster::host
