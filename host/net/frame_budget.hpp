// Admits large request frames against a host-wide byte limit. A frame reserves its whole length at
// once, so an admitted frame never waits for another. See docs/decisions/network-buffers.md.
//
// Threads: [any].
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <mutex>
#include <optional>
#include <unordered_map>

namespace muster::host {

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

}  // namespace muster::host
