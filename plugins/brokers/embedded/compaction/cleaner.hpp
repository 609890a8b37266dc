// The log cleaner: one thread that compacts the partitions of topics with cleanup.policy=compact.
//
// Each round asks every such partition's CompactionSchedule whether a pass is due, and runs one
// pass for each of those, dirtiest first. Rounds follow each other until none is due. A partition
// whose pass fails is reported and retried later, while the others go on.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include <muster/sdk/host.hpp>

#include "compaction/schedule.hpp"
#include "settings.hpp"
#include "topics/topic_registry.hpp"

namespace muster::embedded {

class Cleaner {
 public:
  // `topics` must outlive the cleaner. Destroying the cleaner interrupts a running pass.
  Cleaner(const sdk::Host& host, TopicRegistry& topics, const CleanerSettings& settings);

 private:
  struct LogState {
    CompactionSchedule schedule;
    std::string failure;  // empty unless the last attempt failed
    std::int64_t retry_delay_ms = 0;
    std::int64_t retry_at_ms = 0;  // on the monotonic clock
  };
  struct Target {
    const Topic& topic;
    std::int32_t index;
    Partition& partition;
    LogState& state;
  };

  void work(const std::stop_token& stop);
  // Returns whether a pass completed.
  bool round(const std::stop_token& stop);
  std::optional<DuePass> check(const Target& target);
  bool clean(const Target& target, const DuePass& pass, const std::stop_token& stop);
  // Whether the partition still exists, with the configs for which the pass was planned.
  [[nodiscard]] bool is_current(const Target& target) const;
  void throttle(std::int64_t bytes, const std::stop_token& stop);
  void fail(const Target& target, const std::string& cause);
  void count_uncleanable();

  const sdk::Host host_;
  TopicRegistry& topics_;
  const CleanerSettings settings_;
  const sdk::Metric passes_, seconds_, io_bytes_, removed_records_, failures_, uncleanable_;
  std::int64_t uncleanable_count_ = 0;
  std::map<protocol::Uuid, std::vector<LogState>> logs_;  // by topic id and partition
  double io_paid_until_ms_ = 0;                           // on the monotonic clock
  std::jthread thread_;                                   // uses all of the above
};

}  // namespace muster::embedded
