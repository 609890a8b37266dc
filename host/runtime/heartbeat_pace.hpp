// Chooses heartbeat intervals from the number of members, from recent delays, and from which groups
// have just changed. See docs/decisions/hand-over.md.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "runtime/group_directory.hpp"

namespace muster::host {

// What the shards have in common. Any thread.
class HeartbeatPace {
 public:
  static constexpr std::int64_t heartbeats_per_second = 20'000;
  // Groups share this many more for `changed_for_ms` after a change.
  static constexpr std::int64_t extra_per_second = heartbeats_per_second / 5;
  static constexpr std::int64_t changed_for_ms = 60'000;
  // A delay counts for one to two such periods, which is more than the time between two commits.
  static constexpr std::int64_t delay_period_ms = 6000;

  // Something that responses wait for has taken this long.
  void note_delay(std::int64_t now_ms, std::int64_t delay_ms);
  // Counts the members of a shard that has loaded, before their first heartbeats.
  void expect_members(std::int64_t now_ms, std::int64_t count);
  // The shortest interval that the host can bear for all members.
  std::int64_t floor_ms(std::int64_t now_ms);

 private:
  friend class PaceCount;
  friend class ShardPace;

  // One group's part of the extra heartbeats.
  struct Allowance {
    std::atomic<double> per_second{0};
    std::atomic<double> spent{0};  // in this window; infinite if the group wanted more
    // The mutex guards these.
    std::int64_t changed_ms = 0;
    bool is_listed = false;
  };

  void note_change(std::int64_t changed_ms, const std::shared_ptr<Allowance>& allowance);
  // These require the mutex.
  void advance(std::int64_t now_ms);
  void drop_old_allowances(std::int64_t now_ms);
  void divide_extra(std::int64_t now_ms, std::int64_t elapsed_ms);
  void publish();

  // Every heartbeat reads these, and they change only under the mutex.
  std::atomic<std::int64_t> window_start_ms_{0};
  std::atomic<std::int64_t> for_members_ms_{0};
  std::atomic<std::int64_t> for_delay_ms_{0};

  alignas(64) std::atomic<std::int64_t> given_ms_{0};  // the sum of this window's intervals
  std::mutex mutex_;                                   // guards what follows
  std::int64_t members_ = 0;
  std::int64_t delay_start_ms_ = 0;
  std::int64_t delay_ms_ = 0;
  std::int64_t earlier_delay_ms_ = 0;
  std::vector<std::shared_ptr<Allowance>> allowances_;
  double spare_per_second_ = extra_per_second;  // what no allowance has
};

// Adds up the intervals that were given, and passes the sum on a few times a second. Not
// thread-safe.
class PaceCount {
 public:
  void add(HeartbeatPace& host, std::int64_t now_ms, std::int64_t interval_ms);

 private:
  std::int64_t given_ms_ = 0;
  std::int64_t report_at_ms_ = 0;
};

// The member would get the same interval for `holds_ms`, unless the floor or its group changes.
struct PacedInterval {
  std::uint32_t ms = 0;
  std::uint32_t holds_ms = UINT32_MAX;
  std::int64_t floor_ms = 0;
};

// One shard's use of the pace, which it writes to only a few times a second. In the shard's turn.
class ShardPace {
 public:
  struct Member {
    std::string_view group;
    bool bears_short_interval = true;
  };

  explicit ShardPace(HeartbeatPace& host) : host_(host) {}

  void changed(std::int64_t now_ms, std::string_view group);
  // Counts one heartbeat.
  std::uint32_t interval_ms(std::int64_t now_ms, const Member& member, std::uint32_t shortest_ms,
                            std::uint32_t longest_ms);
  [[nodiscard]] const PacedInterval& last() const { return last_; }

 private:
  struct ChangedGroup {
    std::int64_t changed_ms = 0;
    std::int64_t reported_ms = 0;  // the last change that the host knows of
    // Null until a member asks for an interval, which no classic one does.
    std::shared_ptr<HeartbeatPace::Allowance> allowance;
    double owed = 0;  // the extra heartbeats that the allowance had yet to cover at `owed_at_ms`
    std::int64_t owed_at_ms = 0;
  };

  std::int64_t shorten(ChangedGroup& group, std::int64_t now_ms, std::int64_t least_ms,
                       std::int64_t usual_ms);
  void forget_old_changes(std::int64_t now_ms);

  HeartbeatPace& host_;
  PaceCount count_;
  PacedInterval last_;
  std::int64_t forget_at_ms_ = 0;
  std::unordered_map<std::string, ChangedGroup, TextHash, std::equal_to<>> changed_;
};

}  // namespace muster::host
