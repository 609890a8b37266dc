// Kafka's metadata hash of a group: it tells that a topic the topology requires has changed. Pure,
// any thread.
#pragma once

#include <muster/sdk/metadata.hpp>

#include <cstdint>

#include "topology/topology.hpp"

namespace muster::streams {

// Of the required topics that exist.
std::uint64_t metadata_hash(const Topology& topology, const sdk::Metadata& metadata);

}  // namespace muster::streams
