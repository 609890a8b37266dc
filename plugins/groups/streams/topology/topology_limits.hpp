// Limits on the size of a topology, because a few bytes of it can ask for millions of tasks. They
// apply to heartbeats and not to replay, so a stored group always loads. Pure, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "topology/configured_topology.hpp"

namespace muster::streams {

inline constexpr std::int64_t max_subtopologies = 20'000;
// Every task in memory holds a copy of the id.
inline constexpr std::int64_t max_subtopology_id_bytes = 64;
// A group's target assignment, with its standby tasks, is written as one batch of the store.
inline constexpr std::int64_t max_tasks = 250'000;
inline constexpr std::int64_t max_internal_partitions = 250'000;

// Checks the topology and the owned tasks that a heartbeat carries.
std::optional<Refusal> check_limits(const HeartbeatRequest& heartbeat);
// Checks the sizes that follow from the partition counts of the source topics.
std::optional<Refusal> check_limits(std::span<const ConfiguredSubtopology> subtopologies);

}  // namespace muster::streams
