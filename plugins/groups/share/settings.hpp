// The plugin's options: declared as data, read by name once. Host-scope values are constant for the
// process; group-scope ones are asked for each time. Any thread.
#pragma once

#include <common/group_settings.hpp>
#include <muster/sdk/options.hpp>

#include <cstdint>
#include <string>
#include <string_view>

#include "partition/backoff.hpp"

namespace muster::share {

class Settings : public groups::GroupSettings {
 public:
  Settings(const sdk::Host& host, const sdk::Options& options);

  [[nodiscard]] bool enabled() const { return feature_level_() >= 1; }
  [[nodiscard]] bool has_dead_letters() const { return feature_level_() >= 2; }
  [[nodiscard]] std::int64_t max_share_sessions() const { return max_share_sessions_; }
  [[nodiscard]] std::int64_t initialize_retry_ms() const { return initialize_retry_ms_; }
  // 0: every write is a snapshot.
  [[nodiscard]] std::int32_t updates_per_snapshot() const { return updates_per_snapshot_; }
  [[nodiscard]] std::string_view dead_letter_prefix() const { return dead_letter_prefix_; }
  [[nodiscard]] bool creates_dead_letter_topics() const { return creates_dead_letter_topics_; }

  [[nodiscard]] std::int32_t lock_duration_ms(std::string_view group) const {
    return static_cast<std::int32_t>(lock_duration_(group));
  }
  [[nodiscard]] std::int32_t delivery_count_limit(std::string_view group) const {
    return static_cast<std::int32_t>(delivery_count_limit_(group));
  }
  [[nodiscard]] std::int32_t max_record_locks(std::string_view group) const {
    return static_cast<std::int32_t>(max_record_locks_(group));
  }
  // "latest", "earliest" or "by_duration:DURATION"; lives until the slot returns.
  [[nodiscard]] std::string_view auto_offset_reset(std::string_view group) const {
    return auto_offset_reset_(group);
  }
  [[nodiscard]] std::string_view wanted_assignor(std::string_view group) const;
  [[nodiscard]] bool is_read_committed(std::string_view group) const;
  [[nodiscard]] bool renew_enabled(std::string_view group) const { return renew_enabled_(group); }
  [[nodiscard]] Backoff backoff(std::string_view group) const;
  [[nodiscard]] bool is_ordered(std::string_view group) const;
  // Whether the group delays or orders its records.
  [[nodiscard]] bool holds_back(std::string_view group) const {
    return is_ordered(group) || backoff(group).mode != Backoff::Mode::off;
  }
  // Empty: the group has no dead-letter queue.
  [[nodiscard]] std::string_view dead_letter_topic(std::string_view group) const {
    return dead_letter_topic_(group);
  }
  [[nodiscard]] bool copies_dead_letters(std::string_view group) const {
    return copies_dead_letters_(group);
  }

 private:
  sdk::Int64Option feature_level_;  // UpdateFeatures changes it at run time
  std::int64_t max_share_sessions_;
  std::int64_t initialize_retry_ms_;
  std::int32_t updates_per_snapshot_;
  std::string dead_letter_prefix_;
  bool creates_dead_letter_topics_;
  sdk::Int64Option lock_duration_;
  sdk::Int64Option delivery_count_limit_;
  sdk::Int64Option max_record_locks_;
  sdk::StringOption auto_offset_reset_;
  sdk::StringOption isolation_level_;
  sdk::BoolOption renew_enabled_;
  sdk::StringOption dead_letter_topic_;
  sdk::BoolOption copies_dead_letters_;
  sdk::StringOption ordering_, backoff_mode_;
  sdk::Int64Option backoff_ms_, backoff_max_ms_;
};

}  // namespace muster::share
