// What the commands for many groups share: they work on several at once, and show their progress.
#pragma once

#include <cstddef>
#include <functional>
#include <iosfwd>
#include <mutex>
#include <string>
#include <thread>

namespace muster::host {

class Client;

// Prints lines such as "120 of 400 groups checked", but none for work that ends within two seconds.
// It writes from a thread of its own, so nothing else may use the stream while it lives.
class ProgressLines {
 public:
  // Prints nothing if `out` is null or there are fewer than two groups.
  ProgressLines(std::ostream* out, std::string participle, std::size_t total);

  // [any] Counts one more group as done.
  void advance();

 private:
  void print_until(const std::stop_token& stop, std::ostream& out);

  const std::string participle_;
  const std::size_t total_;
  std::mutex mutex_;  // guards done_
  std::size_t done_ = 0;
  std::jthread printer_;
};

// Calls `work` once for each index below `count`, and advances `progress` after each. If that takes
// more than a moment, a few more threads take part, each with a client of its own.
void work_together(Client& client, std::size_t count, ProgressLines& progress,
                   const std::function<void(Client&, std::size_t)>& work);

}  // namespace muster::host
