// The three host-wide sums that limits.in_flight_bytes bounds. Any thread.
// See docs/inner-bounds.md, "Buffers".
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <mutex>
#include <optional>
#include <unordered_map>
#include <vector>

namespace muster::host {

// A large frame reserves its whole length at once, so an admitted frame never waits for another.
class FrameBudget {
 public:
  // The last quarter of the limit is kept for frames up to this size, such as a default Produce.
  static constexpr std::uint64_t ordinary_frame_bytes = 2U << 20;

  explicit FrameBudget(std::uint64_t limit) : limit_(limit) {}

  // Returns true if the frame is admitted now. Otherwise a later release() calls `admitted`, on its
  // own thread. The connection must not have another reservation, granted or queued.
  [[nodiscard]] bool reserve(std::uint64_t connection, std::uint64_t bytes,
                             std::function<void()> admitted);
  // Ends the connection's reservation, whether it was granted or is still queued.
  void release(std::uint64_t connection);
  [[nodiscard]] bool has_waiters() const;
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  struct Waiter {
    std::uint64_t connection;
    std::uint64_t bytes;
    std::function<void()> admitted;
  };

  bool admit(std::uint64_t connection, std::uint64_t bytes);

  const std::uint64_t limit_;
  mutable std::mutex mutex_;                                  // guards everything below
  std::unordered_map<std::uint64_t, std::uint64_t> granted_;  // bytes by connection
  // One connection at a time is admitted outside the limit, in order of arrival, so that a frame of
  // any size gets its turn.
  std::optional<std::uint64_t> outside_limit_;
  std::uint64_t within_limit_bytes_ = 0;
  std::list<Waiter> waiters_;
};

// Bytes of unanswered requests. Over the limit nobody is read until three quarters are left.
class InFlight {
 public:
  explicit InFlight(std::uint64_t bytes_max) : bytes_max_(bytes_max) {}

  void add(std::uint64_t bytes) { bytes_.fetch_add(bytes, std::memory_order_relaxed); }
  void remove(std::uint64_t bytes);
  bool full() const { return bytes_.load(std::memory_order_relaxed) > bytes_max_; }
  std::uint64_t bytes() const { return bytes_.load(std::memory_order_relaxed); }
  // Calls resume once there is room, at once if there is.
  void when_room(std::function<void()> resume);

 private:
  bool has_room() const { return bytes() <= bytes_max_ / 4 * 3; }

  const std::uint64_t bytes_max_;
  std::atomic<std::uint64_t> bytes_{0};
  std::atomic<bool> anyone_waits_{false};
  std::mutex mutex_;  // guards `waiting_`
  std::vector<std::function<void()>> waiting_;
};

struct HostMemory {
  std::uint64_t unsent_limit() const { return limit / 2; }
  bool unsent_full() const { return unsent.load(std::memory_order_relaxed) > unsent_limit(); }

  const std::uint64_t limit;
  FrameBudget receiving{limit};
  InFlight unanswered{limit};
  std::atomic<std::uint64_t> unsent{0};
};

}  // namespace muster::host
