// `muster group history`: why a group of a running host rebalanced. Runs on the main thread.
#pragma once

#include "cli/remote_scope.hpp"

#include <string>

namespace muster::host {

[[nodiscard]] ExitCode group_history_command(const RemoteScope& scope, const std::string& id,
                                             bool with_moves, const Streams& streams);

}  // namespace muster::host
