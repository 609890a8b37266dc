#include <base/threads.hpp>

#include <base/survival.hpp>

#include <algorithm>
#include <chrono>

namespace muster::base {

bool sleep_unless_stopped(const std::stop_token& stop, std::int64_t duration_ms) {
  const std::chrono::milliseconds duration(std::min<std::int64_t>(duration_ms, 86'400'000));
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any stopped;
  // libstdc++ can return false without asking the predicate, if the stop comes as the wait begins.
  stopped.wait_for(lock, stop, duration, [] { return false; });
  return !stop.stop_requested();
}

std::jthread start_periodic_thread(std::int64_t pause_ms,
                                   std::function<void(const std::stop_token&)> work) {
  return std::jthread([pause_ms, work = std::move(work)](const std::stop_token& stop) {
    while (sleep_unless_stopped(stop, pause_ms)) survive("a periodic task", [&] { work(stop); });
  });
}

TaskQueue::TaskQueue(std::size_t threads, std::size_t capacity, void (*on_start)())
    : capacity_(capacity) {
  for (std::size_t i = 0; i < threads; ++i) {
    threads_.emplace_back([this, on_start](const std::stop_token& stop) {
      if (on_start != nullptr) on_start();
      work(stop);
    });
  }
}

bool TaskQueue::post(Task task) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() + running_ >= capacity_) return false;
  waiting_.push_back(std::move(task));
  changed_.notify_one();
  return true;
}

void TaskQueue::stop() {
  {
    const std::lock_guard lock(mutex_);
    capacity_ = 0;
    waiting_.clear();
  }
  threads_.clear();
}

void TaskQueue::work(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (changed_.wait(lock, stop, [this] { return !waiting_.empty(); })) {
    Task task = std::move(waiting_.front());
    waiting_.pop_front();
    ++running_;
    lock.unlock();
    survive("a background task", task);
    task = nullptr;
    lock.lock();
    --running_;
  }
}

}  // namespace muster::base
