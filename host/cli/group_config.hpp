// Changes a group's configs with IncrementalAlterConfigs.
#pragma once

#include "cli/group_commands.hpp"

namespace muster::host {

// Checks what can be checked without a host. A failure is a usage error.
[[nodiscard]] Outcome<void> check_changes(const std::string& id, const ConfigChanges& changes);

// Applies all of the checked changes or none. The group need not exist.
[[nodiscard]] Outcome<void> alter_group_configs(Client& client, const std::string& id,
                                                const ConfigChanges& changes,
                                                bool validate_only = false);

}  // namespace muster::host
