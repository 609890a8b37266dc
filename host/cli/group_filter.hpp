// Finds typing errors in the filters of `muster group list`.
#pragma once

#include "cli/group_commands.hpp"

namespace muster::host {

// If the filter has a state or type that neither Kafka nor any group of the host has, returns a
// message that names it and the valid ones.
[[nodiscard]] std::optional<std::string> unknown_filter_name(Client& client,
                                                             const GroupFilter& filter);

}  // namespace muster::host
