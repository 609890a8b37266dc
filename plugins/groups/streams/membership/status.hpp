// What a heartbeat's answer tells about the group besides its tasks, in Kafka's words. Pure, any
// thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::streams {

// By Kafka's numbers. A member is told them in the order in which they are listed in the answer:
// STALE_TOPOLOGY, ASSIGNMENT_DELAYED, one of the three about topics, SHUTDOWN_APPLICATION,
// MISSING_CLIENT_TAGS.
enum class StatusCode : std::int8_t {
  stale_topology = 0,
  missing_source_topics = 1,
  incorrectly_partitioned_topics = 2,
  missing_internal_topics = 3,
  shutdown_application = 4,
  assignment_delayed = 5,
  missing_client_tags = 6,
};

struct Status {
  StatusCode code = StatusCode::stale_topology;
  std::string detail;

  friend bool operator==(const Status&, const Status&) = default;
};

using ClientTags = std::map<std::string, std::string, std::less<>>;

Status stale_topology(std::int32_t member_epoch, std::int32_t group_epoch);
// `names` ascending, and at least one.
Status missing_source_topics(std::span<const std::string_view> names);
// `names` in the order Kafka lists them, and at least one.
Status missing_internal_topics(std::span<const std::string_view> names);
Status different_partition_counts(const std::map<std::string_view, std::int32_t>& counts);

struct PartitionMismatch {
  std::string_view topic;
  std::int32_t expected;
  std::int32_t found;
};
Status wrong_fixed_count(const PartitionMismatch& repartition_topic);
Status wrong_existing_count(const PartitionMismatch& internal_topic);

Status shutdown_application(std::string_view requested_by);
Status delayed_by_initial_rebalance();
Status delayed_by_assignment_interval();
// Nothing: the member has all of the tags that the group wants.
std::optional<Status> missing_client_tags(std::span<const std::string_view> wanted,
                                          const ClientTags& tags);

// What came of creating internal topics, added to MISSING_INTERNAL_TOPICS; the status of topics
// that may not be created is there even if nothing else said that they are missing.
void add_unauthorized(std::vector<Status>& statuses, std::span<const std::string_view> topics);
void add_creation_errors(std::vector<Status>& statuses,
                         std::span<const std::pair<std::string_view, std::string_view>> errors);

}  // namespace muster::streams
