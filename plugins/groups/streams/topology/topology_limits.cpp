#include "topology/topology_limits.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <iterator>
#include <string_view>
#include <unordered_set>

namespace muster::streams {
namespace {

std::optional<Refusal> check_topology_size(std::int64_t size, std::string_view unit,
                                           std::int64_t limit) {
  if (size <= limit) return std::nullopt;
  return Refusal{
      protocol::Error::streams_invalid_topology,
      sdk::text("The topology has ", size, ' ', unit, ", but the limit is ", limit, ".")};
}

std::optional<Refusal> check_id_size(std::string_view id) {
  return check_topology_size(std::ssize(id), "bytes in a subtopology id", max_subtopology_id_bytes);
}

std::optional<Refusal> check_owned_size(const HeartbeatRequest& heartbeat) {
  for (const auto* role :
       {&heartbeat.active_tasks, &heartbeat.standby_tasks, &heartbeat.warmup_tasks}) {
    if (!role->has_value()) continue;
    std::int64_t tasks = 0;
    for (const HeartbeatRequest::TaskIds& owned : **role) {
      if (auto refusal = check_id_size(owned.subtopology_id)) return refusal;
      tasks += std::ssize(owned.partitions);
    }
    if (tasks > max_tasks) {
      return Refusal{
          protocol::Error::invalid_request,
          sdk::text("The member reports ", tasks, " tasks, but the limit is ", max_tasks, ".")};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Refusal> check_limits(const HeartbeatRequest& heartbeat) {
  if (auto refusal = check_owned_size(heartbeat)) return refusal;
  if (!heartbeat.topology) return std::nullopt;
  const auto& subtopologies = heartbeat.topology->subtopologies;
  for (const auto& subtopology : subtopologies) {
    if (auto refusal = check_id_size(subtopology.subtopology_id)) return refusal;
  }
  return check_topology_size(std::ssize(subtopologies), "subtopologies", max_subtopologies);
}

std::optional<Refusal> check_limits(std::span<const ConfiguredSubtopology> subtopologies) {
  std::int64_t tasks = 0;
  std::int64_t partitions = 0;
  std::unordered_set<std::string_view> counted;
  for (const ConfiguredSubtopology& subtopology : subtopologies) {
    tasks += std::max(subtopology.number_of_tasks, 0);
    for (const auto* topics :
         {&subtopology.repartition_source_topics, &subtopology.state_changelog_topics}) {
      for (const InternalTopic& topic : *topics) {
        if (counted.insert(topic.name).second) partitions += std::max(topic.partitions, 0);
      }
    }
  }
  if (auto refusal = check_topology_size(tasks, "tasks", max_tasks)) return refusal;
  return check_topology_size(partitions, "partitions in internal topics", max_internal_partitions);
}

}  // namespace muster::streams
