// Parses the values of the flags of `muster group reset-offsets`. An error completes the sentence
// "--FLAG 'TEXT' ...".
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

using Instant = std::chrono::sys_time<std::chrono::milliseconds>;

struct TopicSelection {
  struct Range {
    std::int32_t first = 0;
    std::int32_t last = 0;

    friend bool operator==(const Range&, const Range&) = default;
  };

  std::string name;
  std::vector<Range> partitions;  // empty: all
};

// "orders" or "orders:0,4-7".
[[nodiscard]] std::expected<TopicSelection, std::string> parse_topic_selection(
    std::string_view text);

// A decimal number with an optional sign.
[[nodiscard]] std::expected<std::int64_t, std::string> parse_offset_number(std::string_view text);

// "1h30m" with the units d, h, m, s and ms, or ISO 8601's "PT1H30M".
[[nodiscard]] std::expected<std::chrono::milliseconds, std::string> parse_age(
    std::string_view text);

// "2026-03-01T14:30:00.250+01:00", from 1970 to 9999. The time, the seconds, their fraction and the
// zone are optional. The default zone is UTC, as in Kafka's tools.
[[nodiscard]] std::expected<Instant, std::string> parse_instant(std::string_view text);

// "2026-03-01T13:30:00.250Z".
[[nodiscard]] std::string instant_text(Instant instant);

}  // namespace muster::host
