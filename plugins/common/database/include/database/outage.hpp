// Tracks a write failure and retries in the background until it has passed. Any thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace muster::database {

class Outage {
 public:
  // `recover` runs on a thread of this object, and throws while the failure lasts.
  explicit Outage(std::function<void()> recover)
      : recover_(std::move(recover)), thread_([this](const std::stop_token& stop) { run(stop); }) {}

  // Returns true if this failure starts an outage.
  bool begin(const std::string& reason) {
    const std::lock_guard lock(mutex_);
    ++failures_;
    if (!reason_.empty()) return false;
    reason_ = reason;
    changed_.notify_one();
    return true;
  }

  // Empty if there is no outage.
  [[nodiscard]] std::string reason() const {
    const std::lock_guard lock(mutex_);
    return reason_;
  }

  // Waits for a running attempt and starts no other.
  void stop() { thread_ = {}; }

 private:
  static constexpr std::chrono::milliseconds retry_interval{500};

  void run(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (changed_.wait(lock, stop, [this] { return !reason_.empty(); })) {
      changed_.wait_for(lock, stop, retry_interval, [] { return false; });
      if (stop.stop_requested()) return;
      const std::uint64_t failures = failures_;
      lock.unlock();
      std::string obstacle = attempt();
      lock.lock();
      // A failure that was reported during a successful attempt needs another one.
      if (!obstacle.empty() || failures == failures_) reason_ = std::move(obstacle);
    }
  }

  std::string attempt() const {
    try {
      recover_();
      return {};
    } catch (const std::exception& error) {
      return error.what();
    }
  }

  const std::function<void()> recover_;
  mutable std::mutex mutex_;  // guards reason_ and failures_
  std::condition_variable_any changed_;
  std::string reason_;
  std::uint64_t failures_ = 0;
  std::jthread thread_;
};

}  // namespace muster::database
