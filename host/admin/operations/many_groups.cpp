#include "admin/operations/many_groups.hpp"

#include "admin/operations/client.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <future>
#include <ostream>
#include <vector>

namespace muster::host {

ProgressLines::ProgressLines(std::ostream* out, std::string participle, std::size_t total)
    : participle_(std::move(participle)), total_(total) {
  if (out == nullptr || total < 2) return;
  printer_ = std::jthread([this, out](const std::stop_token& stop) { print_until(stop, *out); });
}

void ProgressLines::advance() {
  const std::lock_guard lock(mutex_);
  ++done_;
}

void ProgressLines::print_until(const std::stop_token& stop, std::ostream& out) {
  constexpr std::chrono::seconds interval{2};
  std::condition_variable_any stopped;
  std::optional<std::size_t> printed;
  for (;;) {
    std::unique_lock lock(mutex_);
    stopped.wait_for(lock, stop, interval, [] { return false; });
    if (stop.stop_requested()) return;
    const std::size_t done = done_;
    lock.unlock();
    if (std::exchange(printed, done) != done)
      out << done << " of " << total_ << " groups " << participle_ << "\n" << std::flush;
  }
}

void work_together(Client& client, std::size_t count, ProgressLines& progress,
                   const std::function<void(Client&, std::size_t)>& work) {
  // Each may keep one of the host's workers busy with an assignor, and real rebalances need some.
  constexpr std::size_t most_threads = 4;
  // Short work is not worth further connections and logins.
  constexpr std::chrono::milliseconds moment{200};
  std::atomic<std::size_t> next{0};
  const auto take_part = [&](Client& own) {
    for (std::size_t index = next++; index < count; index = next++) {
      work(own, index);
      progress.advance();
    }
  };
  const auto another_client = client.factory();
  std::vector<std::future<void>> others;
  std::promise<void> all_taken;  // An exception destroys it before it waits for `others`.
  const std::shared_future<void> taken = all_taken.get_future();
  for (std::size_t thread = 1; thread < std::min(count, most_threads); ++thread) {
    others.push_back(std::async(std::launch::async, [&, taken] {
      if (taken.wait_for(moment) == std::future_status::ready || next >= count) return;
      if (auto own = another_client()) take_part(*own);
    }));
  }
  take_part(client);
  all_taken.set_value();
  for (std::future<void>& other : others) other.get();
}

}  // namespace muster::host
