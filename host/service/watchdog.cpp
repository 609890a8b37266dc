#include "service/watchdog.hpp"

#include <chrono>
#include <condition_variable>

#include "runtime/plugin_call.hpp"

namespace muster::host {
namespace {

// Counting samples keeps the clock off the request path, and a paused process raises no alarm.
constexpr std::uint32_t samples_per_deadline = 10;

}  // namespace

Watchdog::Watchdog(Log& log, std::uint32_t deadline_ms)
    : log_(log),
      deadline_ms_(deadline_ms),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

std::string Watchdog::problem() const {
  const std::lock_guard lock(mutex_);
  return problem_;
}

void Watchdog::run(const std::stop_token& stop) {
  const std::chrono::milliseconds interval(deadline_ms_ / samples_per_deadline);
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex_);
  while (!stopped.wait_for(lock, stop, interval, [&] { return stop.stop_requested(); })) sample();
}

void Watchdog::sample() {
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
