#include "service/watchdog.hpp"

#include <base/threads.hpp>

#include "runtime/plugin_call.hpp"

namespace muster::host {
namespace {

// Counting samples keeps the clock off the request path, and a paused process raises no alarm.
constexpr std::uint32_t samples_per_deadline = 10;

}  // namespace

Watchdog::Watchdog(Log& log, std::uint32_t deadline_ms)
    : log_(log),
      deadline_ms_(deadline_ms),
      thread_(base::start_periodic_thread(deadline_ms / samples_per_deadline,
                                          [this](const auto&) { sample(); })) {}

std::expected<void, std::string> Watchdog::check() const {
  const std::lock_guard lock(mutex_);
  if (problem_.empty()) return {};
  return std::unexpected(problem_);
}

void Watchdog::sample() {
  const std::lock_guard lock(mutex_);
  std::map<std::uint64_t, std::uint64_t> sightings;
  std::string found;
  for (const auto& [id, at] : sample_plugin_calls()) {
    const std::uint64_t before = sightings_[id];
    sightings[id] = before + 1;
    if (before < samples_per_deadline) continue;
    found = std::string("plugin '") + at.plugin + "' has not returned from " + at.callback +
            " within host.callback_deadline_ms=" + std::to_string(deadline_ms_);
    if (before == samples_per_deadline) {
      log_.error("host", "a plugin callback hangs",
                 {{"plugin", at.plugin}, {"callback", at.callback}, {"deadline_ms", deadline_ms_}});
    }
  }
  if (found.empty() && !problem_.empty()) log_.info("host", "all plugin callbacks have returned");
  sightings_ = std::move(sightings);
  problem_ = std::move(found);
}

}  // namespace muster::host
