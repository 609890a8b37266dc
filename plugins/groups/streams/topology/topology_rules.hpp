// Which topology a member may join a group with. Pure, any thread.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>

#include "refusal.hpp"
#include "topology/topology.hpp"

namespace muster::streams {

// KIP-1071 says how a topology is replaced and what is told to whom; Kafka 4.4 refuses it.
enum class TopologyUpdates { kip, kafka };

// What a joining member's topology is to the group.
enum class TopologyStep {
  store,    // the first one
  keep,     // the same
  stale,    // older than the group's, which stays
  replace,  // the next one
};

// The topology for itself: its epoch and the ids of its sub-topologies.
std::optional<Refusal> check_topology(const Topology& sent, TopologyUpdates updates);

// `stored` is NULL: the group has none.
std::expected<TopologyStep, Refusal> compare_topology(const Topology* stored, const Topology& sent,
                                                      TopologyUpdates updates);

// Where Kafka stumbles over a topology and answers UNKNOWN_SERVER_ERROR without a reason, KIP-1071
// has the error for it, and Muster the reason.
Refusal invalid_topology(std::string reason, TopologyUpdates updates);

}  // namespace muster::streams
