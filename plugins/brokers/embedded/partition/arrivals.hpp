// Who wants to know when a partition gets more bytes. Each partition has its own list and lock, so
// that busy partitions do not meet here. Any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <set>
#include <vector>

namespace muster::embedded {

// What became readable in a partition: one batch, or all that a sync has confirmed.
struct Arrival {
  // What it means to a reader with the isolation level read_committed.
  enum class Stable {
    none,     // it is behind an open transaction, or opens one
    these,    // no transaction is open
    earlier,  // an unknown size is released, as by the marker of the oldest transaction
  };

  std::int64_t bytes = 0;
  Stable stable = Stable::these;
};

// Somebody who waits for bytes of several partitions; `slot` is its own number for one of them.
class Waiting {
 public:
  virtual ~Waiting() = default;
  // Called under the partition's list lock: counts, and says whether the sum may be enough now.
  virtual bool arrived(std::size_t slot, const Arrival& arrival) = 0;
  // Called without any lock of the partition.
  virtual void attempt() = 0;
};

// The waits that appends may have satisfied. As in Kafka, a request wakes them after its last
// append, so that one fetch response has the records of all its partitions.
using Wakeups = std::set<std::shared_ptr<Waiting>>;

// The fetches respond on this thread, so the caller must hold no lock of a partition.
void wake(const Wakeups& wakeups);

class Arrivals {
 public:
  void add(std::shared_ptr<Waiting> waiting, std::size_t slot);
  void remove(const Waiting& waiting);
  Wakeups announce(const Arrival& arrival);
  // The partition will get no more: all of them look again.
  void announce_end();

 private:
  struct Entry {
    std::shared_ptr<Waiting> waiting;
    std::size_t slot;
  };

  std::mutex mutex_;
  std::vector<Entry> entries_;
};

}  // namespace muster::embedded
