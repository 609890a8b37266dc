// Logs the members that a group removes although they have not left, and remembers those that may
// still be reading. The host logs the responses that fence a member. Any thread.
#pragma once

#include <base/log_throttle.hpp>
#include <muster/sdk/host.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::groups {

struct Expulsion {
  std::string_view group;
  std::string_view member;
  std::int32_t member_epoch;  // Both are the generation in a classic group.
  std::int32_t group_epoch;
  std::string_view cause;
};

// A member that had partitions when it was removed. No decision depends on it.
struct RemovedReader {
  std::string group, id, instance_id, client_id, client_host, cause;
  std::map<std::string, std::vector<std::int32_t>> partitions;  // by topic
  std::int64_t at_ms = 0;                                       // monotonic
};

class ExpulsionLog {
 public:
  void add(const sdk::Host& host, const Expulsion& one) const {
    host.log(throttle_.allows(host.monotonic_us() / 1000) ? MUSTER_LOG_INFO : MUSTER_LOG_DEBUG,
             "group ", one.group, ": member ", one.member, " is removed: ", one.cause,
             " epoch=", one.member_epoch, " group_epoch=", one.group_epoch);
  }

  void remember(RemovedReader reader) const {
    const std::lock_guard lock(mutex_);
    while (!readers_.empty() && (readers_.size() >= most_remembered ||
                                 reader.at_ms - readers_.front().at_ms > remembered_ms)) {
      readers_.pop_front();
    }
    readers_.push_back(std::move(reader));
  }
  [[nodiscard]] std::vector<RemovedReader> readers_of(std::string_view group,
                                                      std::int64_t monotonic_ms) const {
    const std::lock_guard lock(mutex_);
    std::vector<RemovedReader> out;
    for (const RemovedReader& one : readers_) {
      if (one.group == group && monotonic_ms - one.at_ms <= remembered_ms) out.push_back(one);
    }
    return out;
  }

 private:
  static constexpr std::size_t most_remembered = 1000;
  // Java's default max.poll.interval.ms, within which a member finishes what it has polled.
  static constexpr std::int64_t remembered_ms = 300'000;

  mutable std::mutex mutex_;                   // guards readers_
  mutable std::deque<RemovedReader> readers_;  // the oldest first
  mutable base::LogThrottle throttle_;
};

}  // namespace muster::groups
