// Checks whether a share group's dead-letter topic will take its letters.
#pragma once

#include "admin/operations/group_config.hpp"

namespace muster::host {

// Returns a warning, or "" if all is well or the changes do not concern dead letters. They may have
// been applied or not.
[[nodiscard]] std::string warning_of_dead_letters(Client& client, const std::string& id,
                                                  const ConfigChanges& changes);

}  // namespace muster::host
