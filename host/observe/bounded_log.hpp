// A plugin's log service that passes on a bounded amount of text. Each level has its own allowance,
// so that chatter cannot hide an error. Any thread.
#pragma once

#include <muster/abi/host.h>
#include <base/muting.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <utility>

namespace muster::host {

class BoundedLog {
 public:
  static constexpr std::size_t max_lines = 1000;
  static constexpr std::size_t max_bytes = 1 << 20;
  static constexpr std::int64_t interval_ms = 60'000;

  // `log` must outlive this.
  BoundedLog(const muster_log_v1* log, std::function<std::int64_t()> monotonic_ms)
      : log_(log), monotonic_ms_(std::move(monotonic_ms)) {}

  [[nodiscard]] const muster_log_v1* service() const { return &table_; }

 private:
  struct Allowance {
    std::int64_t end_ms = INT64_MIN;
    std::size_t lines = 0;
    std::size_t bytes = 0;
    std::uint64_t dropped = 0;
  };

  void write(std::int32_t level, muster_str message) {
    if (base::is_plugin_muted || log_->enabled(log_->self, level) == 0) return;
    const bool is_known = level >= MUSTER_LOG_DEBUG && level <= MUSTER_LOG_ERROR;
    const std::int32_t counted_as = is_known ? level : MUSTER_LOG_ERROR;
    const std::lock_guard lock(mutex_);
    Allowance& used = used_.at(static_cast<std::size_t>(counted_as - MUSTER_LOG_DEBUG));
    if (const std::int64_t now_ms = monotonic_ms_(); now_ms >= used.end_ms) {
      if (used.dropped != 0) say(level, "dropped " + std::to_string(used.dropped) + " log lines");
      used = {now_ms + interval_ms};
    }
    if (used.lines < max_lines && message.size <= max_bytes - used.bytes) {
      ++used.lines;
      used.bytes += message.size;
      log_->write(log_->self, level, message);
    } else if (used.dropped++ == 0) {
      say(level, "dropping log lines of this level, which has a limit of " +
                     std::to_string(max_lines) + " lines and " + std::to_string(max_bytes >> 20) +
                     " MiB in " + std::to_string(interval_ms / 1000) + " s");
    }
  }
  void say(std::int32_t level, const std::string& text) const {
    log_->write(log_->self, level, {text.data(), text.size()});
  }

  const muster_log_v1* log_;
  std::function<std::int64_t()> monotonic_ms_;
  std::mutex mutex_;  // guards `used_`
  std::array<Allowance, MUSTER_LOG_ERROR - MUSTER_LOG_DEBUG + 1> used_{};
  muster_log_v1 table_{sizeof(muster_log_v1), this,
                       [](void* self, std::int32_t level, muster_str message) {
                         static_cast<BoundedLog*>(self)->write(level, message);
                       },
                       [](void* self, std::int32_t level) {
                         const muster_log_v1* log = static_cast<BoundedLog*>(self)->log_;
                         return log->enabled(log->self, level);
                       }};
};

}  // namespace muster::host
