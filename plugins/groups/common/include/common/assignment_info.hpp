// AssignmentInfo: the user data that a classic Kafka Streams member expects in the assignment of
// its SyncGroup response. Values and pure functions.
#pragma once

#include <muster/protocol/types.hpp>

#include <cstdint>
#include <expected>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <common/subscription_info.hpp>

namespace muster::streams {

// Partitions by topic name. Iterating it gives the order in which the client sorts its assigned
// partitions: by topic name, then by number. A topic without partitions is not encoded.
using PartitionsByTopic = std::map<std::string, std::set<std::int32_t>>;

struct AssignmentInfo {
  static constexpr std::int64_t no_rebalance = std::numeric_limits<std::int64_t>::max();

  // A client that sees a value other than the version it uses rejoins with that version.
  std::int32_t commonly_supported_version = classic_metadata_version;
  // One entry for each assigned partition, in the order of PartitionsByTopic, so a task with
  // several input partitions repeats. The client fails if the two counts differ.
  std::vector<ClassicTask> active_tasks;
  // Standby and warm-up tasks, each with its input partitions (not those of its changelogs).
  std::map<ClassicTask, PartitionsByTopic> standby_tasks;
  // The input partitions of the active and of the standby tasks of every endpoint in the group.
  std::map<HostInfo, PartitionsByTopic> partitions_by_host;
  std::map<HostInfo, PartitionsByTopic> standby_partitions_by_host;
  AssignorError error = AssignorError::none;
  // The wall-clock time at which the member rejoins by itself; 0 means at once.
  std::int64_t next_rebalance_ms = no_rebalance;

  // Like Kafka Streams, ignores bytes after the last field. Topic names end at 249 bytes.
  static std::expected<AssignmentInfo, FormatError> decode(protocol::Bytes user_data);
  // A host name is cut at the format's limit of 65535 bytes.
  [[nodiscard]] protocol::Buffer encode() const;

  // Sets `active_tasks` from each task's input partitions, and returns the partitions that the
  // enclosing assignment must list. A partition of several tasks goes to the first of them.
  PartitionsByTopic assign_active(const std::map<ClassicTask, PartitionsByTopic>& tasks);

  friend bool operator==(const AssignmentInfo&, const AssignmentInfo&) = default;
};

}  // namespace muster::streams
