// See arrivals.hpp.
#include "arrivals.hpp"

#include <utility>

namespace muster::embedded {

void wake(const Wakeups& wakeups) {
  for (const auto& waiting : wakeups) waiting->attempt();
}

void Arrivals::add(std::shared_ptr<Waiting> waiting, std::size_t slot) {
  const std::lock_guard lock(mutex_);
  entries_.push_back({std::move(waiting), slot});
}

void Arrivals::remove(const Waiting& waiting) {
  const std::lock_guard lock(mutex_);
  std::erase_if(entries_, [&](const Entry& entry) { return entry.waiting.get() == &waiting; });
}

Wakeups Arrivals::announce(const Arrival& arrival) {
  Wakeups ready;
  const std::lock_guard lock(mutex_);
  for (const Entry& entry : entries_) {
    if (entry.waiting->arrived(entry.slot, arrival)) ready.insert(entry.waiting);
  }
  return ready;
}

void Arrivals::announce_end() {
  Wakeups all;
  {
    const std::lock_guard lock(mutex_);
    for (const Entry& entry : entries_) all.insert(entry.waiting);
  }
  wake(all);
}

}  // namespace muster::embedded
