// Keeps a connection's buffers within the host-wide limits. See docs/decisions/network-buffers.md.
#include "net/connection.hpp"

#include <muster/protocol/request_header.hpp>

#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <new>

namespace muster::host {
namespace {

// Up to this size a connection's responses are not counted, so heartbeats write no shared state.
constexpr std::size_t uncounted_response_bytes = 64U << 10;
// Room above the limit for responses that were already being built when it was reached.
constexpr std::uint64_t unsent_headroom_bytes = 128U << 20;
constexpr std::chrono::seconds stall_interval{5};
constexpr std::size_t least_progress_bytes = 256U << 10;
constexpr std::int16_t apis_with_records[] = {1, 78};  // Fetch and its variant for queues
constexpr std::chrono::milliseconds fetch_delay_step{20};
constexpr int fetch_delay_steps = 50;

}  // namespace

std::span<std::uint8_t> Connection::frame_space() {
  const std::size_t bytes = frames_.large_frame_bytes();
  if (bytes != 0 && reservation_ == Reservation::none) {
    const auto admitted = [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      boost::asio::post(self->context_, [self] {
        if (self->reservation_ != Reservation::queued) return;
        self->reservation_ = Reservation::granted;
        self->watch_for_stall();
        self->resume();
      });
    };
    reservation_ = Reservation::queued;
    if (!shared_->frame_budget.reserve(identity_.id, bytes, admitted)) return {};
    reservation_ = Reservation::granted;
    watch_for_stall();
  }
  try {
    return frames_.space();
  } catch (const std::bad_alloc&) {
    evict("cannot allocate memory for a request; lower socket.request.max.bytes");
    return {};
  }
}

void Connection::release_frame() {
  frames_.clear();
  if (std::exchange(reservation_, Reservation::none) != Reservation::none) {
    shared_->frame_budget.release(identity_.id);
  }
}

void Connection::count_unsent() {
  std::size_t bytes = sending_.memory_bytes() + out_.memory_bytes() + answers_.held_bytes();
  if (bytes <= uncounted_response_bytes) bytes = 0;
  if (bytes == unsent_bytes_) return;
  const std::size_t before = std::exchange(unsent_bytes_, bytes);
  if (bytes < before) {
    shared_->unsent_bytes -= before - bytes;
    return;
  }
  const std::uint64_t total_before = shared_->unsent_bytes.fetch_add(bytes - before);
  if (total_before > shared_->unsent_limit() + unsent_headroom_bytes) {
    evict("unsent responses exceed their share of limits.in_flight_bytes");
  } else if (before == 0) {
    watch_for_stall();
  }
}

bool Connection::defers(Bytes frame) {
  const bool served = std::exchange(fetch_delay_, FetchDelay::none) == FetchDelay::served;
  if (served || !shared_->unsent_full()) return false;
  const auto prefix = protocol::peek_request(frame);
  if (!prefix || !std::ranges::count(apis_with_records, prefix->api_key)) return false;
  fetch_delay_ = FetchDelay::due;
  return true;
}

// The delay is bounded, so that clients that never read cannot stop the other consumers.
boost::asio::awaitable<void> Connection::delay_fetch() {
  boost::system::error_code cancelled;
  for (int step = 0; step < fetch_delay_steps && !closing_ && shared_->unsent_full(); ++step) {
    room_.expires_after(fetch_delay_step);
    co_await room_.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
  }
  fetch_delay_ = FetchDelay::served;
}

void Connection::excuse_stall() { moved_bytes_ = least_progress_bytes; }

void Connection::watch_for_stall() {
  if (shut_) return;
  // A running interval began before this buffer existed, so it says nothing about the client.
  if (std::exchange(watches_stall_, true)) return excuse_stall();
  moved_bytes_ = 0;
  stall_check_.expires_after(stall_interval);
  stall_check_.async_wait([this, self = shared_from_this()](const boost::system::error_code&) {
    watches_stall_ = false;
    // Linux reports a socket as writable only once a third of its buffer is free.
    if (!shut_ && writing_ && shared_->unsent_full()) send_now();
    if (shut_) return;
    const bool receiving = reservation_ == Reservation::granted;
    const bool stalled = moved_bytes_ < least_progress_bytes;
    const bool held_by_host =
        awaits_worker_ || (waits_for_room_ && !writing_ && !broker_order_.blocks());
    if (stalled && receiving && !held_by_host && shared_->frame_budget.has_waiters()) {
      evict("the client stalled in a request while others wait for limits.in_flight_bytes");
    } else if (stalled && writing_ && unsent_bytes_ != 0 && shared_->unsent_full()) {
      evict("the client's responses stalled while others wait for limits.in_flight_bytes");
    } else if (receiving || unsent_bytes_ != 0) {
      watch_for_stall();
    }
  });
}

void Connection::evict(std::string_view why) {
  shared_->parts.observer->closed_by_limit(identity_.client_host, why);
  shut();
}

}  // namespace muster::host
