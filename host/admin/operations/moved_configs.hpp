// What becomes of a group's configs when the group moves between the upstream and Muster.
#pragma once

#include "admin/operations/failure.hpp"

#include <string>
#include <vector>

namespace muster::host {

class Client;

// Returns the notes for a move's report. It fails if the group could not start on Muster, or if it
// would get aborted records or lose dead letters on the upstream.
[[nodiscard]] Outcome<std::vector<std::string>> review_moved_configs(Client& client,
                                                                     const std::string& id,
                                                                     bool to_muster);

}  // namespace muster::host
