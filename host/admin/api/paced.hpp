// Limits the share of time that observation takes. A costly reading is reused for a time
// proportional to what it cost, and a cheap one is taken anew each time.
#pragma once

#include "admin/inspect/failure.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace muster::host {

// Tells when repeated work is due again. One thread at a time.
class Pace {
 public:
  using Clock = std::chrono::steady_clock;

  struct Limits {
    // Over time, the work takes at most one part in this many.
    int one_in = 50;
    // After a rest, this much work causes no wait. It keeps small deployments current.
    Clock::duration burst = std::chrono::milliseconds(40);
    Clock::duration longest_wait = std::chrono::seconds(30);
  };

  // Elapsed time includes the wait for a busy machine, which must not make a small deployment's
  // readings stale. So work on `items` groups, members or partitions counts only up to this.
  [[nodiscard]] static Clock::duration capped(Clock::duration elapsed, std::size_t items) {
    constexpr std::chrono::microseconds per_item{20};
    return std::min<Clock::duration>(elapsed, per_item * static_cast<std::int64_t>(items));
  }

  Pace() = default;
  explicit Pace(Limits limits) : limits_(limits) {}

  [[nodiscard]] Clock::time_point due() const { return due_; }
  [[nodiscard]] bool is_due(Clock::time_point now = Clock::now()) const { return now >= due_; }
  void charge(Clock::duration cost, Clock::time_point now = Clock::now()) {
    const auto from = std::max(due_, now - limits_.burst * limits_.one_in);
    due_ = std::min(from + cost * limits_.one_in, now + limits_.longest_wait);
  }

 private:
  Limits limits_;
  Clock::time_point due_ = Clock::time_point::min();
};

// One reading. Threads: [any].
template <class Value>
class Paced {
 public:
  using Shared = Outcome<std::shared_ptr<const Value>>;

  Paced() = default;
  explicit Paced(Pace::Limits limits) : pace_(limits) {}

  // Returns the last reading, or calls `read`, which returns an Outcome<Value>, if one is due.
  // Callers that arrive meanwhile wait and share its result. A failure is not reused after that.
  // If the value has a method `items()`, its cost is limited as by Pace::capped.
  template <class Read>
  [[nodiscard]] Shared get(Read&& read) {
    const std::uint64_t readings_on_arrival = readings_;
    const std::lock_guard lock(mutex_);
    const bool is_usable = readings_ != readings_on_arrival || (last_ && !pace_.is_due());
    if (!is_outdated_.exchange(false) && is_usable) return last_;
    const auto started = Pace::Clock::now();
    Outcome<Value> value = std::forward<Read>(read)();
    if (value) {
      auto cost = Pace::Clock::now() - started;
      if constexpr (requires { value->items(); }) cost = Pace::capped(cost, value->items());
      pace_.charge(cost);
      last_ = std::make_shared<const Value>(std::move(*value));
    } else {
      last_ = std::unexpected(std::move(value.error()));
    }
    ++readings_;
    return last_;
  }

  // Makes the next `get` read again, for example after a change. It does not block.
  void forget() { is_outdated_ = true; }

 private:
  std::mutex mutex_;  // guards pace_ and last_, and is held during a reading
  Pace pace_;
  Shared last_ = std::unexpected(Failure{});
  std::atomic<std::uint64_t> readings_{0};
  std::atomic<bool> is_outdated_{false};
};

// A reading for each of the keys that were used last. Threads: [any].
template <class Value>
class PacedByKey {
 public:
  explicit PacedByKey(std::size_t most_keys, Pace::Limits limits = {})
      : most_keys_(most_keys), limits_(limits) {}

  // As Paced::get. A reading of one key does not hold up the others.
  template <class Read>
  [[nodiscard]] typename Paced<Value>::Shared get(std::string_view key, Read&& read) {
    return entry(key)->get(std::forward<Read>(read));
  }
  void forget(std::string_view key) { entry(key)->forget(); }

 private:
  using Entry = std::pair<std::string, std::shared_ptr<Paced<Value>>>;

  std::shared_ptr<Paced<Value>> entry(std::string_view key) {
    const std::lock_guard lock(mutex_);
    if (const auto at = std::ranges::find(entries_, key, &Entry::first); at != entries_.end()) {
      entries_.splice(entries_.begin(), entries_, at);
    } else {
      if (!entries_.empty() && entries_.size() >= most_keys_) entries_.pop_back();
      entries_.emplace_front(key, std::make_shared<Paced<Value>>(limits_));
    }
    return entries_.front().second;
  }

  const std::size_t most_keys_;
  const Pace::Limits limits_;
  std::mutex mutex_;          // guards entries_
  std::list<Entry> entries_;  // the most recently used comes first
};

}  // namespace muster::host
