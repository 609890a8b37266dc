// `muster group skip`: prints the record that goes.
#pragma once

#include "admin/operations/group_skip.hpp"
#include "cli/remote_scope.hpp"

namespace muster::host {

[[nodiscard]] ExitCode group_skip_command(const RemoteScope& scope, const std::string& id,
                                          const SkipOrder& order, const Streams& streams);

}  // namespace muster::host
