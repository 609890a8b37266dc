// `muster group rebalance --watch`. Runs on the main thread.
#pragma once

#include "admin/operations/swap_watch.hpp"
#include "cli/remote_scope.hpp"

#include <optional>
#include <string>

namespace muster::host {

// As they were typed.
struct WatchFlags {
  std::optional<std::string> duration;
  std::string max_lag = "30s";
};

// A failure is a usage error. The result lacks the assignor.
[[nodiscard]] Outcome<WatchOptions> read_watch_flags(const WatchFlags& flags);

[[nodiscard]] ExitCode watch_swap_command(const RemoteScope& scope, const std::string& id,
                                          const WatchOptions& options, const Streams& streams);

}  // namespace muster::host
