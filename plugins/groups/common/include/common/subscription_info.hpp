// SubscriptionInfo: the user data that a classic Kafka Streams member sends in its JoinGroup
// subscription. Also holds what it shares with AssignmentInfo. Values and pure functions.
#pragma once

#include <muster/protocol/types.hpp>

#include <compare>
#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace muster::streams {

// The only version of both formats that is read and written. Kafka Streams uses it since 3.2.
inline constexpr std::int32_t classic_metadata_version = 11;

// Why user data cannot be used.
struct FormatError {
  enum class Kind { other_version, named_topology, malformed };

  Kind kind = Kind::malformed;
  // A clause for an error message, such as "SubscriptionInfo has version 10, but only version 11
  // is supported". It quotes no text from the input.
  std::string reason;

  static FormatError other_version(std::string_view format, std::int32_t version);
  static FormatError named_topology(std::string_view format);
  static FormatError malformed(std::string_view format, std::string_view cause);
};

// Kafka Streams' AssignorError. A subscription carries `none` or `shutdown_requested`. Any value
// but `none` in an assignment stops the member that receives it.
enum class AssignorError : std::int32_t {
  none = 0,
  incomplete_source_topic_metadata = 1,
  version_probing = 2,
  assignment_error = 3,
  shutdown_requested = 4,
};

// A task of the classic protocol. Its subtopology id in the streams protocol is the decimal form
// of `subtopology`. Neither number is negative in decoded data.
struct ClassicTask {
  std::int32_t subtopology = 0;
  std::int32_t partition = 0;

  friend auto operator<=>(const ClassicTask&, const ClassicTask&) = default;
};

// Where an instance serves interactive queries.
struct HostInfo {
  std::string host;
  std::int32_t port = 0;

  // Splits a value of application.server as Kafka Streams does: an optional "scheme://" and the
  // brackets of an IPv6 address are dropped. Returns nothing unless the port is 0 to 65535.
  static std::optional<HostInfo> parse(std::string_view endpoint);

  friend auto operator<=>(const HostInfo&, const HostInfo&) = default;
};

struct SubscriptionInfo {
  // Offset sums that are not sums. The process runs the task as an active task and has restored it:
  static constexpr std::int64_t running_offset_sum = -2;

  std::int32_t latest_supported_version = classic_metadata_version;
  protocol::Uuid process_id;
  // The value of application.server; empty if that is not set.
  std::string endpoint;
  // Covers the whole process, not just this member's thread, and also state that is only on disk.
  std::map<ClassicTask, std::int64_t> task_offset_sums;
  // Changes with every JoinGroup, so that a classic coordinator sees new metadata and rebalances.
  std::int8_t unique_field = 0;
  AssignorError error = AssignorError::none;
  std::map<std::string, std::string> client_tags;

  // Like Kafka Streams, ignores bytes after the last field.
  static std::expected<SubscriptionInfo, FormatError> decode(protocol::Bytes user_data);
  [[nodiscard]] protocol::Buffer encode() const;

  // The process id as the same instance sends it in StreamsGroupHeartbeat: the 36 characters of
  // java.util.UUID, which differ from Uuid::to_string().
  [[nodiscard]] std::string process_id_text() const;

  friend bool operator==(const SubscriptionInfo&, const SubscriptionInfo&) = default;
};

}  // namespace muster::streams
