// Exports a shared store's state at intervals, and keeps a bounded number of the files. Several
// hosts may share the directory: each goes by the newest file that it finds there. See
// docs/backup.md.
#pragma once

#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "plugins/registry.hpp"
#include "runtime/ports.hpp"

#include <expected>
#include <filesystem>
#include <functional>
#include <thread>

namespace muster::host::state {

// Fails if the configuration's backups cannot be made.
[[nodiscard]] std::expected<void, std::string> check_backups(const HostConfig& config,
                                                             const Registry& registry);

// It works on a thread of its own. Destruction waits until the current shard has been read.
class Backups {
 public:
  struct Parts {
    const HostConfig& config;
    const Composition& composition;
    Log& log;
    Metrics& metrics;
    Clock& clock;
    // [any] The store of a shard that nobody serves may lack what its owner has in memory.
    std::function<bool()> is_settled;
  };

  explicit Backups(Parts parts);

 private:
  void run_if_due(const std::stop_token& stop);
  std::expected<void, std::string> back_up(const std::stop_token& stop);
  // The deployment's files whose names end with `suffix`, oldest first.
  [[nodiscard]] std::vector<std::filesystem::path> files(std::string_view suffix) const;
  void prune(const std::filesystem::path& newest) const;

  const Parts parts_;
  const std::string prefix_;
  Gauge& last_complete_;
  Counter& failures_;
  std::int64_t due_ms_ = 0;  // on the monotonic clock
  std::jthread thread_;
};

}  // namespace muster::host::state
