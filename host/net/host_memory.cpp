#include "net/host_memory.hpp"

#include <cassert>
#include <utility>

namespace muster::host {

bool FrameBudget::admit(std::uint64_t connection, std::uint64_t bytes) {
  assert(!granted_.contains(connection));
  const std::uint64_t limit = bytes <= ordinary_frame_bytes ? limit_ : limit_ / 4 * 3;
  if (within_limit_bytes_ + bytes <= limit) {
    within_limit_bytes_ += bytes;
  } else if (!outside_limit_) {
    outside_limit_ = connection;
  } else {
    return false;
  }
  granted_.emplace(connection, bytes);
  return true;
}

bool FrameBudget::reserve(std::uint64_t connection, std::uint64_t bytes,
                          std::function<void()> admitted) {
  const std::lock_guard lock(mutex_);
  if (admit(connection, bytes)) return true;
  waiters_.push_back({connection, bytes, std::move(admitted)});
  return false;
}

void FrameBudget::release(std::uint64_t connection) {
  std::list<Waiter> ready;
  {
    const std::lock_guard lock(mutex_);
    const auto grant = granted_.extract(connection);
    if (grant.empty()) {
      waiters_.remove_if([&](const Waiter& waiter) { return waiter.connection == connection; });
      return;
    }
    if (outside_limit_ == connection) {
      outside_limit_.reset();
    } else {
      within_limit_bytes_ -= grant.mapped();
    }
    for (auto next = waiters_.begin(); next != waiters_.end();) {
      const auto waiter = next++;
      if (admit(waiter->connection, waiter->bytes)) ready.splice(ready.end(), waiters_, waiter);
    }
  }
  for (const Waiter& waiter : ready) waiter.admitted();
}

bool FrameBudget::has_waiters() const {
  const std::lock_guard lock(mutex_);
  return !waiters_.empty();
}

std::uint64_t FrameBudget::bytes() const {
  const std::lock_guard lock(mutex_);
  return within_limit_bytes_ + (outside_limit_ ? granted_.at(*outside_limit_) : 0);
}

void InFlight::remove(std::uint64_t bytes) {
  bytes_.fetch_sub(bytes);
  if (!anyone_waits_.load() || !has_room()) return;
  std::vector<std::function<void()>> resumed;
  {
    const std::lock_guard lock(mutex_);
    resumed.swap(waiting_);
    anyone_waits_ = false;
  }
  for (const auto& resume : resumed) resume();
}

void InFlight::when_room(std::function<void()> resume) {
  {
    const std::lock_guard lock(mutex_);
    waiting_.push_back(resume);
    anyone_waits_ = true;
  }
  // What was removed between the caller's look and now must not be missed.
  remove(0);
}

}  // namespace muster::host
