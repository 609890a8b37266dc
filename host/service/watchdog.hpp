// Notices plugin callbacks that must not block and do not return.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <mutex>
#include <string>
#include <thread>

#include "observe/log.hpp"

namespace muster::host {

// Samples the running callbacks on a thread of its own. Destroy it before the plugins.
class Watchdog {
 public:
  Watchdog(Log& log, std::uint32_t deadline_ms);

  // [any] Fails while a callback is past the deadline.
  [[nodiscard]] std::expected<void, std::string> check() const;

 private:
  void sample();

  Log& log_;
  const std::uint32_t deadline_ms_;
  std::map<std::uint64_t, std::uint64_t> sightings_;  // By call id.
  mutable std::mutex mutex_;                          // Guards problem_.
  std::string problem_;
  std::jthread thread_;
};

}  // namespace muster::host
