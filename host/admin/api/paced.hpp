// A costly reading is reused for a time proportional to what it cost, and a cheap one is taken anew
// each time.
#pragma once

#include "admin/operations/failure.hpp"
#include "service/pace.hpp"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace muster::host {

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
