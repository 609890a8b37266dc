// What `lag-aware` remembers from run to run. Amounts of work are in the units of diagnosis.hpp.
#pragma once

#include <loads/balancer.hpp>

#include <algorithm>
#include <cstdint>
#include <vector>

namespace muster::lag_aware {

// A member that was emptied because it stalled is later on trial, until it commits.
enum class Standing : std::uint8_t { sound, stalled, on_trial };

// The latest time in which a member has been busy and warm, without a pause.
struct CleanWindow {
  float seconds = 0;
  float doubt = 0;  // the seconds by which that may be off, since commits have no exact time
  float least_backlog = 0;

  // The part by which the speed in the window may be off.
  [[nodiscard]] double error() const { return std::min(doubt / (seconds + 1e-9), 0.6); }
};

// A sighting is a run that finds that the member has committed. Times are in seconds.
struct MemberRecord {
  std::uint64_t key = 0;
  std::uint32_t holding = 0;         // a hash of its partitions, or 0 if it has none
  std::uint32_t subscription = 0;    // a hash, or 0 for a new member
  std::uint16_t late_sightings = 0;  // in a row
  std::uint16_t is_slipping = 0;     // At the last sighting, it had more left than a commit leaves.
  Standing standing = Standing::sound;
  std::uint8_t is_wholly_late = 0;
  std::uint16_t count = 0;  // of its partitions, as far as that fits
  float since_sighting = 0;
  float since_change = 0;    // of its partitions
  float since_measured = 0;  // `capacity`
  float silence = 0;         // how long its records have waited since the last sighting
  float commit_gap = 0;      // the longest recent silence that a sighting has ended, or 0
  float delay = 0;         // the age of its records at the last sighting, or that of the late ones
  float former_delay = 0;  // at the sighting before
  float worst_delay = 0;   // fading
  float speed = 0;         // recent work per second, or that of `window`
  float steady_speed = 0;  // the same over a longer time
  float measured_for = 0;  // that time
  float peak = 0;          // of `steady_speed`, fading
  float capacity = 0;      // its speed when it was last behind, or 0
  float recovery = 0;      // the time in which `capacity` doubles once the member keeps up
  CleanWindow window = {};
  float warms_for = 0;       // It has gained a partition, so its speed says nothing for this long.
  float expected_speed = 0;  // which it keeps if its last moves have helped; 0 once that is known
  float rests_for = 0;       // It gives up nothing for this long, because they have not.

  [[nodiscard]] bool is_valid() const;
};

struct TopicRecord {
  std::uint64_t key = 0;
  std::uint32_t partitions = 0;  // the number of its PartitionRecords in the memo
  float weight = 0;              // the work of one record, or 0 for a new topic

  [[nodiscard]] bool is_valid() const;
};

struct PartitionRecord {
  static constexpr std::uint16_t has_end = 1;
  static constexpr std::uint16_t has_commit = 2;
  static constexpr std::uint16_t has_rate = 4;
  static constexpr std::uint16_t is_stuck = 8;  // it stands still while its owner goes on
  // Its owners have stalled so often since it last advanced.
  static constexpr std::uint16_t stalled_once = 16;
  static constexpr std::uint16_t stalled_twice = 32;
  static constexpr std::uint16_t troubles = is_stuck | stalled_once | stalled_twice;

  std::uint32_t end_offset = 0;  // the low bits, as in the next
  std::uint32_t committed_offset = 0;
  float rate = 0;               // records per second, without single floods
  std::uint16_t last_rate = 0;  // in the last interval: the high half of a float
  std::uint8_t flags = 0;
  std::uint8_t settles_for = 0;  // the seconds until it no longer counts as just moved

  [[nodiscard]] bool has(std::uint16_t flag) const { return (flags & flag) != 0; }
  void set(std::uint16_t flag, bool value = true) {
    flags = static_cast<std::uint8_t>(value ? flags | flag : flags & ~flag);
  }
  [[nodiscard]] float last() const;
  void set_last(float value);
  [[nodiscard]] bool is_valid() const;
};

// The records have the indexes of the input. What the memo lacks has the defaults.
struct Memo {
  // A malformed memo counts as an empty one: a user may have edited it in an export.
  explicit Memo(const Input& input);

  // Leaves out the partitions, and then everything, if that would exceed MUSTER_MEMO_MAX.
  [[nodiscard]] std::vector<std::uint8_t> bytes() const;

  std::int64_t observed_ms = 0;  // 0 for an empty memo
  float cold_cost = 0;  // the seconds of work that a member loses by gaining a partition; fading
  std::vector<MemberRecord> members;
  std::vector<bool> is_known;  // by member
  std::vector<TopicRecord> topics;
  std::vector<PartitionRecord> partitions;
};

}  // namespace muster::lag_aware
