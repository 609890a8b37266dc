// Runs work that may block, such as a reload or a plugin's validation, on threads started on
// demand. Each lane has its own threads, so a task that hangs delays only that lane. [any]
#pragma once

#include <base/survival.hpp>

#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace muster::host {

class ControlThreads : public std::enable_shared_from_this<ControlThreads> {
 public:
  explicit ControlThreads(int threads_per_lane) : threads_per_lane_(threads_per_lane) {}

  // `key` is any address that identifies the lane. `task` must not throw. If the system has no
  // thread to spare, it runs on the caller's.
  void post(const void* key, std::function<void()> task) {
    std::unique_lock lock(mutex_);
    if (finished_ || !ensure_thread(key)) {
      lock.unlock();
      return task();
    }
    lanes_[key].tasks.push_back(std::move(task));
  }

  // Waits for all tasks. Later ones run on the thread that posts them.
  void finish() {
    std::unique_lock lock(mutex_);
    idle_.wait(lock, [this] { return lanes_.empty(); });
    finished_ = true;
  }

 private:
  struct Lane {
    std::deque<std::function<void()>> tasks;
    int threads = 0;
  };

  // Starts another thread if the lane may have one. Returns whether the lane has any.
  bool ensure_thread(const void* key) {
    if (lanes_.contains(key) && lanes_[key].threads == threads_per_lane_) return true;
    try {
      std::thread([self = shared_from_this(), key] { self->work(key); }).detach();
    } catch (const std::system_error&) {
      return lanes_.contains(key);
    }
    ++lanes_[key].threads;
    return true;
  }

  void work(const void* key) {
    std::unique_lock lock(mutex_);
    Lane& lane = lanes_[key];
    while (!lane.tasks.empty()) {
      std::function<void()> task = std::move(lane.tasks.front());
      lane.tasks.pop_front();
      lock.unlock();
      base::survive("a control task", task);
      task = nullptr;  // releasing its captures may post another task
      lock.lock();
    }
    if (--lane.threads == 0) lanes_.erase(key);
    idle_.notify_all();
  }

  const int threads_per_lane_;
  std::mutex mutex_;  // guards lanes_ and finished_
  std::condition_variable idle_;
  std::map<const void*, Lane> lanes_;
  bool finished_ = false;
};

}  // namespace muster::host
