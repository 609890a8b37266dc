// The requests with which a protocol is checked. docs/sdk.md has the format of their file.
#pragma once

#include "runtime/bytes.hpp"

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace muster::host::live_check {

inline constexpr const char* sample_topic = "check";
inline constexpr std::uint32_t sample_partitions = 4;

struct Sample {
  std::int16_t api_key = 0;
  std::optional<std::int16_t> version;  // by default, the newest that the host serves
  // `member` replaces the string "$member". Throws if a value does not suit the version.
  std::function<Buffer(std::int16_t version, const std::string& member)> body;
  std::uint64_t connection = 1;
  bool awaits_response = true;
  std::int64_t pause_ms = 0;  // after the request
};

// The error names the place in the text.
[[nodiscard]] std::expected<std::vector<Sample>, std::string> read_samples(std::string_view text);

// Members of each of Kafka's group types join and leave, offsets are committed, and a producer
// gets its id.
[[nodiscard]] std::vector<Sample> kafka_samples();

// "JoinGroup", or "API 1000".
[[nodiscard]] std::string api_name(std::int16_t key);

}  // namespace muster::host::live_check
