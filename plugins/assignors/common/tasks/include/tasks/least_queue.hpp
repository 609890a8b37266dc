// Who has least comes first. Among equals the order is that of java.util.PriorityQueue, so that
// the outcome is Kafka's. Each run of an assignor owns its queues; any thread.
#pragma once

#include <cstdint>
#include <span>

namespace muster::tasks {

template <typename Key>
struct Queued {
  Key key;
  std::uint32_t who;
};

// A binary heap in room that its owner keeps.
template <typename Key>
class LeastQueue {
 public:
  LeastQueue(std::span<Queued<Key>> room, std::uint32_t size) : heap_(room.data()), size_(size) {}

  bool empty() const { return size_ == 0; }
  std::uint32_t size() const { return size_; }

  void push(Queued<Key> entry) {
    std::uint32_t at = size_++;
    while (at > 0) {
      const std::uint32_t parent = (at - 1) / 2;
      if (!(entry.key < heap_[parent].key)) break;
      heap_[at] = heap_[parent];
      at = parent;
    }
    heap_[at] = entry;
  }

  Queued<Key> pop() {
    const Queued<Key> least = heap_[0];
    const Queued<Key> moved = heap_[--size_];
    std::uint32_t at = 0;
    for (std::uint32_t child = 1; child < size_; child = 2 * at + 1) {
      if (child + 1 < size_ && heap_[child + 1].key < heap_[child].key) ++child;
      if (!(heap_[child].key < moved.key)) break;
      heap_[at] = heap_[child];
      at = child;
    }
    heap_[at] = moved;
    return least;
  }

 private:
  Queued<Key>* heap_;
  std::uint32_t size_;
};

}  // namespace muster::tasks
