// What a heartbeat must be to the group that it is for, in Kafka's order: size, member, epoch, and,
// once the topology is settled, the tasks it names. Pure, any thread.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>

#include "membership/group.hpp"
#include "refusal.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

// Who joins: a member that is there already and an instance that is known do not add to the group.
std::optional<Refusal> check_size(const Group& group, const HeartbeatRequest& heartbeat,
                                  std::int64_t max_size);

// Whom a heartbeat is from. NULL: from nobody that the group knows, who joins. Of an instance that
// joins anew, and was left for that, it is the member that is to be replaced.
std::expected<const Member*, Refusal> find_sender(const Group& group,
                                                  const HeartbeatRequest& heartbeat,
                                                  bool imitates_kafka = false);

// The member that leaves, for good (-1) or for a while (-2).
std::expected<const Member*, Refusal> find_leaving(const Group& group,
                                                   const HeartbeatRequest& heartbeat);

// What the member says it owns; nothing: it did not say.
std::optional<TasksByRole> owned_tasks(const HeartbeatRequest& heartbeat);

// Tasks that the topology does not have.
std::optional<Refusal> check_owned_tasks(const ConfiguredTopology& topology,
                                         const HeartbeatRequest& heartbeat);
// A task's offset given twice.
std::optional<Refusal> check_task_offsets(const HeartbeatRequest& heartbeat);

// The member's state is of a newer version, and it may own tasks.
Refusal unknown_state();

}  // namespace muster::streams
