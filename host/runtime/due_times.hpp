// Keyed deadlines, kept lazily: a renewal changes a number, not the heap. One shard's; not
// thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <base/hash_index.hpp>

namespace muster::host {

inline constexpr std::int64_t no_deadline = std::numeric_limits<std::int64_t>::max();

class DueTimes {
 public:
  void arm(std::string_view key, std::int64_t at) {
    const std::uint32_t hash = base::hash_of(key);
    if (Entry* const entry = find(key, hash)) return set(*entry, at);
    if (at == no_deadline) return;
    heap_.push_back({at, ++order_, Entry::make(key, at)});
    Entry* const added = heap_.back().entry.get();
    sift_up(heap_.size() - 1);
    index_.insert(hash, added);
  }

  void cancel(std::string_view key) { arm(key, no_deadline); }

  std::int64_t deadline_of(std::string_view key) const {
    const Entry* const entry = find(key, base::hash_of(key));
    return entry == nullptr ? no_deadline : entry->deadline;
  }

  bool armed(std::string_view key) const { return deadline_of(key) != no_deadline; }

  void clear() {
    index_ = {};
    heap_.clear();
  }

  // The time at which `pop_due` may have something: never later than the earliest deadline.
  std::int64_t next() const { return heap_.empty() ? no_deadline : heap_.front().at; }

  // One key that is due, forgotten by this call; empty: nothing is due.
  // A key may have been renewed elsewhere, so renewed(key, deadline) returns its true deadline.
  std::optional<std::string> pop_due(std::int64_t now, const auto& renewed) {
    std::optional<std::string> due;
    while (!due && !heap_.empty() && heap_.front().at <= now) {
      Slot& top = heap_.front();
      Entry& entry = *top.entry;
      entry.deadline = renewed(entry.key(), entry.deadline);
      if (entry.deadline <= now) due.emplace(entry.key());
      if (due || entry.deadline == no_deadline) {
        index_.erase(base::hash_of(entry.key()), &entry);
        std::swap(top, heap_.back());
        heap_.pop_back();
      } else {
        top.at = entry.deadline;
        top.order = ++order_;
      }
      if (!heap_.empty()) sift_top_down();
    }
    return due;
  }
  std::optional<std::string> pop_due(std::int64_t now) {
    return pop_due(now, [](std::string_view, std::int64_t deadline) { return deadline; });
  }

  std::size_t size() const { return heap_.size(); }

  // Moves every deadline: the process was stopped for that long.
  void push_back(std::int64_t by) {
    for (Slot& slot : heap_) {
      slot.at += by;  // by the same time: it stays a heap
      if (slot.entry->deadline != no_deadline) slot.entry->deadline += by;
    }
  }

  // Adds `by`, which may be negative, to every deadline from `from` on.
  void shift(std::int64_t from, std::int64_t by) {
    // A slot that rises displaces only slots that were visited.
    for (const Slot& slot : heap_) {
      Entry& entry = *slot.entry;
      if (entry.deadline != no_deadline && entry.deadline >= from) set(entry, entry.deadline + by);
    }
  }

 private:
  // The bytes of the key follow it in the same allocation.
  struct Entry {
    struct Free {
      void operator()(Entry* entry) const { ::operator delete(entry); }
    };
    using Owner = std::unique_ptr<Entry, Free>;

    static Owner make(std::string_view key, std::int64_t at) {
      auto* const bytes = static_cast<char*>(::operator new(sizeof(Entry) + key.size()));
      key.copy(bytes + sizeof(Entry), key.size());
      return Owner(new (bytes) Entry{at, 0, static_cast<std::uint32_t>(key.size())});
    }
    std::string_view key() const { return {reinterpret_cast<const char*>(this + 1), key_size}; }

    std::int64_t deadline;
    std::uint32_t slot;  // its place in the heap
    std::uint32_t key_size;
  };
  struct Slot {
    std::int64_t at;      // never later than the entry's deadline
    std::uint64_t order;  // equal times fire in arming order: simulation needs one order
    Entry::Owner entry;

    bool precedes(const Slot& other) const {
      return at != other.at ? at < other.at : order < other.order;
    }
  };

  Entry* find(std::string_view key, std::uint32_t hash) const {
    return index_.find(hash, [key](const Entry* entry) { return entry->key() == key; });
  }

  void set(Entry& entry, std::int64_t at) {
    if (at >= std::exchange(entry.deadline, at) || at >= heap_[entry.slot].at) return;
    heap_[entry.slot].at = at;
    heap_[entry.slot].order = ++order_;
    sift_up(entry.slot);
  }

  void put(std::size_t place, Slot slot) {
    slot.entry->slot = static_cast<std::uint32_t>(place);
    heap_[place] = std::move(slot);
  }

  void sift_up(std::size_t place) {
    Slot rising = std::move(heap_[place]);
    for (; place > 0 && rising.precedes(heap_[(place - 1) / 2]); place = (place - 1) / 2) {
      put(place, std::move(heap_[(place - 1) / 2]));
    }
    put(place, std::move(rising));
  }

  void sift_top_down() {
    Slot sinking = std::move(heap_.front());
    std::size_t place = 0;
    for (std::size_t child = 1; child < heap_.size(); child = 2 * place + 1) {
      if (child + 1 < heap_.size() && heap_[child + 1].precedes(heap_[child])) ++child;
      if (sinking.precedes(heap_[child])) break;
      put(std::exchange(place, child), std::move(heap_[child]));
    }
    put(place, std::move(sinking));
  }

  std::deque<Slot> heap_;  // one slot for each entry; unlike a vector, it has no spare half
  base::HashIndex<Entry*> index_;
  std::uint64_t order_ = 0;
};

}  // namespace muster::host
