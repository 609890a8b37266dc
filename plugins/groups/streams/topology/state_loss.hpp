// Finds the changes of a topology that would restore a store from anything but its own complete
// history. See docs/decisions/topology-changes.md. Pure, any thread.
#pragma once

#include <muster/protocol/types.hpp>

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "topology/configured_topology.hpp"

namespace muster::streams {

// Says why the change is probably a mistake that loses data. Only topics that exist can be lost.
std::optional<std::string> probable_loss(const Topology& from, const Topology& to,
                                         const PartitionCounts& existing);

// Ascending, and without source topics that serve as changelogs. They are views into `to`.
std::vector<std::string_view> added_changelogs(const Topology& from, const Topology& to);

// As probable_loss, for a store of the running topology's `description` that gets a changelog.
std::optional<std::string> late_changelog(std::string_view group, protocol::Bytes description,
                                          std::span<const std::string_view> added);

}  // namespace muster::streams
