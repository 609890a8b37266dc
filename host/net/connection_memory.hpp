// Keeps a connection's buffers within the host-wide limits. Not thread-safe.
#pragma once

#include "net/host_memory.hpp"

#include <boost/asio/steady_timer.hpp>

#include <cassert>
#include <utility>

namespace muster::host {

// The connection's share of each sum.
class MemoryAccount {
 public:
  enum class Reservation : std::uint8_t { none, queued, granted };
  enum class Unsent : std::uint8_t { fine, newly_counted, excessive };

  MemoryAccount(HostMemory& host, std::uint64_t id) : host_(host), id_(id) {}

  Reservation reservation() const { return reservation_; }
  // Reserves a large frame. If that returns false, `admitted` is called later on any thread. Either
  // way, the reservation is queued until grant().
  [[nodiscard]] bool reserve(std::size_t bytes, std::function<void()> admitted) {
    assert(reservation_ == Reservation::none);
    reservation_ = Reservation::queued;
    return host_.receiving.reserve(id_, bytes, std::move(admitted));
  }
  void grant() { reservation_ = Reservation::granted; }
  void release() {
    if (reservation_ != Reservation::none) host_.receiving.release(id_);
    reservation_ = Reservation::none;
  }

  // Requests that are answered at once are never counted, so heartbeats write no shared state.
  void raise_unanswered(std::size_t to) {
    if (to > unanswered_) host_.unanswered.add(to - std::exchange(unanswered_, to));
  }
  void lower_unanswered(std::size_t to) {
    if (to < unanswered_) host_.unanswered.remove(std::exchange(unanswered_, to) - to);
  }
  Unsent set_unsent(std::size_t bytes) {
    if (bytes <= uncounted_unsent_bytes) bytes = 0;
    const std::size_t before = std::exchange(unsent_, bytes);
    if (bytes < before) host_.unsent -= before - bytes;
    if (bytes <= before) return Unsent::fine;
    const std::uint64_t total_before = host_.unsent.fetch_add(bytes - before);
    if (total_before > host_.unsent_limit() + unsent_headroom_bytes) return Unsent::excessive;
    return before == 0 ? Unsent::newly_counted : Unsent::fine;
  }

  bool holds_frame() const { return reservation_ == Reservation::granted; }
  bool holds_any() const { return holds_frame() || unsent_ != 0; }
  // Whether other connections wait for what this one holds.
  bool frame_is_wanted() const { return holds_frame() && host_.receiving.has_waiters(); }
  bool unsent_is_wanted() const { return unsent_ != 0 && host_.unsent_full(); }

 private:
  static constexpr std::size_t uncounted_unsent_bytes = 64U << 10;
  // Room above the limit for responses that were already being built when it was reached.
  static constexpr std::uint64_t unsent_headroom_bytes = 128U << 20;

  HostMemory& host_;
  const std::uint64_t id_;
  Reservation reservation_ = Reservation::none;
  std::size_t unanswered_ = 0;
  std::size_t unsent_ = 0;
};

// Measures whether a client that holds memory moves its bytes.
class StallCheck {
 public:
  explicit StallCheck(boost::asio::io_context& context) : timer_(context) {}

  void moved(std::size_t bytes) { moved_bytes_ += bytes; }
  // Exempts the current interval.
  void excuse() { moved_bytes_ = least_bytes; }
  [[nodiscard]] bool is_stalled() const { return moved_bytes_ < least_bytes; }
  // Starts an interval and calls `then` at its end, or after cancel().
  void watch(const auto& then) {
    // A running interval began before this buffer existed, so it says nothing about the client.
    if (std::exchange(is_watching_, true)) return excuse();
    moved_bytes_ = 0;
    timer_.expires_after(interval);
    timer_.async_wait([this, then](const boost::system::error_code&) {
      is_watching_ = false;
      then();
    });
  }
  void cancel() { timer_.cancel(); }

 private:
  static constexpr std::chrono::seconds interval{5};
  static constexpr std::size_t least_bytes = 256U << 10;

  boost::asio::steady_timer timer_;
  std::size_t moved_bytes_ = 0;
  bool is_watching_ = false;
};

}  // namespace muster::host
