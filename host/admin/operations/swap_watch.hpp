// Swaps a group's assignor, watches the group, and restores the former choice if it gets clearly
// worse. The host stores nothing of this. One thread.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace muster::host {

struct WatchOptions {
  std::string assignor;
  std::chrono::milliseconds duration{};
  std::chrono::milliseconds max_lag{};
};

struct WatchRow {
  bool is_swapped = false;
  std::int64_t elapsed_ms = 0;  // since the first sample, or since the swap
  std::optional<std::int64_t> lag_ms;
  std::size_t members = 0;
  std::size_t moves = 0;  // since the swap, and including its own
  std::size_t unread = 0;
};

struct WatchResult {
  enum class End : std::uint8_t {
    kept,
    restored,
    not_restored,  // It got worse, and the former choice could not be restored.
    superseded,    // by somebody else's change
    interrupted,
    lost,  // The group could not be read for too long.
  };

  End end = End::kept;
  std::string why;                      // With `kept`, a doubt that has remained.
  std::string config;                   // TYPE.assignor.name
  std::optional<std::string> former;    // its value before the swap
  std::optional<std::string> in_force;  // its last known value
  bool is_uncertain = false;            // A request to change it has got no response.
  std::optional<RebalanceReport> swap;
  std::optional<RebalanceReport> restoration;
  std::string warning;  // about the restoration
};

struct WatchCallbacks {
  std::function<Outcome<Client>()> connect;
  std::function<void(const WatchRow&)> on_row;  // after each sample
  std::function<void(const RebalanceReport&)> on_swap;
  std::function<void(const std::string&)> on_note;
};

// It fails only if it has changed nothing. The first SIGINT ends it with `interrupted`.
[[nodiscard]] Outcome<WatchResult> watch_swap(const std::string& id, const WatchOptions& options,
                                              const WatchCallbacks& callbacks);

}  // namespace muster::host
