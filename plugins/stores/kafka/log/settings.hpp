// The limits and settings of a shard's log, and the ways in which work on it ends.
#pragma once

#include <muster/abi/types.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace muster::kafka_store {

// No record batch of the log is larger. A topic's `max.message.bytes` may lower this to the second.
inline constexpr std::uint64_t max_record_batch_bytes = std::uint64_t{32} << 20;
inline constexpr std::uint64_t min_record_batch_bytes = std::uint64_t{1} << 20;

// The most bytes of keys and values that are sure to fit a record batch of `write_bytes`.
constexpr std::uint64_t commit_limit(std::uint64_t write_bytes) { return write_bytes / 2; }
// The store's `max_batch_bytes`.
inline constexpr std::uint64_t max_commit_bytes = commit_limit(max_record_batch_bytes);

struct LogSettings {
  std::string claimant{};  // the text of the claim, which no other ShardLog may have used
  std::chrono::milliseconds timeout{20'000};  // without progress
  std::chrono::milliseconds retry_pause{50};  // doubles with each failure, up to ten times this
  std::uint64_t write_bytes = 1 << 20;        // queued commits share a write up to this size
  std::uint64_t trim_slack_bytes = 16 << 20;  // by which the log may exceed twice the state
  std::uint64_t trim_step_bytes = 256 << 10;  // of live entries in each write of a trim
  // A shorter log gains little from compression.
  std::uint64_t compress_from_bytes = 1 << 20;
  bool compresses = false;
  // All hosts of a deployment rely on the same value (docs/decisions/leases.md).
  std::chrono::milliseconds lease{12'000};
  // Switching these off is unsafe. They exist so that tests can show that their checkers notice,
  // and no option may set them.
  bool expected_offset_rule = true;  // false: every write counts wherever it lies
  bool repairs = true;
  bool leases = true;
};

enum class LossCause : std::uint8_t {
  released,      // `release` has finished
  claimed,       // there is a later claim
  timeout,       // no progress for LogSettings::timeout
  refused,       // Kafka refused a request for good
  corrupt,       // records are missing or unreadable
  newer_format,  // a later release has written to the partition
  internal,      // an exception, such as std::bad_alloc
};

// The enumerator's name, for a metric label.
constexpr std::string_view name(LossCause cause) {
  switch (cause) {
    case LossCause::released: return "released";
    case LossCause::claimed: return "claimed";
    case LossCause::timeout: return "timeout";
    case LossCause::refused: return "refused";
    case LossCause::corrupt: return "corrupt";
    case LossCause::newer_format: return "newer_format";
    case LossCause::internal: return "internal";
  }
  return "unknown";
}

struct Loss {
  LossCause cause = LossCause::timeout;
  std::string message{};       // names neither the topic nor the partition
  bool is_topic_lost = false;  // the reason for `corrupt`

  // The result of the commits and loads that the loss interrupts.
  [[nodiscard]] muster_code code() const {
    if (cause == LossCause::released || cause == LossCause::claimed) return MUSTER_FENCED;
    if (cause == LossCause::corrupt || cause == LossCause::newer_format) return MUSTER_CORRUPT;
    return cause == LossCause::internal ? MUSTER_INTERNAL : MUSTER_UNAVAILABLE;
  }
};

}  // namespace muster::kafka_store
